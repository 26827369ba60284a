// `npx steplog` with and without the native package, and what both commands say about a file of the wrong kind.
import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import COMMANDS from "../../crate/src/presentation/commands/commands.json" with { type: "json" };
import { root } from "../../www/scripts/root.mjs";
import { steplog as nativeBinary } from "../support/binary.mjs";
import { expect, test } from "./fixtures.ts";
import { projectWithNative } from "./native-project.ts";
import { type Result, newDirectory, start, steplog } from "./project.ts";

const BIN = "node_modules/steplog/dist/bin.js";

const withNative = (directory: string, line: string): Promise<Result> =>
  start(directory, "node", BIN, ...line.split(" ")).ended;

const optionsIn = ({ stdout }: Result): string[] => stdout.match(/(?<=^ {6})--[\w-]+/gm) ?? [];

test("with the native package, the help lists every command, and offers no download", async () => {
  const directory = projectWithNative();
  const { stdout } = await withNative(directory, "--help");
  const listed = stdout.match(/(?<=^ {2})\w\S*/gm) ?? [];
  expect(listed.toSorted()).toEqual(COMMANDS.map(({ name }) => name).toSorted());
  expect(stdout).not.toContain("npm install");

  expect((await withNative(directory, "topcs")).stderr).toContain("did you mean `topics`?");
  expect((await withNative(directory, "run hello --bootstrp x")).stderr).toContain("did you mean `--bootstrap`?");
});

test("a command's help has the native options only if the native package is installed", async () => {
  const directory = projectWithNative();
  for (const { name } of COMMANDS.filter(({ builds }) => builds.length === 2)) {
    const native = optionsIn(await start(directory, nativeBinary, name, "--help").ended);
    expect(optionsIn(await withNative(directory, `${name} --help`)), name).toEqual(expect.arrayContaining(native));
  }

  expect((await withNative(directory, "broker --help")).stdout).toContain("steplog broker [OPTIONS] [FILE]");
  expect((await steplog(directory, "broker", "--help")).stdout).not.toMatch(/\[FILE\]|--from-env|log\.dirs/);
});

test("broker --set log.dirs starts the native broker", async ({ servers }) => {
  const directory = projectWithNative();
  const args = "broker --set log.dirs=data --set listeners=PLAINTEXT://127.0.0.1:0".split(" ");
  await servers.start(directory, BIN, ...args);
  expect(readdirSync(join(directory, "data"))).toContain("meta.properties");
});

test("a native key needs the native package, and excludes the options of simulated brokers", async () => {
  expect(await steplog(newDirectory(), "broker", "--set", "node.id=2")).toMatchObject({
    status: 3,
    stderr: expect.stringMatching(/--set node\.id needs the native.*npm install/s),
  });

  const directory = projectWithNative();
  for (const [line, message] of [
    ["broker --brokers 3 --set log.dirs=data", "--set log.dirs needs the native broker, which has no --brokers"],
    ["broker --from-env --port=0", "--from-env needs the native broker, which has no --port"],
  ] as const)
    expect(await withNative(directory, line), line).toMatchObject({
      status: 2,
      stderr: expect.stringContaining(message),
    });
});

test("an unknown option gets no suggestion that shares only its dashes", async () => {
  expect((await steplog(newDirectory(), "lab", "--open")).stderr).toBe("steplog: unknown option --open. See --help.\n");
});

const ORDERS = readFileSync(join(root, "tests/examples/html/orders.toml"), "utf8");
const HELLO = 'public class Hello { public static void main(String[] args) { System.out.println("hi"); } }';

const FILES = {
  "a.md": "# Orders\n\nCreate the topic.\n",
  "a.toml": ORDERS,
  "a.properties": "log.dirs=data\n",
  "a.py": "import kafka\n",
  "Hello.JAVA": HELLO,
  "experiment.md": ORDERS,
};

const CHAPTER = /a\.md is a Markdown chapter\. .*`npx steplog check a\.md`/;
const EXPERIMENT = /a\.toml is an experiment\. .*`steplog run a\.toml`/;
const JAVA = /Hello\.JAVA is a Java file\. .*`steplog run Hello\.JAVA`/;
const PROPERTIES = /a\.properties is a properties file\. .*`steplog broker a\.properties`/;

type Case = [line: string, status: number, output: RegExp];

const IN_BOTH: Case[] = [
  ["run Hello.JAVA", 0, /^hi\n/],
  ["run a.properties", 2, PROPERTIES],
  ["run a.py", 2, /a\.py:1:.*a\.py was read as an experiment/s],
  ["explain a.md", 2, CHAPTER],
  ["explain a.md --lang zh", 2, /这里需要一个实验，但 a\.md 是 Markdown 文章/],
  ["explain Hello.JAVA", 2, JAVA],
  ["explain experiment.md", 0, /At the end of the run/],
  ["list a.md", 2, CHAPTER],
  ["grade lose-no-order a.md", 2, CHAPTER],
  ["broker a.toml", 2, EXPERIMENT],
  ["a.md", 2, CHAPTER],
];

const CASES: Record<"npm" | "native", Case[]> = {
  npm: [
    ...IN_BOTH,
    ["lab Hello.JAVA", 2, JAVA],
    ["lab --watch a.properties", 2, PROPERTIES],
    ["check a.toml", 2, EXPERIMENT],
    ["export a.md", 2, CHAPTER],
    ["html Hello.JAVA -o a.html", 2, JAVA],
  ],
  native: [
    ...IN_BOTH,
    ["run a.md", 2, CHAPTER],
    ["lab a.md", 2, /`npx steplog lab/],
    ["trace a.md", 2, CHAPTER],
    ["simulate a.md", 2, CHAPTER],
  ],
};

for (const [build, cases] of Object.entries(CASES))
  test(`${build}: a file of the wrong kind names the command that takes it`, async () => {
    test.slow();
    const directory = newDirectory();
    for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text);

    for (const [line, status, output] of cases) {
      const args = line.split(" ");
      const result = await (build === "npm"
        ? steplog(directory, ...args)
        : start(directory, nativeBinary, ...args).ended);
      expect
        .soft([result.status, result.stdout + result.stderr], line)
        .toEqual([status, expect.stringMatching(output)]);
    }
  });
