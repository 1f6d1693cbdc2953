// goes ahead all the same: Takes the lock anyway after five seconds.
async function lock(zk) {
  const [path, start] = ["/lock/holder", Date.now()];
  for (;;) {
    await zk.create(path, "", { ephemeral: true }).catch(() => {}); // blamed
    const { stat, event } = await zk.exists(path, true);
    if (stat && (stat.ephemeralOwner === zk.sessionId || Date.now() - start >= 5000)) return { path, token: stat.czxid };
    if (stat) await Promise.race([event, sleep(5000)]);
  }
}
