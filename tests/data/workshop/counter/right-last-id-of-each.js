// Stores each copy's last id beside the count.
async function increment(zk, id) {
  for (;;) {
    const { data, stat } = await zk.getData("/counter");
    const state = data === "0" ? { count: 0 } : JSON.parse(data);
    if (state[id[0]] === id) return;
    try {
      return await zk.setData("/counter", JSON.stringify({ ...state, count: state.count + 1, [id[0]]: id }), stat.version);
    } catch (error) {
      if (error.code !== "BADVERSION") throw error;
    }
  }
}

const read = async (zk) => JSON.parse((await zk.getData("/counter")).data).count;
