// overwrites: All leaders have the same token, so the file cannot refuse an old one.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function join(zk) {
  await zk.sync("/election");
  const found = (await zk.getChildren("/election")).find((name) => name.startsWith(`${zk.sessionId}-`));
  return found ?? basename(await zk.create(`/election/${zk.sessionId}-`, "", { ephemeral: true, sequential: true }));
}

async function lead(zk, work) {
  const mine = await join(zk);
  for (;;) {
    const { children, event } = await zk.getChildren("/election", true);
    if (children.sort(byNumber)[0] === mine) break;
    await event;
  }
  while (zk.state === "connected") await work(1); // blamed
}
