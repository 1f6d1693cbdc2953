// Browsers load no modules from a disk. A page that is opened there takes the file that holds everything.
if (location.protocol === "file:") {
  document.head.append(Object.assign(document.createElement("script"), { src: new URL("quorum-scope.single.js", document.currentScript.src) }));
}
