import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

test("importing the script under Node does not throw", () => {
  const script = new URL("../../www/dist/step-lab.js", import.meta.url).href;
  const program = `await import(${JSON.stringify(script)}); console.log("imported")`;
  assert.equal(execFileSync("node", ["--input-type=module", "-e", program], { encoding: "utf8" }), "imported\n");
});
