// <step-command> and `data-step-commands`: the code blocks of a page run on one cluster.
import type { Locator, Page } from "@playwright/test";

import { SITE, button, expect, test } from "./host.js";
import { axeViolations } from "./lab.js";

const SERVER = "--bootstrap-server localhost:9092";
const CREATE = `kafka-topics.sh ${SERVER} --create \\\n  --topic news`;
const PRODUCE = `kafka-console-producer.sh ${SERVER} --topic news`;
const CONSUME = `kafka-console-consumer.sh ${SERVER} --topic news --from-beginning`;

const pre = (code: string, language = "sh") => `<pre><code class="language-${language}">${code}\n</code></pre>`;
const block = (code: string, attributes = "") => `<step-command ${attributes}>${pre(code)}</step-command>`;

const nth = (page: Page, index: number) => page.locator("step-command").nth(index);

async function run(command: Locator, output: string | RegExp): Promise<void> {
  await button(command, "Run").click();
  // Until it has started, it shows the previous run's output.
  await expect(command.locator('.buttons [aria-disabled="true"]')).toHaveCount(0);
  await expect(command.locator(".screen").first()).toContainText(output);
}

test("blocks share a hidden cluster, and each shows its own output", async ({ host, page }) => {
  await host.open(
    [CREATE, CONSUME, PRODUCE, `kafka-get-offsets.sh ${SERVER} --topic news`].map((code) => block(code)).join(""),
  );
  const create = nth(page, 0);
  const consume = nth(page, 1);
  const produce = nth(page, 2);
  const offsets = nth(page, 3);
  await run(create, "Created topic news.");
  await button(consume, "Run").click();
  await button(produce, "Run").click();
  for (const line of ["<b>first</b>", "第二"]) {
    await produce.getByRole("textbox").fill(line);
    await produce.getByRole("textbox").press("Enter");
  }
  await expect(consume.locator(".stdout")).toHaveText(["<b>first</b>", "第二"]);
  expect(await axeViolations(page, "step-command")).toEqual([]);
  await button(consume, "Stop").click();
  await expect(consume.getByRole("log")).toContainText("Processed a total of 2 messages");
  await run(offsets, "news:0:2");
  await expect(create.getByRole("log")).toHaveText("Created topic news.");
  await expect(page.locator("step-lab, step-playground")).toHaveCount(0);
});

test("a block runs on the page's playground, also while that is off screen", async ({ host, page }) => {
  const playground = '<step-lab id="mine" mode="playground" experiment="playground-single"></step-lab>';
  await host.open(
    block(`${CREATE}\necho hello | ${PRODUCE}\n${CONSUME} --max-messages 1`) + "<br>".repeat(150) + playground,
  );
  await run(page.locator("step-command"), /Created topic news.*hello.*total of 1 messages/s);
  await expect(button(page, "Run")).toBeVisible();
  await page.locator("step-lab").scrollIntoViewIfNeeded();
  await expect(page.locator("step-lab .cell.record")).toHaveText("hello");
});

test("the producer's prompt in a printed session is not sent", async ({ host, page }) => {
  await host.open(block(`${PRODUCE}\n>a\n> b>c\n>`) + block(`${CONSUME} --max-messages 2`));
  await button(nth(page, 0), "Run").click();
  await run(nth(page, 1), "total of 2 messages");
  await expect(nth(page, 1).locator(".stdout")).toHaveText(["a", "b>c"]);
});

test("a block can be edited, and resetting the page undoes edits and commands", async ({ host, page }) => {
  await host.open(block(CREATE) + block(`kafka-topics.sh ${SERVER} --list`));
  const create = nth(page, 0);
  const list = nth(page, 1);
  await button(create, "Edit").click();
  await create.getByRole("textbox").fill(CREATE.replace("news", "sport"));
  await run(create, "Created topic sport.");
  await run(create, "already exists");
  await run(list, "sport");
  await button(list, "Reset the page").click();
  await expect(page.locator(".screen").filter({ visible: true })).toHaveCount(0);
  await run(list, "Done, without output.");
  await run(create, "Created topic news.");
  await page.reload();
  await run(create, "Created topic news.");
});

test("an edit stays with its block after a reload, going back and a reset", async ({ host, page }) => {
  const java = `<step-command>${pre("int a;", "java")}</step-command>`;
  await host.open(block("echo a") + block("echo a") + java);
  const listings = page.locator("step-command").locator("pre:has(code):visible, .cm-content");
  await button(nth(page, 1), "Edit").click();
  await nth(page, 1).getByRole("textbox").pressSequentially("echo b\n");
  await button(nth(page, 2), "Edit").click();
  await nth(page, 2).getByRole("textbox").pressSequentially("int b; ");
  const edited = ["echo a", "echo b\necho a", "int b; int a;"];
  await page.goto("about:blank");
  await page.goBack();
  await expect(listings).toHaveText(edited, { useInnerText: true });
  await expect(page.getByText("Edited")).toHaveCount(2);
  await expect(page.locator(":focus")).toHaveCount(0);
  await run(nth(page, 1), "b");
  await expect(nth(page, 1).locator(".stdout")).toHaveText(["b", "a"]);

  await button(nth(page, 1), "Reset the page").click();
  await expect(listings).toHaveText(["echo a", "echo a", "int a;"]);
  // The author has added a block.
  await host.open(block("echo new") + block("echo a") + block("echo a") + java);
  for (const index of [2, 3]) await button(nth(page, index), "Restore my edit").click();
  await page.reload();
  await expect(listings).toHaveText(["echo new", ...edited], { useInnerText: true });
});

test("an edit can be restored after the author has rewritten its block and others were edited", async ({
  host,
  page,
}) => {
  await host.open(block("echo one two three") + block("echo kept"));
  await button(nth(page, 0), "Edit").click();
  await page.getByRole("textbox").fill("echo mine");

  await host.open(block("echo kept") + block("echo three pears for you"));
  await expect(button(page, "Restore my edit")).toHaveCount(1);
  await button(nth(page, 1), "Edit").click();
  await page.getByRole("textbox").fill("echo newer");
  await page.reload();
  for (const text of ["echo mine", "echo newer"]) {
    await button(nth(page, 1), "Restore my edit").click();
    await expect(page.getByRole("textbox")).toHaveText(text);
  }
});

test("a correction is no longer offered once the reader has typed more", async ({ host, page }) => {
  await host.open(`<step-command>${pre("consumer.poll(100);", "java")}</step-command>`);
  const correction = page.getByRole("button", { name: "Change it to" });
  await button(page, "Run").click();
  await expect(correction).toBeVisible();
  await button(page, "Edit").click();
  await page.getByRole("textbox").pressSequentially("int mine; ");
  await expect(correction).toHaveCount(0);
});

test("an edit survives a router, also if the browser stores nothing", async ({ host, page }) => {
  await page.addInitScript(`Storage.prototype.setItem = () => { throw new Error("full"); }`);
  await host.open(`<main data-step-commands>${pre(CREATE)}</main>`);
  const code = page.locator("main > pre > code");
  const navigate = (path: string, replaced: Locator, html: string) =>
    replaced.evaluate(
      (element, to) => {
        history.pushState(null, "", to.path);
        element.innerHTML = to.html;
      },
      { path, html },
    );
  await button(page, "Edit").click();
  await page.getByRole("textbox").fill("echo mine");
  await expect(page.getByText("cannot save your edit")).toBeVisible();
  // A router creates the next page's elements, or reuses them.
  for (const [replaced, other, own] of [
    [page.locator("main"), pre(CREATE), pre(CREATE)],
    [code, PRODUCE, CREATE],
  ] as const) {
    await navigate("other.html", replaced, other);
    await expect(button(page, "Edit")).toBeVisible();
    await expect(code).toBeVisible();
    await navigate("post.html", replaced, own);
    await expect(page.getByRole("textbox")).toHaveText("echo mine");
  }
});

test("each tab of a VitePress code group shows its own listing and controls", async ({ host, page }) => {
  const tabs = [pre(CREATE), pre('System.out.println("Kafka");', "java"), pre("print(1)", "python")];
  const blocks = tabs.map((tab) => `<div class="language-x"><button class="copy">Copy</button>${tab}</div>`).join("");
  host.files.set("/tabs.css", ".blocks > div:not(.active) { display: none }");
  await host.open(`<link rel="stylesheet" href="/tabs.css">
    <main data-step-commands><div class="vp-code-group"><div class="blocks">${blocks}</div></div></main>`);
  await expect(page.locator("step-command")).toHaveCount(2);
  expect(await page.locator(".blocks").innerHTML()).toBe(blocks);
  const listing = page.locator(".blocks pre:visible");
  const controls = page.locator("step-command:visible");
  // As VitePress 1.6 does.
  const select = (tab: number) =>
    page
      .locator(".blocks > *")
      .evaluateAll((all, tab) => all.forEach((one, n) => one.classList.toggle("active", n === tab)), tab);
  await select(1);
  await button(controls, "Step through").click();
  await expect(listing).toHaveCount(0);
  await select(2);
  await expect(listing).toHaveText("print(1)");
  await expect(controls).toHaveCount(0);
  await select(1);
  await button(controls, "Stop stepping").click();
  await expect(controls.locator(".stdout")).toHaveText("Kafka");
  await select(0);
  await expect(button(page, "Step through")).toHaveCount(0);
  await run(controls, "Created topic news.");
});

test("a page that React has yet to hydrate stays as it is, and the attribute may have a generated value", async ({
  host,
  page,
}) => {
  await page.addInitScript("performance.now = () => 0");
  const blocks = ["true", "data-step-commands"].map(
    (value) => `<div data-step-commands="${value}">${pre(CREATE)}</div>`,
  );
  await host.open(`<div id="__docusaurus"><main>${blocks.join("")}</main></div>`);
  await page.waitForLoadState("networkidle");
  expect(await page.locator("main").innerHTML()).toBe(blocks.join(""));
  await page.locator("main").evaluate((main) => void Object.assign(main, { __reactFiber$x: {} }));
  for (const index of [0, 1]) await expect(nth(page, index)).toHaveJSProperty("for", "");
});

test("the oldest consumer makes room for a later block, and says so", async ({ host, page }) => {
  await host.open(block(CONSUME).repeat(8));
  for (let index = 0; index < 8; index++) await run(nth(page, index), "rebalance protocol");
  await expect(nth(page, 0)).toContainText(/Processed a total of 3 messages.*a later one needed room/s);
  await expect(button(page, "Stop")).toHaveCount(7);
});

test("a reader who goes on at once finds the consumer's automatic commit", async ({ host, page }) => {
  const describe = `kafka-consumer-groups.sh ${SERVER} --describe --group g`;
  await host.open(block(`echo tea | ${PRODUCE}\n${CONSUME} --group g`) + block(describe));
  await run(nth(page, 0), /rebalance_protocol\s*tea/);
  await run(nth(page, 1), /news\s+0\s+1\s+1\s+0/);
});

test("a repaired command runs, and its block shows the line that a real terminal needs", async ({ host, page }) => {
  await host.open(block(CREATE.replace(" \\", "")));
  await run(nth(page, 0), "Created topic news.");
  await expect(page.locator(".repair")).toContainText(CREATE);
});

test("a block with a mistake says what to write instead", async ({ host, page }) => {
  const lesson = '<step-lab id="lesson" experiment="hello"></step-lab>';
  await host.open(`${block(CREATE, 'for="other"')}<step-command>text</step-command>${lesson}`);
  for (const index of [0, 1]) await button(nth(page, index), "Run").click();
  await expect(page.locator("step-command").getByRole("alert")).toContainText(["It has: lesson.", "has no code block"]);
});

test("one attribute gives Run to every Kafka shell block, and to no other", async ({ host, page }) => {
  const others = [
    pre("npm install kafka-node --save"),
    pre(`# ${CREATE}`, "python"),
    `<div data-step-commands="off">${pre(CREATE)}</div>`,
  ];
  host.files.set(
    "/chapter.html",
    `<!doctype html><html lang="zh"><script type="module" src="${SITE}step-lab.js" data-step-commands></script>
     <main>${pre(`bin/${CREATE}`, "bash")}${others.join("")}</main>`,
  );
  await page.goto(`${host.origin}/chapter.html`);
  await button(page, "运行").click();
  await expect(page.locator("step-command").getByRole("log")).toHaveText("Created topic news.");
  // As a router does.
  await page
    .locator("main")
    .evaluate((main, html) => (main.innerHTML = html), `<pre>kafka-topics ${SERVER} --list</pre>`);
  await expect(page.locator("pre + step-command")).toHaveCount(1);
  await button(page, "运行").click();
  await expect(page.locator("step-command").getByRole("log")).toHaveText("news");
});

test("the attribute also works when a router adds it, or replaces the body", async ({ host, page }) => {
  await host.open("<main></main>");
  await page.waitForFunction(() => customElements.get("step-command"));
  const chapter = `<div data-step-commands>${pre(CREATE)}</div>`;
  await page.locator("main").evaluate((main, html) => (main.innerHTML = html), chapter);
  await expect(button(page, "Run")).toHaveCount(1);
  await page.evaluate(
    (innerHTML) => (document.body = Object.assign(document.createElement("body"), { innerHTML })),
    chapter,
  );
  await run(page.locator("step-command"), "Created topic news.");
});

for (const [when, program, more, records] of [
  ["its programs have ended", "send(t, a)\\nwait 30 s\\nsend(t, b)", "", "a b"],
  [
    "an endless program has reached its loop",
    "await send(t, a)\\nrepeat forever:\\n  wait 1 min\\n  send(t, b)",
    "",
    "a",
  ],
  ["`opening.at`", "await send(t, a)\\nwait 30 s\\nawait send(t, b)", 'opening.at = "2 s"', "a"],
] as const)
  test(`a hidden cluster takes commands after ${when}`, async ({ host, page }) => {
    const file = `topic = [{ name = "t" }]\nclient = [{ name = "p", kind = "producer", program = "${program}" }]\n${more}`;
    const dump = "kafka-dump-log.sh --files /tmp/kafka-logs/t-0/00000000000000000000.log --print-data-log";
    await host.open(
      `<step-lab mode="playground" hidden><script type="application/toml">${file}</script></step-lab>${block(dump)}`,
    );
    for (let round = 0; round < 2; round++) {
      await run(nth(page, 0), "Log starting offset");
      expect((await page.getByRole("log").first().innerText()).match(/(?<=payload: )\w/g)?.join(" ")).toBe(records);
      await button(page, "Reset the page").click();
    }
  });

test("a block queries a lesson at its current step, and leaves it unchanged", async ({ host, page, events }) => {
  const offsets = `kafka-get-offsets.sh ${SERVER} --topic orders`;
  const blocks = [
    `sleep 5; kafka-topics.sh ${SERVER} --describe --topic orders`,
    `echo x | kafka-console-producer.sh ${SERVER} --topic orders; ${offsets}`,
    offsets,
  ];
  await host.open(
    `<step-lab id="l" experiment="acks-and-failover"></step-lab>${blocks.map((code) => block(code, 'for="l"')).join("")}`,
  );
  // The lesson's programs would write more records, and its faults would replace the leader.
  await run(nth(page, 0), /Leader: 1\s/);
  for (let round = 0; round < 2; round++) {
    await run(nth(page, 1), "on a copy");
    await expect(nth(page, 1).getByRole("log")).toContainText("orders:0:4");
  }
  expect(events.map(({ type }) => type)).toEqual(["step-ready"]);
  // Both followers are paused, so three of the six records are above the high watermark.
  await page.locator("step-lab").evaluate((lab) => lab.setAttribute("step", "3"));
  await expect(page.locator("step-command .screen")).toHaveCount(0);
  await run(nth(page, 2), "orders:0:3");
  await page.locator("step-lab").evaluate((lab) => lab.setAttribute("step", "last"));
  await expect(page.locator("step-command .screen")).toHaveCount(0);
  await run(nth(page, 2), "orders:0:4");
});

const OUTPUT = {
  "first-steps": /orders:2:2/,
  acks: /single:0:1/,
  log: /key: kim payload: tea/,
  "consumer-groups": /billing\s+orders\s+0\s+3\s+5\s+2\s.*"group":"billing".*"offset":3,.*"offset":5,/s,
};

for (const [chapter, output] of Object.entries(OUTPUT))
  test(`the commands of ${chapter} run as printed`, { tag: "@long" }, async ({ page }) => {
    await page.goto(`/book/en/${chapter}.html`);
    const commands = await page.locator("step-command:has(.language-sh)").all();
    for (const command of commands) {
      await run(command, /./);
      await expect(button(command, "Run")).toBeVisible();
    }
    const logs = page.locator("step-command").getByRole("log");
    await expect.poll(async () => (await logs.allInnerTexts()).join("\n")).toMatch(output);
    await expect(page.locator("step-command").getByRole("alert")).toHaveCount(0);
  });
