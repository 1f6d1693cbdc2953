module labrpc

go 1.13
