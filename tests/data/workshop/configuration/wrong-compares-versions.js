// no progress: A repeated write leaves the versions unequal for good.
const KEYS = ["host", "port", "password"];

async function publish(zk, config) {
  for (const key of KEYS) await zk.setData(`/config/${key}`, config[key]); // blamed
}

async function read(zk) {
  for (;;) {
    const [host, port, password] = await Promise.all(KEYS.map((key) => zk.getData(`/config/${key}`)));
    if ([port, password].every(({ stat }) => stat.version === host.stat.version)) return { host: host.data, port: port.data, password: password.data };
    await sleep(50);
  }
}
