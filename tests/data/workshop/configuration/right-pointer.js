// Each configuration gets new znodes, and one write switches to them.
const KEYS = ["host", "port", "password"];

async function publish(zk, config) {
  const folder = await zk.create("/config/v-", "", { sequential: true });
  await Promise.all(KEYS.map((key) => zk.create(`${folder}/${key}`, config[key])));
  await zk.setData("/config", folder);
}

async function read(zk) {
  const folder = (await zk.getData("/config")).data;
  return Object.fromEntries(await Promise.all(KEYS.map(async (key) => [key, (await zk.getData(`${folder}/${key}`)).data])));
}
