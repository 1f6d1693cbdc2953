// /config/config/v-: the publisher is right, but the reader adds a prefix to a whole path.
async function publish(zk, config) {
  const path = await zk.create("/config/v-", JSON.stringify(config), { sequential: true });
  await zk.setData("/config", path);
}

async function read(zk) {
  const { data } = await zk.getData("/config");
  return JSON.parse((await zk.getData(`/config${data}`)).data); // blamed
}
