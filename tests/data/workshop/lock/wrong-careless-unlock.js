// both hold the lock: Repeats its delete after a lost reply, and so deletes the znode of the next holder.
async function lock(zk) {
  const path = "/lock/holder";
  for (;;) {
    await zk.create(path, "", { ephemeral: true }).catch((error) => {
      if (error.code !== "NODEEXISTS") throw error;
    });
    const { stat, event } = await zk.exists(path, true);
    if (stat?.ephemeralOwner === zk.sessionId) return { path, token: stat.czxid };
    if (stat) await event;
  }
}

async function unlock(zk, { path }) {
  await zk.delete(path).catch((error) => { // blamed
    if (error.code !== "NONODE") throw error;
  });
}
