// both lead: Takes the first child of the list for the leader.
async function join(zk) {
  await zk.sync("/election");
  const found = (await zk.getChildren("/election")).find((name) => name.startsWith(`${zk.sessionId}-`));
  return found ?? basename(await zk.create(`/election/${zk.sessionId}-`, "", { ephemeral: true, sequential: true }));
}

async function lead(zk, work) {
  const mine = await join(zk);
  for (;;) {
    const { children, event } = await zk.getChildren("/election", true); // blamed
    if (children[0] === mine) break;
    await event;
  }
  while (zk.state === "connected") await work(mine);
}
