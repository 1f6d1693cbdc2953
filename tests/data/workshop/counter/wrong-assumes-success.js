// is lost: Takes a broken connection for a success.
async function increment(zk) {
  for (;;) {
    const { data, stat } = await zk.getData("/counter");
    try {
      return await zk.setData("/counter", Number(data) + 1, stat.version); // blamed
    } catch (error) {
      if (error.code !== "BADVERSION") return;
    }
  }
}

const read = async (zk) => Number((await zk.getData("/counter")).data);
