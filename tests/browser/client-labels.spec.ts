// A client's label stands for its name, in the page's language.
import { PHONE, expect, test } from "./lab.js";
import { layoutFaults } from "./layout.js";

const file = (label: string): string => `
  topic = [{ name = "t", partitions = 2 }]
  counter = [{ label = "members", is = "members(g)" }]
  step = [{ when = "start", text = "1" }, { when = "count(ok) == 1", text = "2" }, { when = "end", text = "{members(g)}" }]
  [[client]]
  name = "P"
  kind = "producer"
  program = "await send(t, x)"
  [[client]]
  name = "c1"
  label = { en = "Billing", zh = "${label}" }
  kind = "consumer"
  config = { "group.id" = "g", "auto.offset.reset" = "earliest" }
  program = '''
subscribe(t)
poll until 1 records
print "c1 is done"'''`;

for (const label of ["<i>$& (*1", "华东地区订单计费与发票开具服务的第一个实例"])
  test(`every view shows the label ${label} as written, on a phone`, async ({ lab, host, page }) => {
    await page.setViewportSize(PHONE);
    host.files.set("/blog/mine.toml", file(label));
    await host.open('<step-lab src="mine.toml" lang="zh" step="last"></step-lab>');
    await lab.ready();
    await expect(lab.counter("members")).toHaveText(label);
    await expect(lab.narration).toHaveText(label);
    for (const [view, part, text] of [
      ["cluster", ".consumers .client h3", label],
      ["sequence", ".headings", label],
      ["sequence", ".scroller", label],
      ["code", "select.client", `${label} (c1)`],
      ["output", ".output p", `${label} (c1)`],
    ] as const) {
      await lab.element.evaluate((lab, view) => lab.setAttribute("view", view), view);
      await expect(lab.element.locator(part).first()).toContainText(text);
      if (view === "sequence") await expect(lab.element.locator(part)).not.toContainText("c1");
      expect(await lab.element.evaluate(layoutFaults, { heightMax: 760, fits: false, marksVisible: false })).toEqual(
        [],
      );
    }
  });

test("the playground shows labels, keeps names in its link, and suggests a Chinese name", async ({ lab }) => {
  await lab.open("playground", 'mode="playground" lang="zh"');
  await lab.element.locator(".card.client", { hasText: "计费 1" }).locator(".more").click();
  await expect(lab.popover.getByRole("heading")).toHaveText("计费 1 (c1)");
  await lab.popover.getByRole("button", { name: /^崩溃/ }).click();
  await expect(lab.element.locator(".card.client.down .pill")).toHaveText("崩溃");
  await expect.poll(async () => decodeURIComponent((await lab.status()).link)).toContain("/c1/");
  await lab.button("+ 消费者").click();
  await lab.popover.locator("button.primary").click();
  await expect(lab.element.locator(".card.client", { hasText: "消费者1" })).toContainText("orders-");
  await lab.tab("历史").click();
  await expect(lab.element.locator(".journal")).toContainText("计费 1：崩溃");
});
