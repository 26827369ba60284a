// The page opens the links and saved work of earlier releases whole. tests/wasm checks their results.
import { RELEASES, knobsOf } from "../support/released-links.js";
import { expect, test, type Lab } from "./lab.js";

/** The fixture of 0.3.0 has only the counts of its failing run. */
const UNRECORDED_PROBLEMS: Record<string, string> = { "an exercise's failing run": "was never billed" };

/** Positions may move by microseconds between versions. A knob's action is also in `knobs`, and is not shared again. */
function actionsOf(link: URLSearchParams): string[] {
  const actions = link.getAll("act").filter((action) => !action.startsWith("knob."));
  return actions.map((action) => action.replace(/\.\d+_\d+\./, "."));
}

async function expectOpened(lab: Lab, text: string, problem?: string): Promise<void> {
  const link = new URLSearchParams(text);
  await lab.element.locator("section.lab").waitFor();
  if (problem) {
    await expect(lab.element.locator(".verdict.failed")).toContainText(problem);
    // Without the button, the check has found the link's own run.
    for (const replay of await lab.button("Replay the link exactly").all()) {
      await replay.click();
      await expect(lab.element.locator(".verdict.other")).toBeVisible();
    }
  }
  const status = await lab.status();
  expect(status).toMatchObject({ experiment: link.get("lab"), knobs: knobsOf(link) });
  const shared = new URLSearchParams(status.link);
  for (const key of ["seed", "step", "at", "view", "mode", "preset", "file"])
    expect(shared.get(key), key).toBe(link.get(key));
  expect(actionsOf(shared)).toEqual(actionsOf(link));
  await expect(lab.element.locator(".notice")).toHaveCount(0);
}

for (const { release, links, saved } of RELEASES) {
  test(`the page opens the links of release ${release} whole`, async ({ page, lab, host, events }) => {
    test.slow();
    // One page serves all, so that it compiles the wasm once.
    await host.open("");
    for (const { about, link, problem = UNRECORDED_PROBLEMS[about] } of links)
      await test.step(about, async () => {
        events.length = 0;
        await page.evaluate((link) => {
          const experiment = new URLSearchParams(link).get("lab") ?? "";
          history.replaceState(null, "", `#${link}`);
          document.body.replaceChildren(Object.assign(document.createElement("step-lab"), { experiment }));
        }, link);
        await expectOpened(lab, link, problem);
      });
  });

  test(`the page reopens the saved work of release ${release}`, async ({ page, lab }) => {
    test.slow();
    await page.goto("/embed.html?experiment=hello");
    await page.evaluate((items) => void Object.assign(localStorage, items), saved.localStorage);
    for (const { about, url, link, draft, java } of saved.pages)
      await test.step(about, async () => {
        await page.goto("about:blank");
        await page.goto(url);
        await expectOpened(lab, link);
        if (java) {
          // An exercise has no tabs.
          for (const tab of await page.getByRole("tab", { name: "Java" }).all()) await tab.click();
          await expect(lab.element.locator(".cm-content")).toHaveText(java);
        }
        if (!draft) return;
        await lab.button("Edit as file").click();
        await expect(lab.element.getByRole("textbox", { name: "experiment.toml" })).toHaveText(draft);
      });
    if (!saved.finished) return;
    await page.goto("/");
    await expect(page.locator(":is(.topic, .tasks) a:has(.finished)")).toHaveCount(saved.finished);
  });
}
