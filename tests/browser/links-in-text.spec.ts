// <step-link> and <step-fact>: the text around a lab acts on it, and quotes it.
import { readdirSync, readFileSync } from "node:fs";

import { expect, test } from "./lab.js";

const LESSON = '<step-lab id="failover" experiment="acks-and-failover"></step-lab>';
const FAR = "<br>".repeat(150);
const OWN = `topic = [{ name = "t" }]
client = [{ name = "P", kind = "producer", program = "repeat 3:\\n  await send(t, x{i})" }]
fact = [{ name = "sent", is = "count(ok)", expected = { min = 1, max = 9 } }]`;

test("a link sets its state each time, whatever the reader has done since", async ({ lab, host, page }) => {
  await host.open(`<step-link knobs="acks=all" step="3" view="sequence">go</step-link>${LESSON}`);
  const expectState = async () => {
    await page.getByRole("link", { name: "go", exact: true }).click();
    await lab.expectStatus({ step: 3, knobs: { acks: "all" } });
    await expect(lab.element.locator("step-sequence")).toContainText("Produce");
  };
  await expectState();
  await lab.tab("Cluster").click();
  await lab.knob("0").click();
  await lab.set("Shop", "linger.ms=50");
  await expect(lab.comparison).toContainText("linger.ms=50");
  await expectState();
  expect((await lab.status()).link).not.toContain("linger.ms");
  await lab.button("Playground").click();
  await lab.tab("Console").click();
  await expect(lab.element.locator("step-console")).toBeVisible();
  await expectState();
});

test("a link that changes two knobs is compared with the run that was shown", async ({ lab, host, page }) => {
  await host.open(`<step-link knobs="consumers=3, retention=long" step="last">go</step-link>
    <step-lab experiment="consumer-lag" knobs="retention=short"></step-lab>`);
  await page.getByRole("link", { name: "go", exact: true }).click();
  await expect(lab.comparison).toContainText(/Consumers: 1.*→ Consumers: 3.*processed \d+ → 12/s);
  await lab.knob("2").click();
  await expect(lab.comparison).toContainText("Consumers: 3 → Consumers: 2");
});

test("a link loads a distant lab and brings it into view, without the engine", async ({ lab, host, page }) => {
  await page.route(/\.wasm$/, (route) => route.fulfill({ body: "" }));
  await host.open(`<step-link for="failover" knobs="acks=all" step="last">go</step-link>${FAR}${LESSON}`);
  await page.getByRole("link", { name: "go", exact: true }).click();
  await expect(lab.comparison).toContainText("lost 3 → 0");
  await expect(lab.element).toBeInViewport({ ratio: 0.99 });
});

test("without `for` a link takes the nearest lab, and knobs that it leaves out start over", async ({ host, page }) => {
  const near = '<step-lab experiment="min-insync-replicas" knobs="acks=1"></step-lab>';
  await host.open(`${LESSON}${FAR}${near}<step-link knobs="min.insync.replicas=3">go</step-link>`);
  const lab = page.locator("step-lab").last();
  await lab.scrollIntoViewIfNeeded();
  await lab.getByRole("radio", { name: "all" }).click();
  await page.getByRole("link", { name: "go", exact: true }).click();
  await expect(lab.getByRole("radio", { checked: true })).toHaveText(["3", "1"]);
});

test("a link highlights a broker, a record and a marker until the next move", async ({ lab, host, page }) => {
  await host.open(`<step-link step="3" highlight="broker 2, a, high watermark">go</step-link>${LESSON}`);
  await page.getByRole("link", { name: "go", exact: true }).click();
  const highlighted = (selector: string) => lab.element.locator(`${selector}.highlighted`);
  await expect(highlighted(".card").locator("h3")).toHaveText("Broker 2");
  await expect(highlighted(".cell")).toHaveText(["a", "a", "a"]);
  await expect(highlighted(".boundary")).toHaveCount(3);
  await lab.button("Back").click();
  await expect(highlighted("")).toHaveCount(0);
});

test("a link with a mistake says what to write instead", async ({ host, page }) => {
  const mistakes = {
    'for="failovr"': "It has: failover.",
    'knobs="ack=all"': "It has: acks.",
    'knobs="acks=2"': "Use one of: 0, 1, all.",
    'step="9"': "The lab has 5.",
    'view="chart"': "Use one of: cluster, sequence, files, code.",
    'highlight="broker 7"': "no “broker 7”",
  };
  const links = Object.keys(mistakes).map((attribute) => `<step-link ${attribute}>go</step-link>`);
  await host.open(links.join("") + LESSON);
  for (const [attribute, message] of Object.entries(mistakes)) {
    const link = page.locator(`step-link[${attribute}]`);
    await link.getByRole("link").click();
    await expect(link.getByRole("alert")).toContainText(message);
  }
});

test("setting an attribute to the same value again undoes what the reader has changed", async ({ lab }) => {
  await lab.open("acks-and-failover", 'knobs="acks=all" step="2"');
  await lab.press("End");
  await lab.element.evaluate((lab) => lab.setAttribute("step", "2"));
  await lab.expectStatus({ step: 2 });
  await lab.knob("0").click();
  await lab.expectStatus({ knobs: { acks: "0" } });
  await lab.element.evaluate((lab) => lab.setAttribute("knobs", "acks=all"));
  await lab.expectStatus({ step: 2, knobs: { acks: "all" } });
});

test("a fact can be of an author's file, or of an inline lab", async ({ host, page }) => {
  host.files.set("/blog/mine.toml", OWN);
  await host.open(`<step-fact src="mine.toml" name="sent"></step-fact> <step-fact for="inline" name="sent"></step-fact>
    <step-fact name="sent"></step-fact>
    <step-lab id="inline"><script type="application/toml">${OWN.replace("repeat 3", "repeat 4")}</script></step-lab>`);
  await expect(page.locator("step-fact span")).toHaveText(["3", "4", "4"]);
});

test("a run that stopped early gives no figure", async ({ host, page }) => {
  host.files.set("/blog/mine.toml", OWN.replace("x{i})", "x{i})\\nawait send(t, x of 2000000 bytes)"));
  await host.open('<step-fact src="mine.toml" name="sent"></step-fact>');
  await expect(page.locator("step-fact span")).toHaveText("(not available)");
  await expect(page.locator("step-fact span")).toHaveAttribute("title", /^P: .*RecordTooLargeException/);
});

const linksOf = (language: string, chapter: string) =>
  readFileSync(`book/${language}/src/${chapter}`, "utf8").match(/<step-link for="[\w-]+" .*?>/g) ?? [];

const chaptersWithLinks = readdirSync("book/en/src").filter((chapter) => linksOf("en", chapter).length > 0);

test("both languages of the book have the same links", () => {
  for (const chapter of chaptersWithLinks)
    expect(linksOf("zh", chapter).toSorted(), chapter).toEqual(linksOf("en", chapter).toSorted());
});

for (const chapter of chaptersWithLinks)
  test(`every link of ${chapter} can be followed`, { tag: chapter === "acks.md" ? [] : "@long" }, async ({ page }) => {
    await page.goto(`/book/en/${chapter.replace(".md", ".html")}`);
    for (const link of await page.locator("step-link").all()) {
      const lab = page.locator(`step-lab[experiment="${await link.getAttribute("for")}"]`);
      const step = await link.getAttribute("step");
      await link.getByRole("link").dispatchEvent("click");
      const steps = lab.locator(".stepper button");
      if (step)
        await expect(step === "last" ? steps.last() : steps.nth(Number(step) - 1)).toHaveAttribute(
          "aria-current",
          "step",
        );
      await expect(lab.locator("section.lab")).toBeInViewport();
    }
    await expect(page.locator('step-link [role="alert"]')).toHaveCount(0);
  });
