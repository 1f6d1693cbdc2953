// throws NONODE: the name is published before its znode exists.
async function publish(zk, config) {
  const name = `v-${config.port}`;
  await zk.setData("/config", name); // blamed
  await zk.create(`/config/${name}`, JSON.stringify(config));
}

async function read(zk) {
  const { data } = await zk.getData("/config");
  return JSON.parse((await zk.getData(`/config/${data}`)).data);
}
