// The leader owns one znode, and checks it before each piece of work.
async function lead(zk, work) {
  for (;;) {
    const { stat, event } = await zk.exists("/election/leader", true);
    if (stat?.ephemeralOwner === zk.sessionId) await work(stat.czxid);
    else if (stat) await event;
    else await zk.create("/election/leader", "", { ephemeral: true }).catch(() => {});
  }
}
