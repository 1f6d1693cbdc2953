// exists on line 11 misses that write: after a lost reply, the repeated delete or create then fails.
const KEYS = ["host", "port", "password"];

async function readAll(zk) {
  const config = {};
  for (const key of KEYS) config[key] = (await zk.getData(`/config/${key}`)).data;
  return config;
}

async function publish(zk, config) {
  if ((await zk.exists("/config/ready")).stat) await zk.delete("/config/ready"); // blamed
  for (const key of KEYS) await zk.setData(`/config/${key}`, config[key]);
  await zk.create("/config/ready");
}

async function read(zk) {
  for (;;) {
    const { stat, event } = await zk.exists("/config/ready", true);
    if (!stat) await event;
    else {
      const config = await readAll(zk);
      if ((await zk.exists("/config/ready")).stat?.czxid === stat.czxid) return config;
    }
  }
}
