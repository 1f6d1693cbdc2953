// it has made no call: Does nothing.
const lock = () => new Promise(() => {});
