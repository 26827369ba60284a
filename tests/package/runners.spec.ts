// The package in test runners and in TypeScript projects, without configuration.
import { cpSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "./fixtures.ts";
import { newDirectory, npm, project, run, start, tarball, tsc } from "./project.ts";

const RUNNERS = join(import.meta.dirname, "runners");
const ORDERS = ["before", "after"];

// Most of it is the installation.

/** A CommonJS project with the files of `RUNNERS`, the package and these others. */
async function projectWith(...packages: string[]): Promise<string> {
  const directory = newDirectory();
  cpSync(RUNNERS, directory, { recursive: true });
  writeFileSync(join(directory, "package.json"), "{}");
  await npm(directory, "install", "--prefer-offline", "--ignore-scripts", tarball, ...packages);
  return directory;
}

async function expectJestPasses(directory: string, ...options: string[]): Promise<void> {
  const result = await start(directory, "node", "node_modules/jest/bin/jest.js", "jest/", ...options).ended;
  expect(result).toMatchObject({ status: 0, stderr: expect.stringMatching(/Tests: +4 passed, 4 total/) });
  expect(result.stderr).not.toContain("did not exit");
}

test("Jest runs a cluster, also with fake timers", async () => {
  await expectJestPasses(await projectWith("jest@30.5.2"));
});

for (const version of [29, 30])
  test(`Jest ${version} runs a cluster under Node and jsdom @long`, async () => {
    const directory = await projectWith(`jest@${version}`, `jest-environment-jsdom@${version}`);
    for (const environment of ["node", "jsdom"]) await expectJestPasses(directory, `--env=${environment}`);
  });

for (const version of [3, 4, 5])
  test(`Vitest ${version} runs a cluster under Node and jsdom, also with fake timers @long`, async () => {
    const directory = await projectWith(`vitest@${version}`, "jsdom@31");
    for (const environment of ["node", "jsdom"])
      for (const when of ["none", ...ORDERS]) {
        writeFileSync(join(directory, ".env"), `FAKE_TIMERS=${when}`);
        const vitest = ["--env-file=.env", "node_modules/vitest/vitest.mjs", "run", "vitest/"];
        const output = await run(directory, "node", ...vitest, `--environment=${environment}`);
        expect(output, `${environment}, ${when}`).toMatch(/Tests +1 passed \(1\)/);
      }
  });

test("a cluster runs with the fake timers of node:test", async () => {
  const directory = mkdtempSync(join(project, "runners-"));
  cpSync(RUNNERS, directory, { recursive: true });
  for (const when of ORDERS) expect(await run(directory, "node", "fake-timers.mjs", "node:test", when)).toBe("done\n");
});

test("a cluster runs with sinon's fake timers, and listen() explains a fake nextTick @long", async () => {
  const directory = await projectWith("sinon@22");
  for (const library of ["sinon", "sinon with nextTick"])
    for (const when of ORDERS) expect(await run(directory, "node", "fake-timers.mjs", library, when)).toBe("done\n");
});

test("CommonJS TypeScript compiles and runs", async () => {
  const directory = mkdtempSync(join(project, "commonjs-"));
  writeFileSync(join(directory, "package.json"), "{}");
  cpSync(join(import.meta.dirname, "consumer/commonjs.ts"), join(directory, "use.ts"));
  for (const module of ["preserve --noEmit", "node16 --noEmit", "commonjs"])
    expect(await tsc(directory, ...`use.ts --strict --target es2022 --module ${module}`.split(" ")), module).toBe("");
  // As in a test runner that cannot require an ES module.
  expect(await run(directory, "node", "--no-experimental-require-module", "use.js")).toBe("first\n");
});

test("Are the Types Wrong finds no problem @long", async () => {
  const directory = await projectWith("@arethetypeswrong/cli@0.18");
  expect(await npm(directory, "exec", "--offline", "--", "attw", tarball)).toContain("No problems found");
});
