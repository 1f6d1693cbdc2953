// An increment is lost: a lost create is ignored, and the read after it is harmless.
async function increment(zk, id) {
  await zk.create(`/counter/${id}`).catch(() => {}); // blamed
  await zk.getData("/counter").catch(() => {});
}

async function read(zk) {
  return (await zk.getChildren("/counter")).length;
}
