// A is shut down: the configuration vanishes with its publisher's session.
async function publish(zk, config) {
  await zk.create("/config/version-", JSON.stringify(config), { ephemeral: true, sequential: true }); // blamed
}

async function read(zk) {
  for (; ; await sleep(100)) {
    const name = (await zk.getChildren("/config")).filter((child) => child.startsWith("version-")).sort().pop();
    const found = name && (await zk.getData(`/config/${name}`).catch(() => null));
    if (found) return JSON.parse(found.data);
  }
}
