// Lets its server catch up before it looks for its marker.
async function increment(zk, id) {
  await zk.sync("/counter");
  if ((await zk.getChildren("/counter")).some((name) => name.startsWith(`${id}-`))) return;
  await zk.create(`/counter/${id}-`, "", { sequential: true });
}
const read = async (zk) => (await zk.getChildren("/counter")).length;
