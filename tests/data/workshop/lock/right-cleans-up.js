// Deletes what an earlier call has left, queues again, and watches the whole list through a callback.
async function unlock(zk) {
  await zk.sync("/lock");
  for (const name of await zk.getChildren("/lock")) {
    const { stat } = await zk.exists(`/lock/${name}`);
    if (stat?.ephemeralOwner === zk.sessionId) await zk.delete(`/lock/${name}`);
  }
}

async function lock(zk) {
  await unlock(zk);
  const mine = await zk.create("/lock/n-", "", { ephemeral: true, sequential: true });
  for (;;) {
    let wake;
    const changed = new Promise((resolve) => (wake = resolve));
    const names = await zk.getChildren("/lock", wake);
    if (names.sort()[0] === basename(mine)) return mine;
    await changed;
  }
}
