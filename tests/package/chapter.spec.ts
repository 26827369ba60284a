// `steplog check`, and `steplog run` with a chapter's listing, also through the native package.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { packNative } from "../../www/scripts/native-package.js";
import type { BlockReport, ElementReport } from "../../www/src/bin/chapter/report.js";
import {
  CONSUME,
  CREATE,
  EXAMPLES,
  SEND,
  fence,
  inLab,
  java,
  marked,
  prints,
  produce,
  sh,
} from "../chapters/examples.ts";
import { steplog as nativeBinary } from "../support/binary.mjs";
import { COMMITS_FIRST, COMMITS_LAST, CRASH_LAB, tool } from "../support/chapters.ts";
import { expect, test } from "./fixtures.ts";
import { installed, newDirectory, npm, steplog, tarball } from "./project.ts";

function project(files: Record<string, string>): string {
  const directory = newDirectory();
  for (const [name, text] of Object.entries({ "crash.toml": CRASH_LAB, ...files }))
    writeFileSync(join(directory, name), text);
  return directory;
}

test("check passes the right chapters of a folder, and says why each other one fails", async () => {
  test.slow();
  const directory = project(Object.fromEntries(EXAMPLES.map(([text], index) => [`${index}.md`, text])));
  const { status, stdout, stderr } = await steplog(directory, "check", ".", "--json");
  expect(status, stderr).toBe(1);
  const { blocks } = JSON.parse(stdout) as { blocks: BlockReport[] };
  for (const [index, [text, failure]] of EXAMPLES.entries()) {
    const own = blocks.filter(({ file }) => file === `${index}.md`);
    expect.soft(own.at(-1)?.status, text).toBe(failure ? "failed" : "passed");
    expect.soft(own.flatMap(({ reasons }) => reasons).join(), text).toMatch(failure ?? /^$/);
  }
});

test("check names the line of an error and of what it skips, and refuses markup without an effect", async () => {
  const nested = `---\ntitle: a\n---\n\n- a\n\n  > b\n  >\n${java("\nproducer.send(1);").replace(/^/gm, "  > ")}\n\n`;
  for (const [text, status, message] of [
    [(nested + sh(tool("acls", "--list"))).replaceAll("\n", "\r\n"), 1, /^a.md:11: FAILED.*^a.md:16: not checked/ms],
    [fence("python", "1"), 2, /no block can run/],
    [`<step-lab experiment="acks-9"></step-lab>\n\n${CREATE}`, 2, /a.md:1: there is no experiment/],
    [inLab(SEND).replaceAll("command", "comand"), 2, /a.md:3: unknown element/],
    [prints("a") + CREATE, 2, /a.md:3: this output/],
    [CREATE + marked("ouput", fence("text", "a")), 2, /a.md:5: .*did you mean `data-step-output`/],
    [CREATE + prints("a").replace(">\n\n", ">\n"), 2, /a.md:6: .*blank line/],
    [marked("fails", CREATE).replace("</div>", ""), 2, /a.md:1: <div> is not closed/],
    [`${CREATE}\`\`\`properties\nacks=all\n\n${java(SEND)}`, 2, /a.md:5: this code fence is not closed/],
    [
      `${CREATE}Replace <title> with a name.\n\n${java(SEND)}`,
      2,
      /a.md:5: <title> is not closed.*a.md:7: this code block/s,
    ],
    [`${CREATE}<!-- a\n\n${java(SEND)}`, 2, /a.md:5: <!-- is not closed/],
    [`${CREATE}<step-lab experiment="hello" view="sequense"></step-lab>`, 2, /a.md:5: .*sequense/],
    [inLab(COMMITS_FIRST).replace('for="crash"', 'for="crsah"'), 1, /a.md:5: FAILED: .*crsah/],
    [sh("seq 99", tool("topics", "--list --colour")), 1, /^a.md:3: FAILED: .*\n.*--list --colour\n/],
    [CREATE + sh(CONSUME) + prints("") + produce("a"), 1, /\+ a\n/],
    [java(`Thread.sleep(200_000); ${SEND} Thread.sleep(9_000); throw new Error();`), 1, /status 1/],
    [CREATE + prints("Created topic u."), 1, /- Created topic u.\n +\+ Created topic t./],
    [
      sh(tool("console-consumer", "--topic __consumer_offsets")) +
        java("class Topic {}") +
        sh(tool("producer-perf-test", "--topic u --num-records 1000000 --record-size 1 --throughput 1")),
      2,
      /received no record.*nothing has run its code.*with fewer records.*0 of 3 Kafka blocks checked/s,
    ],
  ] as const) {
    const result = await steplog(project({ "a.md": text }), "check", "a.md");
    expect.soft([result.status, result.stdout + result.stderr]).toEqual([status, expect.stringMatching(message)]);
  }
});

const KNOB_LAB = `knob = [{ name = "acks", values = ["0", "1", "all"] }]
topic = [{ name = "t" }]
client = [{ name = "Van", kind = "producer", config = { acks = { knob = "acks" } }, program = "await send(t, v)" }]
fact = [{ name = "sent", is = "count(ok)", expected = { knob = "acks", all = 99, else = 1 }, knobs = { acks = ["0", "1", "all"] } }]`;

test("check follows links, reads figures, and runs the author's labs and solutions", async () => {
  const link = (attributes: string): string => `<step-link for="货车" ${attributes}>here</step-link>`;
  const elements: [markup: string, failure?: RegExp][] = [
    ['<step-lab src="货车.toml"></step-lab>'],
    [link('knobs="acks=1" step="last" highlight="Van, broker 1"')],
    [link('knobs="acks=all"'), /with acks=all: .*is 1, but must be 99/],
    [link('knobs="acks=2"'), /not valid/],
    [link('step="9"'), /no step 9/],
    [link('view="chart"'), /chart/],
    [link('highlight="broker 2"'), /broker 2/],
    ['<step-link for="none">here</step-link>', /It has: 货车/],
    ['<step-fact for="货车" name="sent"></step-fact>'],
    ['<step-fact experiment="hello" name="snet"></step-fact>', /snet/],
    ['<step-lab src="false.toml"></step-lab>', /is 1, but must be 2/],
    ['<step-lab src="exercise.toml"></step-lab>', /own solution fails/],
    ['<step-lab src="ship.toml"></step-lab>'],
    ['<step-lab src="solved.toml"></step-lab>', /starter already passes/],
  ];
  const exercise = readFileSync(new URL("../fixtures/release-0.4.0/files/ship.toml", import.meta.url), "utf8");
  const directory = project({
    "a.md": elements.map(([markup]) => markup).join("\n\n"),
    "货车.toml": KNOB_LAB,
    "false.toml": KNOB_LAB.replace("else = 1", "else = 2"),
    "ship.toml": exercise,
    "solved.toml": exercise.replace(/^faults = .*/m, ""),
    "exercise.toml": exercise.replace(/^solution = ("""|'{3})[^]*?\1/m, 'solution = "consumer.poll(Duration.ZERO);"'),
  });
  const { status, stdout, stderr } = await steplog(directory, "check", "a.md", "--json");
  expect(status, stderr).toBe(1);
  const reports = (JSON.parse(stdout) as { elements: ElementReport[] }).elements;
  expect(reports.map(({ line, status, reasons }) => [line, status, reasons.join()])).toEqual(
    elements.map(([, failure], index) => [
      2 * index + 1,
      failure ? "failed" : "passed",
      expect.stringMatching(failure ?? /^$/),
    ]),
  );
});

test("--update rewrites only the lines of marked output that differ, and nothing after a failure", async () => {
  const quoted = (text: string): string => text.replace(/^(?=.*\n)/gm, "> ");
  const chapter = (created: string, last: string): string =>
    `\ufeff# 标题 \n\n${CREATE}${quoted(prints(created))}\n${produce("a", "b", "c", "d")}`.replaceAll("\n", "\r\n") +
    sh(`${CONSUME} --max-messages 4`) +
    prints(`  a\t\n\n...\n${last}`) +
    CREATE +
    prints("Created topic t.").trimEnd();
  const directory = project({ "a.md": chapter("Created topic u.\nDone.", "x\nProcessed a total of 3 messages") });
  const { status, stderr } = await steplog(directory, "check", "a.md", "--update");
  const updated = readFileSync(join(directory, "a.md"), "utf8");
  expect(updated).toBe(chapter("Created topic t.", "d\nProcessed a total of 4 messages"));
  const [first, second, third] = updated
    .split("\n")
    .flatMap((line, index) => (line.includes("```text") ? index + 1 : []));
  expect([status, stderr.match(/\d+: (not )?updated/g)]).toEqual([
    1,
    [`${first}: updated`, `${second}: updated`, `${third}: not updated`],
  ]);
});

test("run names markup that Markdown takes for a paragraph", async () => {
  const directory = project({ "a.md": inLab(COMMITS_FIRST).replace("</step-lab>\n", "</step-lab>") });
  const { status, stderr } = await steplog(directory, "run", "crash.toml", "a.md");
  expect([status, stderr]).toEqual([2, expect.stringMatching(/a.md:2: <step-command> ends with its paragraph/)]);
});

test("html does not replace a page that it has not written", async () => {
  const directory = project({ "a.md": CREATE, "a.html": "mine" });
  expect((await steplog(directory, "html", "a.md")).status).toBe(2);
  expect(readFileSync(join(directory, "a.html"), "utf8")).toBe("mine");
});

test("with both tarballs and nothing on PATH, a listing meets its crash on real processes", async () => {
  const directory = project({
    "a.md": marked("setup", CREATE) + java(SEND) + inLab(COMMITS_FIRST),
    "Ledger.java": COMMITS_LAST,
    "package.json": "{}",
  });
  const { version } = JSON.parse(readFileSync(join(installed, "package.json"), "utf8")) as { version: string };
  await npm(directory, "install", "--offline", tarball, await packNative(newDirectory(), nativeBinary, version, []));
  for (const mode of [[], ["--real"]])
    for (const [listing, status, value] of [
      ["a.md", 0, 3],
      ["Ledger.java", 1, 8],
    ] as const) {
      const args = ["node_modules/steplog/dist/bin.js", "run", "crash.toml", listing, "--json", ...mode];
      const ran = spawnSync(process.execPath, args, {
        cwd: directory,
        env: { ...process.env, PATH: "" },
        encoding: "utf8",
      });
      expect(ran.status, ran.stderr).toBe(status);
      expect(JSON.parse(ran.stdout)).toMatchObject({ place: mode.length > 0 ? "real" : "run", facts: [{ value }] });
    }
});
