// is lost: Two copies write the same number.
async function increment(zk) {
  await zk.setData("/counter", (await read(zk)) + 1); // blamed
}

const read = async (zk) => Number((await zk.getData("/counter")).data);
