import { readFileSync } from "node:fs";
import js from "@eslint/js";
import globals from "globals";
import ts from "typescript-eslint";

/** The folders of www/src, lowest first, from the second diagram in ARCHITECTURE.md. */
const FOLDERS = readFileSync(new URL("ARCHITECTURE.md", import.meta.url), "utf8")
  .split("┘")[1]
  .split("\n")
  .reverse()
  .flatMap((line) => line.split("│")[2]?.match(/\S+/g) ?? []);

/** tests/ci/readable-rust.yml has the same rules for Rust. */
const UNREADABLE = [
  {
    // `init.expression` is the array in `[x, y] as const`.
    selector:
      "VariableDeclarator[id.type='ArrayPattern']:matches([init.type='ArrayExpression'], [init.expression.type='ArrayExpression'])",
    message: "Give each name a declaration of its own.",
  },
  {
    selector: "AssignmentExpression[left.type='ArrayPattern'][right.type='ArrayExpression']",
    message: "Give each assignment a statement of its own.",
  },
  {
    selector: "ReturnStatement > UnaryExpression[operator='void']",
    message: "Put the call and the `return` into two statements.",
  },
  {
    selector: "CallExpression[callee.property.name=/^(filter|some|every)$/] > :function[params.length=0]",
    message: "Write this condition as an `if`.",
  },
  {
    selector: "VariableDeclaration[kind='const'] > VariableDeclarator[init.raw=/^(true|false)$/]",
    message: "Give the choice a type, a function of its own, or a name in an object of options.",
  },
];

/** A later setting of a rule replaces the earlier one, so each repeats `UNREADABLE`. */
const forbid = (files, selector, message) => ({
  files: [`www/src/${files}`],
  rules: { "no-restricted-syntax": ["error", ...UNREADABLE, { selector, message }] },
});

/** `no-restricted-imports` would miss `import()`. A selector's pattern cannot contain a slash. */
const layers = FOLDERS.flatMap((folder, rank) =>
  [1, 2].map((depth) => {
    const higher = `/^(\\.\\.\\x2f){${depth}}(${FOLDERS.slice(rank + 1).join("|")})\\x2f/`;
    const message = `${folder} may import only from the folders before it in ARCHITECTURE.md.`;
    return forbid(`${folder}${"/*".repeat(depth)}.ts`, `[source.value=${higher}]`, message);
  }),
);

export default ts.config(
  {
    ignores: ["target/", "node_modules/", "dist/", "www/pkg/", "www/dist/", "tests/fixtures/"],
  },
  js.configs.recommended,
  { rules: { "no-restricted-syntax": ["error", ...UNREADABLE], "one-var": ["error", "never"] } },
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
  forbid("**/*.ts", "Program", "Put this file into one of the folders in ARCHITECTURE.md."),
  layers,
  {
    files: ["www/src/{run,chapter}/*.ts"],
    rules: { "no-restricted-globals": ["error", "document", "window", "location", "customElements", "localStorage"] },
  },
);
