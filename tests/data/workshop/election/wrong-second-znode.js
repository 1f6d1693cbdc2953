// already owns: Creates a second znode after a lost reply.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function lead(zk, work) {
  const mine = basename(await zk.create("/election/n-", "", { ephemeral: true, sequential: true })); // blamed
  for (;;) {
    const { children, event } = await zk.getChildren("/election", true);
    if (children.sort(byNumber)[0] === mine) break;
    await event;
  }
  while (zk.state === "connected") await work(mine);
}
