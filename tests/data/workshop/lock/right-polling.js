// Finds its znode by a random id for each session, and polls with a growing delay.
const ids = new WeakMap();

async function lock(zk) {
  if (!ids.has(zk)) ids.set(zk, crypto.randomUUID());
  const id = ids.get(zk);
  for (let delay = 20; ; delay *= 2) {
    await zk.sync("/lock");
    const names = (await zk.getChildren("/lock")).sort((left, right) => left.slice(-10) - right.slice(-10));
    if (names[0]?.startsWith(id)) return `/lock/${names[0]}`;
    if (names.some((name) => name.startsWith(id))) await sleep(delay * (1 + Math.random()));
    else await zk.create(`/lock/${id}`, "", { ephemeral: true, sequential: true });
  }
}
