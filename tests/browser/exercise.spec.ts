// An exercise in the page. tests/exercises checks the verdicts of all of them.
import type { Locator } from "@playwright/test";

import { replaceText } from "./host.js";
import { PHONE, axeViolations, expect, test, type Lab } from "./lab.js";

const editor = ({ element }: Lab): Locator => element.locator(".cm-content");
const verdict = ({ element }: Lab): Locator => element.locator(".verdict");
const CURE = "while (running) { for (var r : consumer.poll(Duration.ofSeconds(1))) handle(r); consumer.commitSync(); }";
const REPLAY = "Replay the link exactly";

async function open(lab: Lab, link = ""): Promise<void> {
  await lab.open("lose-no-order", "", link);
  await expect(editor(lab)).toBeVisible();
}

test("a check names the crash, and one click opens its run at that line", async ({ lab, page }) => {
  await open(lab);
  await lab.button("Check").click();
  await expect(verdict(lab)).toContainText(
    /order-\d was never billed\.\s+The process crashed after line 3 committed it, before line 5 handled it\./,
  );
  expect(await axeViolations(page, "step-lab")).toEqual([]);
  await lab.button("Show this run at line 5").click();
  // The complete file leaves the run as it is.
  await lab.button("Complete file").click();
  await expect(lab.element.locator(".complete")).toContainText("void main");
  await lab.button("Complete file").click();
  await expect(lab.element.locator(".listing [aria-current]")).toContainText("handle(record)");
  const main = lab.element.locator("step-java-panel .primary");
  await main.click();
  await expect(lab.element.locator("step-java-panel .screen")).toContainText("Killed. It will be restarted.");
  await main.click();
  await expect(lab.element.locator(".listing [aria-current]")).toContainText("while (running)");
  await lab.button("+10 s").click();
  await expect(lab.element.locator(".counters")).toContainText("never processed");
  await expect(verdict(lab)).toContainText("was never billed");

  const { link } = await lab.status();
  await lab.button("Edit").click();
  await lab.button("Run").click();
  await expect(verdict(lab)).toHaveText(/^\s*The last check failed in a different run\.\s+Show the failing run\s*$/);
  await page.evaluate(() => localStorage.clear());
  expect(new URLSearchParams(link).get("failure")).toBe("crash");
  await open(lab, link);
  await expect(verdict(lab)).toContainText("was never billed");
  await expect(lab.button(REPLAY)).toHaveCount(0);
  await lab.button("+10 s").click();
  await expect(lab.element.locator(".counters")).toContainText("never processed");
});

test("a verdict scrolls the editor to the line that it names", async ({ lab, page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await open(lab);
  const padding = "// …\n".repeat(20);
  const loop = "while (running) {\nvar all = consumer.poll(Duration.ofSeconds(1));\nconsumer.commitSync();\n";
  await replaceText(editor(lab), `${padding}${loop}for (var r : all) handle(r);\n}\n${padding}`);
  await lab.button("Check").click();
  await expect(lab.button("Show this run at line 24")).toBeVisible();
  await expect(editor(lab).locator(".cm-line", { hasText: "handle(r)" })).toBeInViewport({ ratio: 0.9 });
});

/** Its crash comes before the first poll has returned, and does no harm. */
function linkWithCrash(program: string, more = ""): string {
  const actions = [
    `java.Billing.=${program}`,
    "do.300500_0.client/Billing/crash",
    "do.800500_0.client/Billing/restart",
  ];
  const acts = new URLSearchParams(actions.map((action) => ["act", action]));
  return `lab=lose-no-order&v=3&seed=1&at=12000000&mode=playground${more}&${acts}&end=1`;
}

test("a link whose crash has moved shows the failure, and can be replayed exactly", async ({ lab, page }) => {
  const wrong =
    "while (running) { var all = consumer.poll(Duration.ZERO); consumer.commitSync(); for (var r : all) handle(r); }";
  const counters = lab.element.locator(".counters");
  await open(lab, linkWithCrash(wrong));
  await expect(verdict(lab)).toContainText(/was never billed\.\s+The process crashed/);
  await expect(counters).toContainText("never processed");
  await page.reload();
  await lab.button(REPLAY).click();
  await expect(verdict(lab)).toContainText("failed in a different run");
  await expect(counters).not.toContainText("never processed");
  await expect.poll(async () => (await lab.status()).link).toMatch(/failure=none.*do\.300500_/);

  await open(lab, linkWithCrash(wrong, "&failure=throw"));
  await expect(verdict(lab)).toContainText("An injected exception");
  await open(lab, linkWithCrash(wrong, "&failure=none"));
  await expect(verdict(lab)).toHaveCount(0);
});

test("a link with a crash that its program survives keeps its run, and solves nothing", async ({ lab, page }) => {
  await page.addInitScript(`addEventListener("step-verdict", () => (window.hasVerdict = true))`);
  await open(lab, linkWithCrash(CURE));
  await expect(verdict(lab)).toContainText("passed, but did not include this run");
  expect((await lab.status()).link).toContain("do.300500_");
  expect(await page.evaluate("window.hasVerdict")).toBeUndefined();
});

test("the reader's code survives a reload, passes, and is in its link", async ({ lab, page }) => {
  await page.setViewportSize(PHONE);
  await open(lab);
  await replaceText(editor(lab), "consumer.pol();");
  await lab.button("Check").click();
  await expect(lab.element.getByRole("list", { name: "Errors" })).toContainText("pol");
  await expect(verdict(lab)).toHaveCount(0);

  await replaceText(editor(lab), CURE);
  await page.reload();
  await expect(editor(lab)).toHaveText(CURE);
  await lab.button("Check").click();
  await expect(verdict(lab)).toContainText(/Solved\. Passed \d+ runs: 3 without faults, \d+ with a crash.*no proof/);
  await expect(lab.element.locator(".faults")).toContainText("✓ crash");
  await expect(lab.element.locator(".stdout").first()).toHaveText("orders-0@0 order-2");
  await expect(lab.element.getByRole("link", { name: "Next exercise" })).toHaveAttribute("href", /=bill-once$/);
  await replaceText(editor(lab), "int x = 1;");
  await expect(verdict(lab)).toContainText("before you edited it");
  await replaceText(editor(lab), CURE);
  await expect(verdict(lab)).toContainText("Solved");
  await page.reload();
  await expect(editor(lab)).toHaveText(CURE);
  await expect(verdict(lab)).toContainText("Solved");

  const { link } = await lab.status();
  await lab.button("Reset").click();
  await expect(editor(lab)).toContainText("var records");
  await page.reload();
  await lab.button("Restore my edits").click();
  await expect(editor(lab)).toHaveText(CURE);
  await open(lab, link);
  await expect(editor(lab)).toHaveText(CURE);
});

test("a check shows its progress and can be cancelled, and hints come one at a time", async ({ lab }) => {
  await open(lab);
  // A program that polls this often has a long check.
  await replaceText(editor(lab), CURE.replace("ofSeconds(1)", "ofMillis(2)"));
  await lab.button("Check").click();
  await expect(verdict(lab)).toContainText(/Run \d+ of up to \d+/);
  await lab.button("Cancel").click();
  await expect(verdict(lab)).toHaveCount(0);

  const hint = lab.element.locator(".challenge-hint");
  await lab.button("Hint").click();
  await expect(hint).toContainText("After a restart");
  await lab.button("Next hint").click();
  await expect(hint).toContainText("commitSync()");
  await lab.button("Solution").click();
  await lab.button("Put it in the editor").click();
  await expect(editor(lab)).toContainText(/handle\(record\);.*commitSync/s);
});

test("a lesson's Java is edited, and then meets the lesson's crash", async ({ lab }) => {
  await lab.open("worker-threads", 'view="code"');
  await expect(lab.element.locator("step-code .settings")).toContainText("enable.auto.commit=false");
  await lab.button("Edit").click();
  await expect(editor(lab)).toContainText("newFixedThreadPool");
  await replaceText(editor(lab), `consumer.subscribe(List.of("shipments"));\n${CURE}`);
  await lab.button("Run").click();
  await lab.button("+10 s").click();
  await expect(lab.element.locator(".stdout").last()).toHaveText("shipments-0@2 B1");
  await expect(lab.element.locator(".card.client", { hasText: "Shipping" })).toContainText("restarted");
  await lab.element.page().reload();
  await expect(editor(lab)).toContainText("shipments");

  await lab.button("Back to the lesson").click();
  await lab.button("Edit").click();
  await expect(editor(lab)).toContainText(CURE);
  await lab.button("Show the code of this run").click();
  await expect(editor(lab)).toContainText("newFixedThreadPool");
});

test("the settings dialog shows what a whole class has set, and replaces it", async ({ lab, host }) => {
  const java = `class App { public static void main(String[] args) throws Exception {
    Map<String, Object> own = Map.of("bootstrap.servers", "localhost:9092", "acks", "1");
    try (var p = new KafkaProducer<String, String>(own, new StringSerializer(), new StringSerializer())) {
      System.out.println("offset=" + p.send(new ProducerRecord<>("t", "v")).get().offset());
    } } }`;
  host.files.set(
    "/app.toml",
    `topic = [{ name = "t" }]\n[[client]]\nname = "app"\nkind = "producer"\njava = '''${java}'''`,
  );
  await host.open('<step-lab src="/app.toml" view="output"></step-lab>');
  await lab.element.locator(".knobs > button").click();
  await expect(lab.popover.getByRole("list", { name: "Current settings" })).toContainText("acks=1");
  await lab.set("app", "acks=0");
  await expect(lab.element.getByRole("tabpanel")).toContainText("offset=-1");
  await expect(lab.counter("reported as sent")).toHaveText("1");
  await expect(lab.counter("acknowledged")).toHaveCount(0);
});
