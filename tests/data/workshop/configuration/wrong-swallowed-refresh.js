// has no watch now: Refreshes in its watcher, and swallows an error.
const publish = (zk, config) => zk.setData("/config", JSON.stringify(config));

let client, value;
async function refresh(zk) {
  value = JSON.parse((await zk.getData("/config", () => refresh(zk).catch(() => {}))).data); // blamed
}

async function read(zk) {
  if (client !== zk) await refresh(zk);
  client = zk;
  return value;
}
