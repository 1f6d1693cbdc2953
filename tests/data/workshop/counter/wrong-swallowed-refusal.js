// An increment is lost: the refusal is ignored, and the read after it is harmless.
async function increment(zk) {
  const { data, stat } = await zk.getData("/counter");
  try {
    await zk.setData("/counter", String(Number(data) + 1), stat.version); // blamed
  } catch (error) {
    if (error.code !== "BADVERSION") throw error;
  }
  await zk.getData("/counter");
}

async function read(zk) {
  return Number((await zk.getData("/counter")).data);
}
