// owns no znode: Keeps its znode's name from an earlier session.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function join(zk) {
  await zk.sync("/election");
  const found = (await zk.getChildren("/election")).find((name) => name.startsWith(`${zk.sessionId}-`));
  return found ?? basename(await zk.create(`/election/${zk.sessionId}-`, "", { ephemeral: true, sequential: true })); // blamed
}

let mine;
async function lead(zk, work) {
  mine ??= await join(zk);
  for (;;) {
    const { children, event } = await zk.getChildren("/election", true);
    if (!children.some((name) => byNumber(name, mine) < 0)) break;
    await event;
  }
  while (zk.state === "connected") await work(mine);
}
