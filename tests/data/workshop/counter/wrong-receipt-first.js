// is lost: The receipt and the count are two writes.
async function increment(zk, id) {
  if ((await zk.exists(`/counter/${id}`)).stat) return;
  await zk.create(`/counter/${id}`); // blamed
  await zk.setData("/counter", "");
}

const read = async (zk) => (await zk.exists("/counter")).stat.version;
