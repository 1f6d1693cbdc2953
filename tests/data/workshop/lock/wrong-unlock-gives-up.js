// believes that it has deleted: Its delete may never reach a server.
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

const unlock = (zk, { path }) => zk.delete(path).catch(() => {}); // blamed
