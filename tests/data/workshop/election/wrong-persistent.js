// is not ephemeral: the znode of a leader that is gone stays first in the queue.
async function lead(zk, work) {
  const queue = (await zk.getChildren("/election")).sort((left, right) => left.slice(-10) - right.slice(-10));
  const place = queue.findIndex((name) => name.startsWith(`${zk.sessionId}-`));
  if (place < 0) await zk.create(`/election/${zk.sessionId}-`, "", { sequential: true }); // blamed
  else if (place === 0) await work(`/election/${queue[0]}`);
  else await sleep(200);
}
