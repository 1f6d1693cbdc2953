// `cargo xtask test --only scripts` copies this file beside the packages that it imports.
import js from "@eslint/js";
import globals from "globals";

// A program of the workshop is a script. The workshop gives it these names, and calls its functions.
const programs = {
  files: ["tests/data/workshop/**"],
  languageOptions: { sourceType: "script", globals: { basename: "readonly", sleep: "readonly", Op: "readonly" } },
  rules: { "no-unused-vars": ["error", { varsIgnorePattern: "^(lock|unlock|lead|increment|publish|read)$" }] },
};

export default [js.configs.recommended, { languageOptions: { globals: globals.browser } }, programs];
