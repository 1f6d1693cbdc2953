// Links that were shared while the laboratory was the first page open there what they did.
const forward = () => location.replace(`laboratory.html${location.search}${location.hash}`);

if (location.hash.startsWith("#run=")) {
  forward();
} else {
  // Only a setting asks for the laboratory: mail programs and social networks add parameters of their own.
  const query = new URLSearchParams(location.search);
  customElements.whenDefined("quorum-scope").then((element) => [...element.observedAttributes, "scenario"].some((name) => query.has(name)) && forward());
}
