// Our Java compiler against javac: mistakes, fragments, seeded random programs, and mutations that must not crash it.
// Arguments: how many random programs and mutations to try, and the first seed.
import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import { steplog } from "../support/binary.mjs";
import { jdk17 } from "../support/install.mjs";
import { temporaryDirectory } from "../support/processes.mjs";
import { QUICK_JVM, libraries } from "./libraries.js";
import { mutate } from "./mutation.js";
import { randomProgram } from "./random-program.js";

const [count = 10, firstSeed = 0] = process.argv.slice(2).map(Number);
const seeds = Array.from({ length: count }, (_, index) => firstSeed + index);
const directory = temporaryDirectory("compiler");
const read = (path: string): string => readFileSync(join(root, "tests/java", path), "utf8");
const jdk = jdk17();
const java = (...args: string[]): string =>
  execFileSync(jdk.java, [...QUICK_JVM, "-Dfile.encoding=UTF-8", ...args], { encoding: "utf8", maxBuffer: 1 << 28 });

/** From the catalog, so that a new wording cannot hide it. */
const INTERPRETER_FAILED =
  /^java-invalid-code = (.+)$/m.exec(read("../../crate/messages/en/java.ftl"))?.[1] ?? assert.fail("no such message");

function write(name: string, text: string): string {
  mkdirSync(join(directory, name));
  writeFileSync(join(directory, name, "Main.java"), text);
  return join(directory, name, "Main.java");
}

function run(file: string): Promise<{ status: unknown; stdout: string; stderr: string }> {
  return new Promise((resolve) =>
    execFile(steplog, ["run", file], { maxBuffer: 1 << 28 }, (error, stdout, stderr) =>
      resolve({ status: error ? (error.code ?? error.signal) : 0, stdout, stderr }),
    ),
  );
}

const IMPORTS = ["java.util", ...["admin", "consumer", "producer"].map((name) => `org.apache.kafka.clients.${name}`)]
  .concat("org.apache.kafka.common", "static java.util.stream.Collectors")
  .map((name) => `import ${name}.*;`)
  .join(" ");

describe("a mistake is refused at javac's line, and a gap is named as ours", { concurrency: 2 }, () => {
  const cases = read("mistakes.txt")
    .split("\n\n")
    .slice(1)
    .map((text, index) => {
      const [, own = "", isMembers, code = ""] = /^(import .*\n)?(members: )?([^]*)/.exec(text) ?? [];
      const [members, body] = isMembers ? [code, ""] : ["", code];
      const source = `${own}${IMPORTS}\nclass Main {\n${members}\npublic static void main(String[] args) {\n${body}\n}\n}\n`;
      const line = source.split("\n").findIndex((one) => one.includes(" // ")) + 1;
      const [, valid, message = ""] = / \/\/ (valid: )?(.*)/.exec(text) ?? [];
      return { text, line, valid, message, file: write(`mistake-${index}`, source.replace(/ \/\/ .*/, "")) };
    });
  const lines = java(
    "-cp",
    libraries,
    join(root, "tests/java/FirstErrors.java"),
    ...cases.map(({ file }) => file),
  ).split("\n");
  for (const [index, { text, line, valid, message, file }] of cases.entries())
    test(text.replaceAll("\n", " "), async () => {
      assert.equal(Number(lines[index]), valid ? 0 : line, "javac's line");
      const { status, stdout, stderr } = await run(file);
      assert.deepEqual({ status, stdout }, { status: 2, stdout: "" }, stderr);
      assert.ok(stderr.includes(`Main.java:${line}:`) && stderr.includes(message), stderr);
    });
});

test("javac accepts the whole file of each fragment", () => {
  const fragments = join(root, "tests/java/fragments");
  const out = join(directory, "fragments");
  for (const name of readdirSync(fragments)) execFileSync(steplog, ["java", join(fragments, name), "--out", out]);
  assert.deepEqual(readdirSync(out), ["ConsumerMain.java", "FirstPartition.java", "Send.java", "Transaction.java"]);
  execFileSync(jdk.javac, ["-encoding", "UTF-8", "-cp", libraries, ...readdirSync(out).map((name) => join(out, name))]);
});

test("random programs print what they print on a JVM", async () => {
  const programs = seeds.map((seed) => randomProgram(`Random${seed}`, seed).replace("public class", "class"));
  const calls = seeds.map((seed) => `Random${seed}.main(args); System.out.print("END");`).join("\n");
  const all = `public class Main { public static void main(String[] args) {\n${calls}\n} }\n${programs.join("")}`;
  const expected = java(write("random", all)).split("END");
  for (const [index, program] of programs.entries()) {
    const { status, stdout, stderr } = await run(write(`random-${index}`, program));
    assert.deepEqual({ status, stdout }, { status: 0, stdout: expected[index] }, `seed ${seeds[index]}: ${stderr}`);
  }
});

test("no mutation of a program crashes the compiler or the machine", async () => {
  let finished = 0;
  for (const name of ["Classes", "Control", "Generics", "Operators"]) {
    const source = read(`programs/language/${name}.java`);
    for (const seed of seeds) {
      const { status, stderr } = await run(write(`${name}-${seed}`, mutate(source, seed)));
      const hasCrashed = stderr.includes("panicked") || stderr.includes(INTERPRETER_FAILED);
      assert.ok([0, 1, 2].includes(Number(status)) && !hasCrashed, `${name}, seed ${seed}: ${stderr}`);
      if (status === 0) finished += 1;
    }
  }
  assert.ok(finished > 0, "no mutation has reached the machine");
});
