// never existed: Sends its reads together, but publishes in three steps.
const KEYS = ["host", "port", "password"];

async function publish(zk, config) {
  for (const key of KEYS) await zk.setData(`/config/${key}`, config[key]); // blamed
}

const read = async (zk) => Object.fromEntries(await Promise.all(KEYS.map(async (key) => [key, (await zk.getData(`/config/${key}`)).data])));
