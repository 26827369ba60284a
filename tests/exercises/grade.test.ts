// The exit codes and the JSON of `steplog grade`, in the npm command and in the native one.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, test } from "node:test";

import { root } from "../../www/scripts/root.mjs";
import { npmSteplog, steplog } from "../support/binary.mjs";
import { isLinux } from "../support/platform.mjs";
import { temporaryDirectory } from "../support/processes.mjs";

interface Report {
  exercise: string;
  passed: boolean;
  error?: string;
  runs?: Record<string, number>;
  failure?: { problem: string; faults: string[]; line: number; actions: string[] } | null;
}

const RIGHT = join(import.meta.dirname, "outbox/relay-thread.java");
const WRONG = join(import.meta.dirname, "outbox/no-transaction.java");
const directory = temporaryDirectory("grade");
writeFileSync(join(directory, "Broken.java"), 'int number = "one";\n');
const sample = (name: string): Buffer => readFileSync(join(import.meta.dirname, name));
for (const folder of ["ann", "empty"]) mkdirSync(join(directory, "class", folder), { recursive: true });
const chinese = `\uFEFFif ("作业".charAt(1) != 0x4e1a) return;\n${sample("send-before-exit/futures.java").toString()}`;
writeFileSync(join(directory, "class/ann/A.java"), chinese, "utf16le");
writeFileSync(join(directory, "Gbk.java"), 'int count = 0;\nString name = "\xd7\xf7\xd2\xb5";\n', "latin1");
for (const name of ["bob.java", "._bob.java", "notes.txt"])
  writeFileSync(join(directory, "class", name), sample("send-before-exit/close-only.java"));

test("a complete file for an IDE gets the verdict of its fragment, at its own lines", () => {
  const grade = (name: string, text: string): string => {
    writeFileSync(join(directory, "Whole.java"), text);
    return spawnSync(steplog, ["grade", name, "Whole.java"], { cwd: directory, encoding: "utf8" }).stdout;
  };
  const whole = (...args: string[]): string => execFileSync(steplog, ["java", ...args], { encoding: "utf8" });
  const fragment = join(import.meta.dirname, "lose-no-order/async-before-work.java");
  assert.match(grade("lose-no-order", whole(fragment)), /The process crashed.*Whole.java:\d+: handle\(record\);\n$/s);
  const edited = whole(fragment).replace("println(record", 'println("billed " + record');
  assert.match(grade("lose-no-order", edited), /Line \d+ declares its own `handle`, or an edited copy/);
  assert.match(grade("keep-the-order", whole("keep-the-order", "Shop").replace('"false"', '"true"')), /^Passed/);
  assert.match(grade("survive-a-failover", whole("survive-a-failover", "Shop").replace('"1"', '"all"')), /^Passed/);
});

test("the table of several files tells an incomplete check from a failed one", () => {
  const folder = temporaryDirectory("table");
  const manySteps = 'for (int i = 0; i < 1100; i++) db.put("seen", "row", "");\n';
  writeFileSync(join(folder, "ann.java"), manySteps + sample("send-before-exit/futures.java").toString());
  writeFileSync(join(folder, "bob.java"), sample("send-before-exit/close-only.java"));

  const { stdout } = spawnSync(steplog, ["grade", "send-before-exit", folder], { encoding: "utf8" });
  assert.match(stdout, /ann.java +incomplete .*\n.*bob.java +failed /);
});

test("a file whose name is in GBK is graded", { skip: !isLinux }, () => {
  const folder = temporaryDirectory("names");
  const name = Buffer.from("/\xd7\xf7\xd2\xb5.java", "latin1");
  writeFileSync(Buffer.concat([Buffer.from(folder), name]), sample("send-before-exit/close-only.java"));
  for (const [program = "", ...args] of [[steplog], npmSteplog()])
    assert.match(
      spawnSync(program, [...args, "grade", "send-before-exit", folder], { encoding: "utf8" }).stdout,
      /java +failed/,
    );
});

test("an answer's other files reach the exercise's members and the program's classes", () => {
  const whole = execFileSync(steplog, ["java", "lose-no-order", "Billing"], { encoding: "utf8" });
  const fragment =
    "while (running) { var all = consumer.poll(Duration.ZERO); consumer.commitSync(); for (var record : all) handle(record); }";
  const answers = [
    [whole, "if (Billing.running) Billing.handle(it);"],
    [whole, "handle(it);"],
    [`package shop; ${whole.replace("static void handle", "public $&")}`, "shop.Billing.handle(it);"],
    [fragment, 'db.get("t", "k"); handle(it);'],
  ] as const;
  for (const [index, [program, body]] of answers.entries()) {
    const folder = join(directory, "several", String(index));
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, "Billing.java"), program.replace("handle(record);", "Work.on(record);"));
    writeFileSync(join(folder, "Work.java"), `class Work { static void on(ConsumerRecord<?, ?> it) { ${body} } }`);
  }
  const { stdout } = spawnSync(steplog, ["grade", "lose-no-order", "several"], { cwd: directory, encoding: "utf8" });
  // Each bills every order without faults, and commits too early.
  assert.equal(stdout.match(/failed +order-\d was never billed. The process crashed/g)?.length, answers.length, stdout);
});

for (const [name, command] of Object.entries({ npm: npmSteplog, native: () => [steplog] }))
  describe(`the ${name} command`, () => {
    function grade(...args: string[]) {
      const [program = "", ...before] = command();
      return spawnSync(program, [...before, "grade", ...args], { cwd: directory, encoding: "utf8" });
    }

    function gradeAsJson(file: string, expectedStatus: number): Report {
      const { status, stdout, stderr } = grade("outbox", file, "--json");
      assert.equal(status, expectedStatus, stderr);
      return JSON.parse(stdout) as Report;
    }

    test("exits with 0 for a pass, and counts the runs of each kind", () => {
      const { exercise, passed, failure, runs: { total, ...kinds } = {} } = gradeAsJson(RIGHT, 0);
      assert.deepEqual({ exercise, passed, failure }, { exercise: "outbox", passed: true, failure: null });
      assert.deepEqual(Object.keys(kinds).sort(), [
        "crash",
        "lost-response",
        "pairs",
        "reject",
        "throw",
        "without-faults",
      ]);
      const sum = Object.values(kinds).reduce((a, b) => a + b);
      assert.equal(total, sum);
    });

    test("exits with 1 for a failure, and names its fault and line", () => {
      const { passed, failure } = gradeAsJson(WRONG, 1);
      assert.ok(!passed && failure && failure.actions.length > 0);
      assert.deepEqual([failure.faults, failure.line], [["crash"], 6]);
      const { status, stdout } = grade("outbox", WRONG);
      assert.equal(status, 1);
      assert.ok(stdout.includes(failure.problem), stdout);
      assert.ok(stdout.endsWith(`${WRONG}:6: db.insert("outbox", order, "unsent");\n`), stdout);
    });

    test("says which fault it could not try, and fails a program that had nothing to do", () => {
      const source = readFileSync(join(root, "book/experiments/lose-no-order/experiment.toml"), "utf8");
      writeFileSync(join(directory, "reject.toml"), source.replace(/^faults = .*/m, 'faults = ["reject"]'));
      writeFileSync(join(directory, "empty.toml"), source.replace(/^await send.*\n/gm, ""));
      writeFileSync(join(directory, "Starter.java"), grade("lose-no-order", "--starter").stdout);
      assert.match(grade("reject.toml", "Starter.java").stdout, /^Passed 2 runs.* has no step for `reject`\.$/m);
      assert.match(grade("empty.toml", "Starter.java").stdout, /^Failed in run 1\.\nThe program does nothing/);
    });

    test("exits with 2 for a program that does not compile", () => {
      const { passed, error = "" } = gradeAsJson("Broken.java", 2);
      assert.equal(passed, false);
      assert.match(error, /Broken\.java:1:/);
    });

    test("exits with 2 without a file or an exercise", () => {
      for (const args of [
        ["outbox"],
        ["outbox", "Missing.java"],
        ["no-such-exercise", RIGHT],
        ["hello", RIGHT],
        [RIGHT, "outbox"],
        ["outbox", RIGHT, "class/empty"],
      ]) {
        const { status, stdout, stderr } = grade(...args);
        assert.deepEqual({ args, status, stdout }, { args, status: 2, stdout: "" });
        assert.notEqual(stderr, "");
      }
    });

    test("gives a row for each file below a folder, in any of the encodings", () => {
      const { status, stdout, stderr } = grade("send-before-exit", "class", "Broken.java");
      assert.equal(status, 1);
      assert.match(
        stdout,
        /ann.A.java +passed\n.*bob.java +failed +order-1 .*\n.*Broken.java +error +Broken.java:1:.*\n(.* skipped .*\n){3}\n1 of 3 passed, and 3 skipped/,
      );
      assert.equal(stderr, "");
      assert.match(grade("send-before-exit", "Gbk.java", "class").stdout, /line 2 is not UTF-8 text: .*iconv/);
      const { passed, files } = JSON.parse(grade("send-before-exit", "class", "Absent.java", "--json").stdout);
      const rows = files.map(({ file, passed, error }: Report & { file: string }) => [
        file,
        passed,
        error !== undefined,
      ]);
      assert.deepEqual(
        [passed, ...rows],
        [
          false,
          [join("class/ann/A.java"), true, false],
          [join("class/bob.java"), false, false],
          ["Absent.java", false, true],
        ],
      );
    });

    test("accounts for every file, and gives an answer the classes of its own folder only", () => {
      const main =
        "import util.Sender;\nfor (var order : orders) if (!Sender.send(producer, order)) reportFailure(order);";
      const sender = (wait: string): string => `package util; public class Sender {
        public static boolean send(Producer<String, String> producer, String order) throws Exception {
          try { return producer.send(new ProducerRecord<>("orders", order))${wait} != null; }
          catch (ExecutionException e) { return false; }
        } }`;
      for (const [path, text] of Object.entries({
        "ann/Main.JAVA": main,
        "ann/old/Sender.java": "package old; class Sender {}",
        "ann/util/Sender.java": sender(".get()"),
        "bob/Main.java": main,
        "bob/Sender.java": sender(".got()"),
        "cat.java": main,
        "dan.java.txt": main,
      })) {
        mkdirSync(dirname(join(directory, "course", path)), { recursive: true });
        writeFileSync(join(directory, "course", path), text);
      }
      const { files, skipped } = JSON.parse(grade("send-before-exit", "course", "--json").stdout);
      const row = ({ file, passed, uses, error }: Report & { file: string; uses: string[] }) => [
        file,
        passed,
        uses,
        error?.split(":")[0],
      ];
      assert.deepEqual(files.map(row), [
        [join("course/ann/Main.JAVA"), true, [join("course/ann/util/Sender.java")], undefined],
        [join("course/ann/old/Sender.java"), false, [], undefined],
        [join("course/bob/Main.java"), false, [join("course/bob/Sender.java")], join("course/bob/Sender.java")],
        [join("course/cat.java"), false, [], join("course/cat.java")],
      ]);
      assert.deepEqual(
        skipped.map(({ file }: { file: string }) => file),
        [join("course/dan.java.txt")],
      );
    });

    test("what --starter prints fails, and what --solution prints passes", () => {
      for (const [flag, status] of Object.entries({ "--starter": 1, "--solution": 0 })) {
        writeFileSync(join(directory, "Printed.java"), grade("outbox", flag).stdout);
        assert.equal(grade("outbox", "Printed.java").status, status, flag);
      }
    });
  });
