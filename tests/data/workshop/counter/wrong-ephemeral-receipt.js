// counts twice: The receipt disappears with the session.
async function increment(zk, id) {
  await zk.multi([Op.create(`/counter/${id}`, "", { ephemeral: true }), Op.setData("/counter", "")]).catch((error) => { // blamed
    if (error.code !== "NODEEXISTS") throw error;
  });
}

const read = async (zk) => (await zk.exists("/counter")).stat.version;
