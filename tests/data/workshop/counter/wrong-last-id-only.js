// counts twice: Another copy may overwrite the id before the repetition looks for it.
async function increment(zk, id) {
  for (;;) {
    const { data, stat } = await zk.getData("/counter");
    const state = data === "0" ? { count: 0 } : JSON.parse(data);
    if (state.last === id) return;
    try {
      return await zk.setData("/counter", JSON.stringify({ ...state, count: state.count + 1, last: id }), stat.version); // blamed
    } catch (error) {
      if (error.code !== "BADVERSION") throw error;
    }
  }
}

const read = async (zk) => JSON.parse((await zk.getData("/counter")).data).count;
