// gives up its place: Deletes its znode when it reconnects, and goes on.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function join(zk) {
  await zk.sync("/election");
  const found = (await zk.getChildren("/election")).find((name) => name.startsWith(`${zk.sessionId}-`));
  return found ?? basename(await zk.create(`/election/${zk.sessionId}-`, "", { ephemeral: true, sequential: true }));
}

async function lead(zk, work) {
  const mine = await join(zk);
  zk.onStateChange((state) => state === "connected" && zk.delete(`/election/${mine}`).catch(() => {})); // blamed
  for (;;) {
    const { children, event } = await zk.getChildren("/election", true);
    if (!children.some((name) => byNumber(name, mine) < 0)) break;
    await event;
  }
  while (zk.state !== "expired") await work(mine);
}
