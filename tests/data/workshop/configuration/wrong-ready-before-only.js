// never existed: Looks at the ready znode only before it reads.
const KEYS = ["host", "port", "password"];

async function readAll(zk) {
  const config = {};
  for (const key of KEYS) config[key] = (await zk.getData(`/config/${key}`)).data;
  return config;
}

async function publish(zk, config) {
  if ((await zk.exists("/config/ready")).stat) await zk.delete("/config/ready");
  for (const key of KEYS) await zk.setData(`/config/${key}`, config[key]);
  await zk.create("/config/ready");
}

async function read(zk) {
  while (!(await zk.exists("/config/ready")).stat) await sleep(20); // blamed
  return readAll(zk);
}
