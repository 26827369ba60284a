// `steplog check`, and `steplog run` with a chapter's listing, also through the native package.
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import { packNative } from "../../www/scripts/native-package.js";
import type { BlockReport } from "../../www/src/bin/chapter/check.js";
import { steplog as nativeBinary } from "../support/binary.mjs";
import { COMMITS_FIRST, COMMITS_LAST, CRASH_LAB, tool } from "../support/chapters.ts";
import { expect, test } from "./fixtures.ts";
import { installed, newDirectory, npm, steplog, tarball } from "./project.ts";

const fence = (language: string, code: string): string => `\`\`\`${language}\n${code}\n\`\`\`\n\n`;
const [java, sh] = [(code: string) => fence("java", code), (code: string) => fence("sh", code)];
const marked = (name: string, blocks: string): string => `<div data-step-${name}>\n\n${blocks}</div>\n\n`;
const prints = (text: string): string => marked("output", fence("text", text));
const inLab = (code: string, client = "Ledger"): string =>
  `<step-lab src="crash.toml"></step-lab>\n\n<step-command for="crash" as="${client}">\n\n${java(code)}</step-command>\n\n`;

const SEND = 'producer.send(new ProducerRecord<>("t", "v"));';
const PRINT = java('for (int record : List.of(10, 20, 30)) System.out.println("total=" + record);');
const CREATE = sh(tool("topics", "--create --topic t --partitions 3"));
const CONSUME = tool("console-consumer", "--topic t --from-beginning");
const WHOLE_CLASS = `public class App { public static void main(String[] args) {
  var own = new Properties();
  own.put("bootstrap.servers", "kafka:9092"); own.put("group.id", "g"); own.put("auto.offset.reset", "earliest");
  var consumer = new KafkaConsumer<>(own, new StringDeserializer(), new StringDeserializer());
  ${COMMITS_FIRST} } }`;

function project(files: Record<string, string>): string {
  const directory = newDirectory();
  for (const [name, text] of Object.entries({ "crash.toml": CRASH_LAB, ...files }))
    writeFileSync(join(directory, name), text);
  return directory;
}

/** Each chapter, with why its last block fails. */
const CHAPTERS: [chapter: string, failure?: RegExp][] = [
  [PRINT + prints("total=10\n...\ntotal=20\n  tot...0")],
  ...["total=1\n...", "...\ntotal=20", "total=20\n...", "...\ntotal=20\n...\ntotal=10\n...", ""].map(
    (text): [string, RegExp] => [PRINT + prints(text), /other than/],
  ),
  [java("producer.send(1);"), /Line 1: /],
  [java(`${SEND} throw new Error();`), /status 1/],
  [java(`${SEND} System.exit(130);`), /Ctrl-C/],
  [java(`${SEND} new Thread(() -> { throw new Error(); }).start();`), /uncaught/],
  [java(`var producer = new KafkaProducer<>(props); ${SEND}`), /1 record/],
  [java('producer.send(new ProducerRecord<>("t", 7, "k", "v"));'), /Failed to send/],
  [java(`${SEND} new CountDownLatch(1).await();`), /has not ended/],
  [sh(`${tool("topics", "--describe --topic t")}\necho done`), /ended with an error/],
  [sh(tool("topics", '--create --topic "t')), /rest of a command/],
  [CREATE + marked("fails", CREATE) + prints("...already exists...")],
  [marked("fails", CREATE), /did not fail/],
  [CREATE + marked("setup", CREATE) + marked("fails", java(SEND)), /set-up failed/],
  [marked("setup", CREATE) + java('System.out.println(producer.partitionsFor("t").size());') + prints("3")],
  [CREATE + marked("cluster", "") + CREATE],
  [CREATE + sh(CONSUME) + prints("v") + java(SEND)],
  [CREATE + sh(CONSUME) + prints("v"), /other than/],
  [sh("docker kill kafka\ndocker start kafka") + CREATE],
  [inLab(COMMITS_FIRST) + prints("t-0@0 v0\nt-0@1 v1\nt-0@2 v2")],
  [marked("fails", java("producer.sned(1);")), /must not compile/],
  [marked('fails="compile"', java("producer.sned(1);"))],
  [java(`${SEND} try { List.of().get(0); } catch (Exception e) { e.printStackTrace(); }`), /has an error.*Index/],
  [java(`${SEND} var pool = Executors.newFixedThreadPool(1); pool.submit(() -> 1 / 0); pool.shutdown();`), /by zero/],
  [sh(`echo abc | ${tool("console-producer", "--topic t --producer-property max.request.size=1")}`), /has an error/],
  [java(SEND) + sh(`${CONSUME} --max-messages 2`), /has not ended/],
  [java(SEND) + sh(`${CONSUME} --timeout-ms 9000`)],
  [sh("docker kill kafka") + sh(CONSUME), /every broker is down/],
  [sh("export BS=localhost:9092") + CREATE.replace("localhost:9092", "$BS")],
  [inLab(WHOLE_CLASS.replace("var consumer", 'own.putAll(Map.of("max.poll.records", 1)); $&')), /never began/],
  [java(`${SEND} System.out.println(1); new Error().printStackTrace();`) + prints("1"), /has an error/],
  [inLab(WHOLE_CLASS)],
  [inLab(WHOLE_CLASS).replace("src=", 'knobs="batch=2" src='), /fault 1 of the lab never began/],
  [inLab(COMMITS_LAST), /is 8, but must be 3/],
  [inLab(SEND), /creates no consumer/],
  [inLab(COMMITS_FIRST).replace(/<step-lab.*/, ""), /no <step-lab>/],
];

test("check passes the right chapters of a folder, and says why each other one fails", async () => {
  const directory = project(Object.fromEntries(CHAPTERS.map(([text], index) => [`${index}.md`, text])));
  const { status, stdout, stderr } = await steplog(directory, "check", ".", "--json");
  expect(status, stderr).toBe(1);
  const { blocks } = JSON.parse(stdout) as { blocks: BlockReport[] };
  for (const [index, [text, failure]] of CHAPTERS.entries()) {
    const own = blocks.filter(({ file }) => file === `${index}.md`);
    expect.soft(own.at(-1)?.status, text).toBe(failure ? "failed" : "passed");
    expect.soft(own.flatMap(({ reasons }) => reasons).join(), text).toMatch(failure ?? /^$/);
  }
});

test("check names the line of an error and of what it skips, and refuses markup without an effect", async () => {
  const nested = `---\ntitle: a\n---\n\n- a\n\n  > b\n  >\n${java("\nproducer.send(1);").replace(/^/gm, "  > ")}\n\n`;
  for (const [text, status, message] of [
    [(nested + fence("python", "1")).replaceAll("\n", "\r\n"), 1, /^a.md:11: FAILED.*^a.md:16: skipped/ms],
    [fence("python", "1"), 2, /no block can run/],
    [`<step-lab experiment="acks-9"></step-lab>\n\n${CREATE}`, 2, /a.md:1: there is no experiment/],
    [inLab(SEND).replaceAll("command", "comand"), 2, /a.md:3: unknown element/],
    [prints("a") + CREATE, 2, /a.md:3: this output/],
    [CREATE + marked("ouput", fence("text", "a")), 2, /a.md:5: .*did you mean `data-step-output`/],
    [CREATE + prints("a").replace(">\n\n", ">\n"), 2, /a.md:6: .*blank line/],
    [marked("fails", CREATE).replace("</div>", ""), 2, /a.md:1: <div> is not closed/],
  ] as const) {
    const result = await steplog(project({ "a.md": text }), "check", "a.md");
    expect.soft([result.status, result.stdout + result.stderr]).toEqual([status, expect.stringMatching(message)]);
  }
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
