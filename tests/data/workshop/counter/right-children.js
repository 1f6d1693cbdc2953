// Each increment is a znode, and the count is their number.
async function increment(zk, id) {
  const created = zk.create(`/counter/${id}`);
  // A refusal arrives before anything awaits it.
  await zk.sync("/counter");
  await created.catch((error) => {
    if (error.code !== "NODEEXISTS") throw error;
  });
}

const read = async (zk) => (await zk.exists("/counter")).stat.numChildren;
