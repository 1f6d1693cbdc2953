// without a new list: Takes any event for the lock, although the predecessor may only have left the queue.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function join(zk) {
  await zk.sync("/lock");
  const found = (await zk.getChildren("/lock")).find((name) => name.startsWith(`${zk.sessionId}-`));
  return found ?? basename(await zk.create(`/lock/${zk.sessionId}-`, "", { ephemeral: true, sequential: true }));
}

async function lock(zk) {
  const mine = await join(zk);
  const names = (await zk.getChildren("/lock")).sort(byNumber);
  const before = names[names.indexOf(mine) - 1];
  const { stat, event } = before ? await zk.exists(`/lock/${before}`, true) : {}; // blamed
  if (stat) await event;
  return `/lock/${mine}`;
}
