// The start script and the download addresses of "Run for real".
import assert from "node:assert/strict";
import { test } from "node:test";

import { withInstallLinks } from "../../www/scripts/book/install-links.js";
import { isDownloadAddress } from "../../www/src/chapter/attributes.js";
import { kafkaSteps } from "../../www/src/chapter/for-real/kafka-steps.js";
import { steplogSteps } from "../../www/src/chapter/for-real/steplog-steps.js";
import { tool } from "../support/chapters.js";

const LIST = tool("topics", "--list");
const CONSUME = tool("console-consumer", "--topic t");

test("the steps start the plan's brokers, and prepare them before the blocks", () => {
  const steps = kafkaSteps({ brokers: [0, 1, 2], commands: [LIST] }, [{ sentences: [], commands: [CONSUME] }], "en");
  assert.deepEqual(steps[1]?.files?.[0]?.text.match(/^start .*/gm), [
    "start controller 3 CONTROLLER 9091",
    "start broker 0 PLAINTEXT 9092",
    "start broker 1 PLAINTEXT 9093",
    "start broker 2 PLAINTEXT 9094",
  ]);
  assert.deepEqual(steps.flatMap(({ commands = [] }) => commands).slice(-2), [LIST, CONSUME]);
});

test("a lab cannot make the brokers advertise another host", () => {
  const brokerConfig: [string, string][] = [["advertised.listeners", "PLAINTEXT://depot7:9092"]];
  const steps = kafkaSteps({ brokers: [1], commands: [], lab: { brokerConfig, programs: [] } }, [], "en");
  assert.doesNotMatch(JSON.stringify(steps), /depot7/);
});

test("a download's address is http(s) or relative", () => {
  const valid = ["https://example.org/a.tgz", "http://localhost:8000", "../a.tgz", "/files/"];
  const invalid = ["", " ", "javascript:f()", " Java\tScript:f()", "data:,a", "file:///a", "npm:steplog", "https://"];
  assert.deepEqual([...valid, ...invalid].filter(isDownloadAddress), valid);
});

test("a tarball's address is quoted, and any other is a link", () => {
  const subject = { chapter: { name: "chapter.md", text: "" }, files: [] };
  const install = (path: string) => steplogSteps(new URL(path, "https://example.org"), subject, "en")[0];
  assert.ok(install("$(a)/steplog-1.0.tgz")?.commands?.[0]?.endsWith("/$(a)/steplog-'$platform-1.0.tgz"));
  assert.equal(install("releases")?.link, "https://example.org/releases");
});

test("the book says how to get steplog in a lab's fallback, and at the first command of its text", () => {
  const code = "<code>steplog run a</code>";
  const link = '<a href="../../manual/en/start/install.html">How to get steplog</a>';
  assert.equal(
    withInstallLinks(`<step-lab>${code}</step-lab><pre>${code}</pre>${code}`, "acks.html", "en"),
    `<step-lab>${code} (${link})</step-lab><pre>${code}</pre>\n<p>${link}</p>${code}`,
  );
});
