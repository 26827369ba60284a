// The native and the npm command, against transcript.txt and the table of commands.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { steplog as nativeBinary } from "../support/binary.mjs";
import { isWindows } from "../support/platform.mjs";
import { expect, responseTo, test } from "./fixtures.ts";
import { type Running, bin, newDirectory, start } from "./project.ts";

type Build = "native" | "npm";

interface Entry {
  name: string;
  builds: Build[];
  about: string;
  npmAbout?: string;
}

const read = (path: string): string => readFileSync(join(root, path), "utf8").replaceAll("\r\n", "\n");

const TABLE = JSON.parse(read("crate/src/presentation/commands/commands.json")) as Entry[];
const TRANSCRIPT = read("tests/package/transcript.txt").replace(/^#.*\n/gm, "");
const ORDERS = read("tests/examples/html/orders.toml");

const FILES = {
  "misspelt.toml": ORDERS.replace("kind =", "knid ="),
  "two-errors.toml": ORDERS.replace("repeat 3:", "flsh\nrepeat 3:").replace("close", "clse"),
  "unknown-key.toml": ORDERS.replace("compression.type", "compression.typ"),
  "failing.toml": ORDERS.replace("close", "close\nawait send(orders, late)"),
  "unreached-step.toml": ORDERS + '[[step]]\nwhen = "count(ok) == 4"\ntext = "a"\n'.repeat(3),
  "wide.toml": `topic = [{ name = "t" }]\n[[client]]\nname = "P"\nkind = "producer"\nprogram = '''send(t, "绿茶")\nawait send(t, a)'''`,
  "real-only.toml": `places = ["real"]\n${ORDERS}`,
  "Hello.java": `class Hello { public static void main(String[] args) { System.out.println("hello"); } }`,
};

/** A number in a command's help, and arguments whose error has the same number. */
const NUMBERS_IN_HELP: [builds: Build[], command: string, help: RegExp, args: string, error: string][] = [
  [["npm"], "broker", /up to (\d+)/, "--brokers 0", "from 1 to N\n"],
  [["npm"], "lab", /Serve (\d+) brokers/, "--listen 19092 --advertise localhost:1,1", "needs N,"],
  [["npm"], "lab", /REPLICAS defaults to (\d+)/, "--listen 19092 --advertise localhost:1,1", "needs N,"],
  [["npm"], "sweep", /implies --brokers (\d+)/, "--faults failover --topic t:1:99 -- node", "only N broker"],
];

function steplog(build: Build, ...args: string[]): Running {
  const directory = newDirectory();
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(directory, name), text);
  return build === "npm" ? start(directory, "node", bin, ...args) : start(directory, nativeBinary, ...args);
}

/** The command line of each case, and the lines after it. */
function casesOf(build: Build): [command: string, lines: string[]][] {
  const own = TRANSCRIPT.replace(/^(native|npm): (.*\n)/gm, (_, only, line: string) => (only === build ? line : ""));
  return own
    .split(/^\$ steplog /m)
    .slice(1)
    .map((block) => {
      const [command = "", ...lines] = block.trim().split("\n");
      return [command, lines];
    });
}

function pattern(expected: string): RegExp {
  const parts = expected.split("...").map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&"));
  return new RegExp(`^${parts.join(".*")}$`, "s");
}

async function expectDialogue(server: Running, lines: string[]): Promise<void> {
  try {
    await expect.poll(() => server.output.stdout).toMatch(/^ready .*\n/);
    for (let index = 0; index < lines.length; index += 2) {
      const [typed = "", response = ""] = lines.slice(index);
      expect.soft(await responseTo(server, typed.slice("> ".length)), typed).toMatch(pattern(response));
    }
  } finally {
    await server.stop();
  }
}

for (const build of ["native", "npm"] as const) {
  for (const [command, lines] of casesOf(build))
    test(`${build}: steplog ${command}`, async () => {
      test.skip(isWindows && build === "native" && lines.includes("> pause 1"), "Windows cannot pause a process");
      const running = steplog(build, ...command.split(" "));
      if (lines[0]?.startsWith("> ")) return expectDialogue(running, lines);
      const { status, stdout, stderr } = await running.ended;
      expect(`${stdout}${stderr}[${status}]`).toMatch(pattern(lines.join("\n")));
    });

  test(`${build}: the numbers of brokers in the help are those that apply`, async () => {
    for (const [, command, help, args, error] of NUMBERS_IN_HELP.filter(([builds]) => builds.includes(build))) {
      const [, number] = help.exec((await steplog(build, command, "--help").ended).stdout) ?? [];
      const { stderr } = await steplog(build, command, ...args.split(" ")).ended;
      expect(stderr).toContain(error.replace("N", String(number)));
    }
  });

  test(`${build}: the commands are those of the table, and the others name the build that has them`, async () => {
    const { stdout } = await steplog(build, "--help").ended;
    const listed = [...stdout.matchAll(/^ {2}(?!help )(\w\S*) +(.*)/gm)].map(([, name, about]) => [name, about]);
    const own = TABLE.filter(({ builds }) => builds.includes(build));
    expect(listed).toEqual(own.map(({ name, about, npmAbout = about }) => [name, build === "npm" ? npmAbout : about]));
    for (const { name, builds } of TABLE) {
      const [status, advice] = build === "npm" ? [3, "cargo install"] : [2, `npx steplog ${name}`];
      const expected = builds.includes(build) ? { status: 0 } : { status, stderr: expect.stringContaining(advice) };
      expect(await steplog(build, name, "--help").ended, name).toMatchObject(expected);
    }
  });
}
