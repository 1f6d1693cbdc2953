// none of its 3 writes: Gives up after three conflicts.
async function increment(zk, id) {
  for (let tries = 0; tries < 3; tries++) {
    const { data, stat } = await zk.getData("/counter");
    try {
      return await zk.multi([Op.create(`/counter/${id}`), Op.setData("/counter", Number(data) + 1, stat.version)]); // blamed
    } catch (error) {
      if (error.code === "NODEEXISTS") return;
      if (error.code !== "BADVERSION") throw error;
    }
  }
}

const read = async (zk) => Number((await zk.getData("/counter")).data);
