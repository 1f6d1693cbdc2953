// An increment is lost: the refused create is harmless, but the check of the receipt is always true.
async function increment(zk, id) {
  await zk.create("/counter").catch((error) => {
    if (error.code !== "NODEEXISTS") throw error;
  });
  if (await zk.exists(`/counter/${id}`)) return; // blamed
  await zk.create(`/counter/${id}`);
}

async function read(zk) {
  return (await zk.getChildren("/counter")).length;
}
