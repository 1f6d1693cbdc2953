// no higher token: A paused copy reads the clock after its session has expired.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function join(zk) {
  await zk.sync("/lock");
  const found = (await zk.getChildren("/lock")).find((name) => name.startsWith(`${zk.sessionId}-`));
  return found ?? basename(await zk.create(`/lock/${zk.sessionId}-`, "", { ephemeral: true, sequential: true }));
}

async function lock(zk) {
  const mine = await join(zk);
  for (;;) {
    const names = (await zk.getChildren("/lock")).sort(byNumber);
    const place = names.indexOf(mine);
    if (place === 0) return { path: `/lock/${mine}`, token: Date.now() };
    const { stat, event } = await zk.exists(`/lock/${names[place - 1]}`, true);
    if (stat) await event;
  }
}
