const js = require("@eslint/js");
const globals = require("globals");

const page = "Checkpoint.Host/Http/Page/**";

module.exports = [
  js.configs.recommended,
  { ignores: [page], languageOptions: { globals: globals.node } },
  {
    // LivePage joins these files into one script. A file lists the names that it takes from the others in a "global" comment.
    files: [`${page}/*.js`],
    languageOptions: { sourceType: "script", globals: globals.browser },
    rules: { "no-unused-vars": ["error", { vars: "local" }] },
  },
];
