// Defines the element, and gives life to the links and code blocks of the page around it.

import { watchBlocks } from "./blocks.js";
import { guardDoubleClicks } from "./clicks.js";
import { QuorumScope } from "./element.js";
import { submitForms } from "./forms.js";
import { watchLinks } from "./links.js";
import { QuorumQuestion } from "./questions.js";

if (!customElements.get("quorum-scope")) {
  customElements.define("quorum-scope", QuorumScope);
  customElements.define("quorum-question", QuorumQuestion);
  guardDoubleClicks();
  watchLinks();
  watchBlocks();
  submitForms(document, "[data-quorum-form]");
}
