import js from "@eslint/js";
import globals from "globals";
import ts from "typescript-eslint";

export default ts.config(
  {
    ignores: ["target/", "node_modules/", "dist/", "www/pkg/", "www/dist/", "book/out/", "tests/fixtures/"],
  },
  js.configs.recommended,
  { files: ["**/*.mjs"], languageOptions: { globals: globals.node } },
  {
    files: ["tests/package/runners/**/*.{js,cjs}"],
    languageOptions: { sourceType: "commonjs", globals: { ...globals.node, ...globals.jest } },
  },
  { files: ["**/*.ts"], extends: [ts.configs.strict], rules: { "@typescript-eslint/no-explicit-any": "error" } },
  {
    files: ["www/**/*.{ts,mjs}"],
    rules: {
      "no-restricted-imports": [
        "error",
        { patterns: [{ regex: "^(\\.\\./)+tests/", message: "Move code that the build needs to www/scripts." }] },
      ],
    },
  },
);
