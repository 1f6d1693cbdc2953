mod chaos;
mod cluster;
mod scenarios;
