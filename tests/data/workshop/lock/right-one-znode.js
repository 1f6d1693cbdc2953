// The holder owns one znode. Its creation's zxid is the token.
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
