// throws NONODE: the publisher is right, but the reader misspells a child.
async function publish(zk, config) {
  const folder = await zk.create("/config/v-", "", { sequential: true });
  await zk.create(`${folder}/value`, JSON.stringify(config));
  await zk.setData("/config", folder);
}

async function read(zk) {
  const { data } = await zk.getData("/config");
  return JSON.parse((await zk.getData(`${data}/values`)).data); // blamed
}
