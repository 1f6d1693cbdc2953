// Polls, and relies on the fencing token to stop its last write.
const byNumber = (left, right) => left.slice(-10) - right.slice(-10);

async function join(zk) {
  await zk.sync("/election");
  const found = (await zk.getChildren("/election")).find((name) => name.startsWith(`${zk.sessionId}-`));
  return found ?? basename(await zk.create(`/election/${zk.sessionId}-`, "", { ephemeral: true, sequential: true }));
}

async function lead(zk, work) {
  const mine = await join(zk);
  for (;;) {
    const [first] = (await zk.getChildren("/election")).sort(byNumber);
    await (first === mine ? work(Number(mine.slice(-10))) : sleep(150));
  }
}
