// Each copy stores how often it has counted, which it can repeat without harm.
async function increment(zk, id) {
  const [copy, count] = id.split("-");
  await zk.create(`/counter/${copy}`, count).catch((error) => (error.code === "NODEEXISTS" ? zk.setData(`/counter/${copy}`, count) : Promise.reject(error)));
}

async function read(zk) {
  const shares = await Promise.all((await zk.getChildren("/counter")).map((copy) => zk.getData(`/counter/${copy}`)));
  return shares.reduce((sum, { data }) => sum + Number(data), 0);
}
