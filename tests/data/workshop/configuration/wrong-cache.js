// Watches end with their session: Keeps its cache across sessions, although the watch has ended with the old one.
let cached;

const publish = (zk, config) => zk.setData("/config", JSON.stringify(config));

async function read(zk) {
  const forget = ({ type }) => type === "NodeDataChanged" && (cached = undefined);
  return (cached ??= JSON.parse((await zk.getData("/config", forget)).data)); // blamed
}
