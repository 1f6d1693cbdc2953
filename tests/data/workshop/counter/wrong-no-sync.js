// Call sync: Looks for its marker on a server that may lag, and then writes without a condition.
async function increment(zk, id) {
  if ((await zk.getChildren("/counter")).some((name) => name.startsWith(`${id}-`))) return; // blamed
  await zk.create(`/counter/${id}-`, "", { sequential: true });
}
const read = async (zk) => (await zk.getChildren("/counter")).length;
