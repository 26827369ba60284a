// The playground as a reader uses it. Expected console output is that of Apache Kafka 4.3.0's tools.
import { readFile } from "node:fs/promises";
import type { Locator } from "@playwright/test";

import { replaceText } from "./host.js";
import { COLUMN, PHONE, axeViolations, expect, test, type Lab } from "./lab.js";

const PLAYGROUND = 'mode="playground"';

const card = (lab: Lab, name: string): Locator =>
  lab.element.locator(".card").filter({ has: lab.page.getByRole("heading", { name, exact: true }) });
const output = (lab: Lab): Locator => lab.element.getByRole("log");
const entry = (lab: Lab): Locator => lab.element.locator("step-console .entry textarea");

async function choose(lab: Lab, name: string, item: string): Promise<void> {
  await lab.button(`Actions for ${name}`).click();
  await lab.popover.getByRole("button", { name: item }).first().click();
}

async function send(lab: Lab, record: string): Promise<void> {
  const field = lab.element.getByPlaceholder("key: value");
  await field.fill(record);
  await field.press("Enter");
}

async function type(lab: Lab, line: string): Promise<void> {
  await entry(lab).fill(line);
  await entry(lab).press("Enter");
}

async function downloaded(lab: Lab, button: string): Promise<string> {
  const [file] = await Promise.all([
    lab.page.waitForEvent("download"),
    lab.popover.getByRole("button", { name: button }).click(),
  ]);
  return readFile(await file.path(), "utf8");
}

test("Kafka's quickstart works as typed", async ({ lab }) => {
  await lab.open("playground-single", PLAYGROUND);
  await type(lab, "$ bin/kafka-topics.sh --create --topic quickstart-events --bootstrap-server localhost:9092");
  await expect(output(lab)).toContainText("Created topic quickstart-events.");
  await type(lab, "$ bin/kafka-topics.sh --describe --topic quickstart-events \\\n  --bootstrap-server localhost:9092");
  await expect(output(lab)).toContainText(/PartitionCount: 1\s+ReplicationFactor: 1/);

  await type(lab, "$ bin/kafka-console-producer.sh --topic quickstart-events --bootstrap-server localhost:9092");
  await type(lab, "This is my first event\n这是第二条 <b>消息</b>");
  await expect(output(lab).locator(".input")).toHaveCount(2);
  await entry(lab).press("Control+c");

  await lab.button("New terminal").click();
  await type(
    lab,
    "$ bin/kafka-console-consumer.sh --topic quickstart-events --from-beginning --bootstrap-server localhost:9092",
  );
  await expect(output(lab).locator(".stdout").last()).toHaveText("这是第二条 <b>消息</b>");
  await expect(output(lab)).toContainText("This is my first event");
  await expect(card(lab, "Broker 1").locator(".cell")).toHaveCount(2);
  await lab.button("Ctrl-C").click();
  await expect(output(lab)).toContainText("Processed a total of 2 messages");

  await entry(lab).fill("kafka-topics.sh --topic quick");
  await entry(lab).press("Tab");
  await expect(entry(lab)).toHaveValue("kafka-topics.sh --topic quickstart-events ");
  await entry(lab).press("ArrowUp");
  await expect(entry(lab)).toHaveValue(/kafka-console-consumer/);
});

test("a killed leader is replaced, and the work survives a reload, a link and undo", async ({ lab, page }) => {
  await lab.open("playground", PLAYGROUND);
  await send(lab, "alice: 茶");
  await expect(card(lab, "Broker 3")).toContainText("茶");
  await choose(lab, "Broker 1", "Kill");
  await expect(card(lab, "Broker 1")).toContainText("crashed");
  await lab.button("+60 s").click();
  await expect(lab.element.locator(".summary").first()).toContainText("ISR [2, 3]");

  await page.reload();
  await expect(card(lab, "Broker 1")).toContainText("crashed");
  await lab.button("Share").click();
  expect(await downloaded(lab, "SVG")).toMatch(/^<svg .*Broker 1.*crashed.*茶/s);
  expect(await downloaded(lab, "Download experiment.toml")).toMatch(/茶.*kind = "kill"/s);
  const link = new URL(await lab.popover.getByRole("textbox", { name: "Share" }).inputValue()).hash.slice(1);
  const time = await lab.element.locator(".clock time").innerText();

  await page.evaluate(() => addEventListener("pagehide", () => localStorage.clear()));
  await lab.open("playground", PLAYGROUND, link);
  await expect(card(lab, "Broker 1")).toContainText("crashed");
  await expect(lab.element.locator(".clock time")).toHaveText(time);
  await lab.button("Undo").click();
  await expect(card(lab, "Broker 1")).not.toContainText("crashed");
  await expect(card(lab, "Broker 1")).toContainText("茶");
});

test("a crashed broker's session is counted down only while a controller can end it", async ({ lab }) => {
  await lab.open("playground", PLAYGROUND);
  const countdowns = lab.element.locator(".card .session");
  await choose(lab, "Broker 1", "Kill");
  await expect(countdowns).toHaveCount(1);
  await choose(lab, "Broker 2", "Kill");
  await expect(card(lab, "Broker 2")).toContainText("crashed");
  expect(await countdowns.count()).toBe(0);
});

test("a committed offset among deleted records is not drawn at the start of the log", async ({ lab }) => {
  await lab.open("playground", PLAYGROUND);
  await lab.button("+10 s").click();
  const bars = lab.element.locator("svg .committedOffset");
  await expect(bars).toHaveCount(2);

  for (const consumer of ["Billing 1", "Billing 2"]) {
    await choose(lab, consumer, "Shut down");
    await expect(card(lab, consumer)).toContainText("closed");
  }
  await send(lab, "alice: fig");
  await expect(card(lab, "Broker 3")).toContainText("fig");
  await lab.tab("Console").click();
  const partitions = [0, 1].map((partition) => ({ topic: "orders", partition, offset: -1 }));
  await type(lab, `echo '${JSON.stringify({ version: 1, partitions })}' > all.json`);
  await type(lab, "kafka-delete-records.sh --bootstrap-server localhost:9092 --offset-json-file all.json");
  await expect(output(lab)).toContainText("low_watermark");
  await expect(bars).toHaveCount(1);
});

test("Share shows all that the link carries: files, variables and earlier code", async ({ lab }) => {
  await lab.open("playground-single", PLAYGROUND);
  await type(lab, "TOKEN=abc; echo host=db1 > mine.properties; echo done");
  await expect(output(lab).locator(".stdout")).toHaveText("done");
  await lab.button("+ Java program").click();
  const panel = lab.element.locator("step-java-panel");
  for (const word of ["earlier", "later"]) {
    await replaceText(lab.element.locator(".cm-content"), `System.out.println("${word}");`);
    await panel.getByRole("button", { name: "Run", exact: true }).click();
    await expect(panel.locator(".stdout").last()).toHaveText(word);
    await expect(panel.getByRole("status")).toHaveText("Finished.");
  }

  await lab.button("Share").click();
  await expect(lab.popover.getByRole("list", { name: "Anyone with the link" }).getByRole("listitem")).toHaveText([
    "$ TOKEN=abc; echo host=db1 > mine.properties; echo done",
    'System.out.println("earlier");',
    'System.out.println("later");',
  ]);
});

test("added topics and clients work, and a refused action says why", async ({ lab }) => {
  await lab.open("playground-single", PLAYGROUND);
  await lab.button("+ Topic").click();
  await lab.popover.getByLabel("Name").fill("two words");
  await lab.button("Add").click();
  await expect(lab.popover.getByRole("alert")).toContainText("two words");
  await lab.popover.getByLabel("Name").fill("orders");
  await lab.button("Add").click();
  await expect(card(lab, "Broker 1")).toContainText("orders-0");
  for (const kind of ["+ Producer", "+ Consumer"]) {
    await lab.button(kind).click();
    await lab.button("Add").click();
    await expect(lab.popover).toBeHidden();
  }
  await choose(lab, "c1", "Slow down");
  await lab.button("Apply").click();
  await choose(lab, "p1", "Send a steady stream");
  await lab.button("Apply").click();
  await expect(lab.popover).toBeHidden();
  await lab.button("+60 s").click();
  await expect.poll(() => lab.count("acknowledged")).toBeGreaterThanOrEqual(60);
  expect(await lab.count("lag")).toBeGreaterThan(20);
  await lab.tab("Charts").click();
  await expect(lab.element.locator("figure").last()).toContainText("readers");
  await lab.tab("History").click();
  await expect(lab.element.locator(".journal li")).toHaveCount(5);
});

test("a lesson continues in the playground from its instant, and comes back", async ({ lab }) => {
  await lab.open("acks-and-failover", 'step="2"');
  const narration = await lab.narration.innerText();
  const { us } = await lab.status();
  await lab.button("Playground").click();
  await lab.expectStatus({ mode: "playground", us });
  await choose(lab, "Broker 3", "Cut power");
  await expect(card(lab, "Broker 3")).toContainText("lost power");
  await lab.button("Back to the lesson").click();
  await expect(lab.narration).toHaveText(narration);
});

test("the editor marks errors and runs a file, which a link then carries", async ({ lab }) => {
  const file =
    'title = "Mine"\n[[topic]]\nname = "mine"\n[[client]]\nname = "P"\nkind = "producer"\nprogram = "sned(mine, a)"';
  await lab.open("playground-single", PLAYGROUND);
  await lab.button("Edit as file").click();
  const editor = lab.element.getByRole("textbox", { name: "experiment.toml" });
  await replaceText(editor, file);
  const errors = lab.element.getByRole("list", { name: "Errors" });
  await expect(errors).toContainText("Line 7");
  await expect(errors.locator("code")).toHaveText(["sned", "send"]);
  await replaceText(editor, file.replace("sned", "send"));
  await lab.button("Run this file").click();
  await expect(lab.element.getByRole("heading", { name: "Mine" })).toBeVisible();
  await lab.expectStatus({ link: expect.stringContaining("file=") as unknown as string });
  const { link } = await lab.status();

  await lab.open("playground-single", PLAYGROUND, link);
  await expect(lab.element.getByRole("heading", { name: "Mine" })).toBeVisible();
  await lab.button("Run for real").click();
  await expect(lab.popover).toContainText("bash start-kafka.sh");
  await lab.page.goto(lab.page.url().replace(/file=.{8}/, "file=damaged"));
  await expect(lab.element.getByRole("alert")).toContainText("damaged");
});

test("another scenario replaces the editor's file and its draft, after a warning", async ({ lab }) => {
  await lab.open("playground", PLAYGROUND);
  await lab.button("Edit as file").click();
  const editor = lab.element.locator(".cm-content");
  await replaceText(editor, "# my draft");
  await lab.button("Scenarios").click();
  const warning = lab.popover.getByText("This replaces the current scenario");
  await expect(warning).toBeInViewport({ ratio: 1 });
  await lab.popover.locator(".items button").last().scrollIntoViewIfNeeded();
  await expect(warning).toBeInViewport({ ratio: 1 });
  await lab.popover.getByRole("button", { name: "Five brokers under load" }).click();
  await expect(editor).toContainText("Five brokers under load");
  await expect(lab.button("Discard my edits")).toBeHidden();
});

for (const width of [1280, COLUMN.width])
  test(`at ${width} × 580 px it shows the caption, the clock and whole lines of output`, async ({ lab, page }) => {
    await page.setViewportSize({ width, height: 650 });
    await lab.open("playground", PLAYGROUND);
    await lab.element.evaluate((element) => element.style.setProperty("--step-height", "580px"));
    await lab.tab("Console").click();
    await type(lab, "kafka-topics.sh --bootstrap-server localhost:9092 --describe");
    await expect(output(lab)).toContainText("LastKnownElr");
    for (const part of [lab.element.locator(".activity"), lab.button("Pause"), lab.element.getByRole("slider")])
      await expect(part).toBeInViewport({ ratio: 1 });
    expect(await lab.element.locator(".screen").evaluate((of) => of.scrollWidth - of.clientWidth)).toBe(0);
  });

test("it fits a phone, works by keyboard and passes axe", async ({ lab, page }) => {
  await page.setViewportSize(PHONE);
  await page.emulateMedia({ reducedMotion: "reduce", colorScheme: "dark" });
  await lab.open("playground", `${PLAYGROUND} theme="dark"`);
  for (const part of [lab.element.locator("#picture"), lab.button("Play"), lab.tab("Console")])
    await expect(part).toBeInViewport({ ratio: 1 });
  await lab.button("Actions for Broker 2").press("Enter");
  await expect(lab.popover).toBeVisible();
  expect(await axeViolations(page, "step-lab")).toEqual([]);
  await lab.popover.getByRole("button", { name: "Kill" }).press("ArrowDown");
  await page.keyboard.press("Enter");
  await expect(card(lab, "Broker 2")).toContainText("shut down");
  await expect(lab.button("Actions for Broker 2")).toBeFocused();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(PHONE.width);
});

test("after a rewind, Undo says that it removes the later actions too, and offers them back", async ({ lab }) => {
  await lab.open("playground", PLAYGROUND);
  await lab.button("+10 s").click();
  for (const value of ["fig", "jam", "egg"]) {
    await send(lab, `alice: ${value}`);
    await expect(card(lab, "Broker 3")).toContainText(value);
  }
  const undo = lab.button("Undo");
  await expect(undo).toHaveAccessibleDescription("Removes “Shop: Send alice:egg”");
  await lab.tab("History").click();
  await lab.element.locator(".journal").getByRole("button", { name: "alice:fig" }).click();
  await expect(undo).toHaveAccessibleDescription("Removes “Shop: Send alice:fig” and the 2 actions after it");
  await expect(undo.locator("b")).toHaveText("3");
  await undo.click();
  await expect(lab.element.getByRole("status")).toContainText("Removed “Shop: Send alice:fig” and the 2 actions after");
  await expect(card(lab, "Broker 3")).not.toContainText(/fig|jam|egg/);
  await lab.button("Restore them").click();
  await expect(card(lab, "Broker 3")).toContainText(/jam.*egg/s);
  await expect(lab.button("Restore them")).toBeHidden();
});

test("a new topic without a quorum says that it waits for a controller, and then that it failed", async ({ lab }) => {
  const addTopic = async (name: string): Promise<void> => {
    await lab.button("+ Topic").click();
    await lab.popover.getByLabel("Name").fill(name);
    await lab.button("Add").click();
    await expect(lab.popover).toBeHidden();
  };
  await lab.open("playground", PLAYGROUND);
  const waiting = lab.element.getByRole("status").filter({ hasText: "is waiting for a controller" });
  await addTopic("early");
  await expect(card(lab, "Broker 3")).toContainText("early-0");
  for (const broker of ["Broker 1", "Broker 2"]) await choose(lab, broker, "Kill");
  await expect(card(lab, "Broker 2")).toContainText("crashed");
  await expect(waiting).toBeHidden();
  await addTopic("late");
  await expect(waiting).toContainText("“Create topic late”");
  await lab.button("+60 s").click();
  await expect(lab.element.getByRole("alert")).toContainText("“Create topic late” failed: TimeoutException");
  await expect(waiting).toBeHidden();

  await addTopic("later");
  await expect(waiting).toContainText("“Create topic later”");
  await choose(lab, "Broker 1", "Start");
  await expect(waiting).toBeHidden();
});

test("the caption says what has come of the last action, and leads to its moments", async ({ lab }) => {
  await lab.open("playground-single", PLAYGROUND);
  await type(lab, "kafka-topics.sh --bootstrap-server localhost:9092 --create --topic orders");
  await expect(output(lab)).toContainText("Created topic orders.");
  await lab.button("+ Java program").click();
  await replaceText(lab.element.locator(".cm-content"), 'producer.send(new ProducerRecord<>("orders", "fig")).get();');
  await lab.element.locator("step-java-panel").getByRole("button", { name: "Run", exact: true }).click();
  await expect(lab.element.locator("step-java-panel").getByRole("status")).toHaveText("Finished.");
  const sentences = lab.element.locator(".activity").getByRole("button");
  await expect(sentences).toHaveText([/ wrote 1 record to orders\.$/]);

  await choose(lab, "Broker 1", "Kill");
  await choose(lab, "Broker 1", "Start");
  await lab.button("+60 s").click();
  await expect(sentences.first()).toHaveText("Broker 1 crashed.");
  await expect(sentences.filter({ hasText: "Broker 1 is ready to serve requests." })).toBeVisible();
  const slider = lab.element.getByRole("slider");
  const presentUs = Number(await slider.inputValue());
  await sentences.first().click();
  await expect.poll(async () => Number(await slider.inputValue())).toBeLessThan(presentUs);
});

test("an isolated broker is the only card that is marked", async ({ lab }) => {
  await lab.open("playground", 'mode="playground"');
  await lab.button("Actions for Broker 2").click();
  await lab.popover.getByRole("button", { name: /^Isolate/ }).click();
  for (const mark of [".wire.broken", ".pill:text-matches('isolated|no link')"])
    await expect(lab.element.locator(`.card:has(${mark}) h3`)).toHaveText(["Broker 2"]);
});
