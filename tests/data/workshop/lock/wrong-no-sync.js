// has created two znodes: Looks for its znode without a sync, and later uses only the first of its two.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function lock(zk) {
  const prefix = `c${zk.sessionId}_`;
  for (;;) {
    const names = (await zk.getChildren("/lock")).sort(byNumber); // blamed
    const place = names.findIndex((name) => name.startsWith(prefix));
    if (place === 0) return `/lock/${names[0]}`;
    if (place < 0) {
      await zk.create(`/lock/${prefix}`, "", { ephemeral: true, sequential: true });
    } else {
      const { stat, event } = await zk.exists(`/lock/${names[place - 1]}`, true);
      if (stat) await event;
    }
  }
}
