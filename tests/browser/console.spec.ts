// What the page adds to the console's shell: offers, the editor, waiting lines and tables that fit.
import type { Locator } from "@playwright/test";

import { axeViolations, expect, test, type Lab } from "./lab.js";

const PLAYGROUND = 'mode="playground"';
const BOOTSTRAP = "--bootstrap-server localhost:9092";

const output = (lab: Lab): Locator => lab.element.getByRole("log");
const entry = (lab: Lab): Locator => lab.element.locator("step-console .entry textarea");

async function type(lab: Lab, line: string): Promise<void> {
  await entry(lab).fill(line);
  await entry(lab).press("Enter");
}

test("a removed flag is explained in the page's language, and corrected with a click", async ({ lab, page }) => {
  await lab.open("playground", `${PLAYGROUND} lang="zh"`);
  await lab.tab("终端").click();
  await type(lab, "[root@node1 kafka]# bin/kafka-topics.sh --zookeeper node1:2181 --create --topic <b>");
  await expect(output(lab)).toContainText(/zookeeper is not a recognized option\s*Kafka 4 已不再使用 ZooKeeper/);
  await expect(output(lab).locator(".hint")).toHaveText("<b> 是占位符，要换成实际的值");
  expect(await axeViolations(page, "step-lab")).toEqual([]);
  await lab.button(`运行 bin/kafka-topics.sh ${BOOTSTRAP} --create --topic test`).click();
  await expect(output(lab)).toContainText("Created topic test.");
});

test("vi saves any text, and the file survives a reload", async ({ lab, page }) => {
  await lab.open("playground", PLAYGROUND);
  await lab.tab("Console").click();
  await type(lab, "vi 'my notes.txt'");
  await expect(lab.element.getByLabel("my notes.txt")).toBeFocused();
  await page.keyboard.insertText("$HOME \\\nEOF\n--two");
  await lab.button("Save").click();
  await expect(entry(lab)).toBeFocused();
  await page.reload();
  await type(lab, "vi 'my notes.txt'");
  await expect(lab.element.getByLabel("my notes.txt")).toHaveValue("$HOME \\\nEOF\n--two\n");
  await lab.button("Discard").click();
  await expect(lab.button("Save")).toBeHidden();
});

test("a command behind a running tool can run in a new terminal", async ({ lab }) => {
  await lab.open("playground-single", PLAYGROUND);
  const topic = `${BOOTSTRAP} --topic t`;
  await type(lab, `kafka-console-producer.sh ${topic}\nfirst\nkafka-console-consumer.sh ${topic} --from-beginning`);
  await expect(lab.button("Send as a record")).toBeVisible();
  await lab.button("Run in a new terminal").click();
  await expect(output(lab).locator(".stdout")).toHaveText(["first"]);
  await type(lab, `kafka-get-offsets.sh ${topic}`);
  await lab.button("Run in a new terminal").click();
  await expect(output(lab).locator(".stdout")).toHaveText(["t:0:1"]);
});

test("on a laptop, the tables of topics and groups fit beside the picture", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await page.goto("/?experiment=playground&lang=en");
  await page.getByRole("tab", { name: "Console" }).click();
  const screen = page.locator("step-console .screen");
  const field = page.locator("step-console .entry textarea");
  const run = (line: string): Promise<void> => field.fill(line).then(() => field.press("Enter"));
  await run(`kafka-console-consumer.sh ${BOOTSTRAP} --topic orders --group order-processing-service --from-beginning`);
  await expect(screen).toContainText("apple");
  await run(`kafka-topics.sh ${BOOTSTRAP} --describe\nkafka-consumer-groups.sh ${BOOTSTRAP} --describe --all-groups`);
  await page.getByRole("button", { name: "Run in a new terminal" }).click();
  await expect(screen.getByRole("columnheader", { name: "LAG" })).toHaveCount(2);
  await expect(screen.getByText("Isr: 1,2,3").first()).toBeAttached();
  expect(await screen.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
});

test("replicas move to a new broker, and the picture shows the move", async ({ lab }) => {
  await lab.open("playground", PLAYGROUND);
  await lab.tab("Console").click();
  await lab.button("+ Broker").click();
  await lab.button("Actions for Broker 4").click();
  const pictures = lab.element.evaluate(async (lab) => {
    const root = lab.shadowRoot?.querySelector("step-playground")?.shadowRoot as ShadowRoot;
    const textOf = (node: number) => root.querySelector(`[data-shape="card ${node}"]`)?.textContent ?? "";
    const seen = new Set<string>();
    while (!textOf(4).includes("in sync")) {
      for (const node of [3, 4]) seen.add(`${node} ${/moving \w+/.exec(textOf(node))?.[0]}`);
      await new Promise(requestAnimationFrame);
    }
    return [...seen];
  });
  await lab.popover.getByRole("button", { name: "Move replicas here" }).click();
  expect(await pictures).toEqual(expect.arrayContaining(["4 moving in", "3 moving out"]));
  await expect(output(lab)).toContainText("Successfully started partition reassignment for orders-0");
  await expect(lab.element.getByLabel("Speed")).toHaveValue("1");
});

test("a pasted session's records wait for its corrected producer, and a command waits for Ctrl-C", async ({ lab }) => {
  await lab.open("playground-single", PLAYGROUND);
  const consume = `$ kafka-console-consumer.sh ${BOOTSTRAP} --topic t --from-beginning`;
  await type(
    lab,
    `$ kafka-console-producer.sh --broker-list a:9092 --topic t\n>one\n> two\n^C\n${consume}\n$ echo last`,
  );
  await expect(lab.element.getByText("These are records for the producer")).toBeVisible();
  await lab.element.locator(".offer").click();
  await expect(output(lab).locator(".stdout")).toHaveText(["one", "two"]);
  await lab.button("Ctrl-C").click();
  await expect(output(lab).locator(".stdout").last()).toHaveText("last");
});

test("the caption does not say that a producer waits after it has ended", async ({ lab }) => {
  await lab.open("playground-single", PLAYGROUND);
  const topic = `${BOOTSTRAP} --topic t`;
  await type(lab, `kafka-topics.sh --create ${topic}; sleep 1; seq 1 | kafka-console-producer.sh ${topic}; echo ended`);
  await expect(output(lab).locator(".stdout").last()).toHaveText("ended");
  await expect(lab.element.locator(".activity")).not.toContainText("is waiting");
});

test("a transcript's output is skipped, and its continued commands run", async ({ lab }) => {
  await lab.open("playground-single", PLAYGROUND);
  const create = `$ kafka-topics.sh ${BOOTSTRAP} --create --topic hats\nCreated topic hats.`;
  await type(lab, `${create}\n\n$ for n in 1 2\n> do echo $n\ndone\n1\n2\n$ echo end\nend`);
  await expect(lab.element.getByText("Skipped 4 pasted lines of output.")).toBeVisible();
  await expect(output(lab).locator(".stdout, .stderr, .hint")).toHaveText(["Created topic hats.", "1", "2", "end"]);
});

test("records that are pasted into a running producer lose its prompt", async ({ lab }) => {
  await lab.open("playground", PLAYGROUND);
  await lab.tab("Console").click();
  await type(lab, `kafka-console-producer.sh ${BOOTSTRAP} --topic orders`);
  await expect(lab.element.locator("step-console .entry span")).toHaveText(">");
  await type(lab, ">red\n\n> blue\n>>quoted\n>");
  await expect(output(lab).locator(".input")).toHaveText(["red", "blue", ">quoted"]);
});
