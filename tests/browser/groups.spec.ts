// Group and transaction experiments in the page, in both languages, at the width of a chapter's column.
import { Reader, expect, test } from "./reader.js";

test.use({ viewport: { width: 720, height: 900 } });

/** The captions of a whole run, stepped by moments. */
async function captions(reader: Reader): Promise<string> {
  await reader.lab.getByRole("slider").press("Home");
  const diagram = reader.lab.locator("step-diagram").getByRole("listbox");
  await diagram.press("m");
  const seen: string[] = [];
  do {
    await diagram.press("ArrowRight");
    seen.push(await reader.lab.locator(".caption").innerText());
  } while (seen.at(-1) !== seen.at(-2));
  return seen.join("\n");
}

for (const [language, story, offsets] of [
  [
    "en",
    /joins the group.*offset 5 committed.*processed orders-0 @0–2.*killed.*session timeout/s,
    "shipping: committed 5, lag 0",
  ],
  ["zh", /加入消费组.*提交位移 5.*已处理 orders-0 @0–2.*会话超时/s, "shipping：已提交位移 5，lag 0"],
] as const) {
  test(`at-most-once shows the commit, the processing and the crash in order (${language})`, async ({ page }) => {
    const reader = await Reader.opens(page, `/?experiment=at-most-once&lang=${language}`, "at-most-once");
    expect(await captions(reader)).toMatch(story);
    await expect(reader.lab.locator("step-log .pins")).toContainText(offsets);
    await expect(reader.lab).not.toContainText("Heartbeat");
  });
}

test("the log shows markers, the aborted record and the last stable offset", async ({ page }) => {
  const reader = await Reader.opens(page, "/?experiment=transaction-visibility", "transaction-visibility");
  await reader.runsToTheEnd();
  await expect(reader.lab.locator("step-log .marker")).toHaveText(["COMMIT", "ABORT"]);
  await expect(reader.cells("aborted")).toHaveAccessibleName("Record 2, offset 3: aborted");
  await expect(reader.lab.locator("step-log .pins")).toContainText("LSO 5");
});
