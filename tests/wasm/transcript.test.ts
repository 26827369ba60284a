// What the console makes of pasted text, in the playground and in a page's code block.
import assert from "node:assert/strict";
import { test } from "node:test";

import PROMPTS from "../../crate/src/basics/sh/prompts.json";
import type { TerminalView } from "../../www/src/engine/index.js";
import { LineQueue, type Origin } from "../../www/src/run/line-queue.js";
import { withoutShellPrompt } from "../../www/src/run/prompt.js";
import { readTranscript } from "../../www/src/run/transcript.js";

const PRODUCE = "kafka-console-producer.sh --topic t";
const LIST = "kafka-topics.sh --list";

/** Pastes into a terminal whose producer reads until its input ends. `rest` has run at the shell, or is held back. */
function paste(text: string, origin: Origin, state: TerminalView["state"] = "ready") {
  const view = (): TerminalView => ({ state, running: state === "producing", prompt: "", lines: [] });
  const queue = new LineQueue();
  const records = [] as string[];
  const rest = [] as string[];
  queue.add(0, view(), text, origin);
  for (let action = queue.next([view()]); action; action = queue.next([view()])) {
    if (action.kind !== "console") state = "ready";
    else if (state === "producing") records.push(action.line);
    else if (/^(> )?kafka.console.producer/.test(action.line)) state = "producing";
    else rest.push(action.line);
  }
  return { records, rest: [...rest, ...queue.of(0).filter(Boolean)], hasEnded: state === "ready" };
}

for (const origin of ["reader", "block"] as const) {
  test(`a key ends the input, however it is printed: ${origin}`, () => {
    const keys = [
      "^C",
      "^D",
      "^Z",
      ">^D",
      "^C^C",
      "^D%",
      ">%",
      "^D  # done",
      ">^C  (<- exits)",
      "Ctrl-D",
      "<CTRL+C>",
      "(press Ctrl + C to exit)",
      "按 Ctrl+C 退出",
    ];
    for (const end of ["^D", ...keys.map((key) => `\n${key}`)]) {
      const expected = { records: ["owl", "emu"], rest: [], hasEnded: true };
      assert.deepEqual(paste(`${PRODUCE}\nowl\nemu${end}`, origin), expected, end);
      assert.deepEqual(paste(`owl\nemu${end}`, origin, "producing"), expected, end);
    }
    const next = `[me@a kafka]$ ${LIST}`;
    assert.deepEqual(paste(`${PRODUCE}\n>owl\n>^C${next}`, origin), { records: ["owl"], rest: [next], hasEnded: true });
  });

  test(`a comment belongs to the command below it: ${origin}`, () => {
    for (const comment of ["# next", "#next", "# one\n# two", "//查看", "REM next", ":: next", "2）查看", "然后："])
      for (const command of [LIST, "docker ps", "sudo kafka-topics --list"]) {
        const text = `owl\n\n${comment}\n${command}`;
        const expected = { records: ["owl"], rest: [...comment.split("\n"), command], hasEnded: origin === "block" };
        assert.deepEqual(paste(`${PRODUCE}\n${text}`, origin), expected);
        assert.deepEqual(paste(text, origin, "producing"), expected);
      }
  });

  test(`comments around the records are skipped: ${origin}`, () => {
    for (const text of ["# type these\n>owl\nits output", "owl\n# stop it when you are done"])
      assert.deepEqual(paste(`${PRODUCE}\n${text}`, origin), { records: ["owl"], rest: [], hasEnded: false });
  });

  test(`a \`>\` is a prompt only in a copied session: ${origin}`, () => {
    assert.deepEqual(paste(">owl", origin, "producing").records, [">owl"]);
    assert.deepEqual(paste(`${PRODUCE}\nowl\n> emu`, origin).records, ["owl", "> emu"]);
    assert.deepEqual(paste(">owl\n>>emu", origin, "producing").records, ["owl", ">emu"]);
  });

  test(`records that resemble a key, a comment or a command are sent: ${origin}`, () => {
    const records = ["#kafka", "a^Db", "Ctrl-C copies", "# of owls", "cat", "echo chamber", "1. owl", "%"];
    assert.deepEqual(paste([PRODUCE, ...records, LIST].join("\n"), origin).records, records);
    assert.deepEqual(paste(`${PRODUCE}\n># owl\n${LIST}`, origin).records, ["# owl"]);
    for (const data of [["# owl"], ["2^D"], ["# name,legs", "owl,2"]])
      assert.deepEqual(paste(data.join("\n"), origin, "producing").records, data);
  });

  test(`commands are recognized with any dash, and records keep theirs: ${origin}`, () => {
    for (const dash of "‐‑–−－") {
      const { records, rest } = paste(`${PRODUCE}\n--sync\n>a-b\n${LIST}`.replaceAll("-", dash), origin);
      assert.deepEqual([records, rest], [[`a${dash}b`], [LIST.replaceAll("-", dash)]]);
    }
  });
}

test("every prompt that the console removes also ends a producer's records", () => {
  for (const { example } of PROMPTS) {
    const lines = [`${example} ${PRODUCE}`, "owl", `${example} whoami`];
    const read = readTranscript(lines.join("\n"), false).map(({ kind, line }) => [kind, withoutShellPrompt(line)]);
    const expected = [
      ["command", PRODUCE],
      ["record", "owl"],
      ["command", "whoami"],
    ];
    assert.deepEqual(read, expected, example);
    assert.deepEqual(paste(`${PRODUCE}\nowl\n^C${example}`, "reader"), { records: ["owl"], rest: [], hasEnded: true });
  }
});

test("a record that only begins like a prompt is sent", () => {
  const records = [
    "100% wool",
    "C# basics",
    "lang:learn C#",
    "ann@example.com:paid a full 50% today",
    "[a] > b",
    "% 5",
  ];
  assert.deepEqual(paste([PRODUCE, ...records, `$ ${LIST}`].join("\n"), "block").records, records);
});

test("each line of a transcript is a command, input, a record or output", () => {
  const list = "kafka-topics.sh --list";
  const produce = "kafka-console-producer.sh --topic <t>";
  const warning = "[2024-05-01 10:00:00,123] WARN [Producer] Error (org.apache.kafka.clients.NetworkClient)";
  const prompts = [
    "$ ",
    "$",
    "> ",
    "% ",
    "[root@a kafka]#",
    "me@a:~$ ",
    "(base) me@a kafka % ",
    "bash-5.1# ",
    "C:\\k>",
  ];
  for (const [text = "", kinds] of [
    ...prompts.map((prompt) => [`${prompt}${list}\norders\n\n${prompt}cd bin`, prompt === "> " ? "cooi" : "cooc"]),
    [`${list}\nTopic: t\n\tTopic: t\nGROUP  TOPIC\ng    t    0    5\nt:0:5\nN=1\necho $N`, "coooooii"],
    [`$ ${produce}\n>a\n>${warning}\nmore of it\n\n>b\n>^C\n$ ${list}`, "croooric"],
    [`${produce}\r\nFirst event\rSecond event\n\n${list}`, "crroc"],
    ["$ kcat -b a -P -t t\na\n$ kcat -b a -C -t t\na\n% Reached end of topic t", "crcoo"],
    ["$ ls bin\nkafka-console-producer.sh\nkafka-topics.sh\n$ ls -l f\n-rw-r--r-- f", "cooco"],
    ["$ cat > f <<EOF\n\n> a\nEOF\n$ cat f\n> a", "cco"],
    ["Hello there\nA second record", "ii"],
    ["", "i"],
  ])
    assert.equal(
      readTranscript(text, false).reduce((all, { kind }) => all + kind.charAt(0), ""),
      kinds,
      text,
    );
});

test("a tutorial's prose, warnings and later commands are no records", () => {
  const warning = "[2024-01-01 10:00:00,000] WARN [Producer clientId=console-producer] Error";
  for (const lines of [
    ["```bash", PRODUCE, "a", "b", "```", "Now read it:", "```", "ls", "```"],
    [PRODUCE, "a", "b", "```", "Now read it:", "```sh", LIST],
    [PRODUCE, ">a", `>${warning}`, ">b"],
    [PRODUCE, "SLF4J: Class path contains multiple SLF4J bindings.", "OpenJDK 64-Bit Server VM warning: x", ">a", ">b"],
    [`> ${PRODUCE}`, "a", "b", "> jps", "123 Kafka"],
  ])
    assert.deepEqual(paste(lines.join("\n"), "reader").records, ["a", "b"], lines.join("\n"));
  assert.deepEqual(paste(`${PRODUCE}\na\n\nsleep well`, "reader").records, ["a", "sleep well"]);
});
