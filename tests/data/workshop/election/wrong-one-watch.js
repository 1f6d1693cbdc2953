// fires the watch: Leads when its predecessor leaves, although that one may not have led.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function join(zk) {
  await zk.sync("/election");
  const found = (await zk.getChildren("/election")).find((name) => name.startsWith(`${zk.sessionId}-`));
  return found ?? basename(await zk.create(`/election/${zk.sessionId}-`, "", { ephemeral: true, sequential: true }));
}

async function lead(zk, work) {
  const mine = await join(zk);
  const names = (await zk.getChildren("/election")).sort(byNumber);
  const before = names[names.indexOf(mine) - 1];
  const { stat, event } = before ? await zk.exists(`/election/${before}`, true) : {}; // blamed
  if (stat) await event;
  while (zk.state === "connected") await work(mine);
}
