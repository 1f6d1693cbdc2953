// One znode holds everything.
const publish = (zk, config) => zk.setData("/config", JSON.stringify(config));
const read = async (zk) => JSON.parse((await zk.getData("/config")).data);
