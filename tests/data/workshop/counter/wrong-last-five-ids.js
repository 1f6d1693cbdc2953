// counts twice: The others may count five times before a copy repeats its increment.
async function increment(zk, id) {
  for (;;) {
    const { data, stat } = await zk.getData("/counter");
    const state = data === "0" ? { count: 0 } : JSON.parse(data);
    if (state.last?.includes(id)) return;
    try {
      return await zk.setData("/counter", JSON.stringify({ ...state, count: state.count + 1, last: [id, ...(state.last ?? [])].slice(0, 5) }), stat.version); // blamed
    } catch (error) {
      if (error.code !== "BADVERSION") throw error;
    }
  }
}

const read = async (zk) => JSON.parse((await zk.getData("/counter")).data).count;
