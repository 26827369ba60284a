// <step-lab> in somebody else's page, as docs/embed/embedding.md describes it. Every host page here has a strict CSP.
import { LESSON } from "../support/doc-examples.js";
import { CSP, SITE, button, changeSetting, expect, test, nextButton } from "./host.js";

test("every view works under the CSP, a sub-path and a versioned URL, and loads on demand", async ({ page, host }) => {
  const requests: string[] = [];
  page.on("request", (request) => requests.push(request.url()));
  await host.open('<step-lab experiment="acks-0"></step-lab>', { script: `${SITE}step-lab.js?v=2` });
  await expect(page.locator(".lab")).toHaveCSS("display", "flex");
  expect(requests.filter((url) => /\.(js|wasm)\b/.test(url)).map((url) => /\/(\w+)[^/]*$/.exec(url)?.[1])).toEqual([
    "step",
    "rolldown",
    "core",
    "lesson",
  ]);
  await page.getByRole("tab", { name: "Sequence" }).click();
  await expect(page.locator("step-sequence svg").first()).toBeVisible();
  await page.getByRole("tab", { name: "Code" }).click();
  await expect(page.locator("step-code")).toContainText("send(");
  await button(page, "How this is checked").click();
  await expect(page.locator("step-checks")).toContainText("bash start-kafka.sh");
});

test("the script works from another origin", async ({ page, host, baseURL }) => {
  host.policy = CSP.replaceAll("'self'", `'self' ${baseURL}`);
  await host.open('<step-lab experiment="acks-0" view="code"></step-lab>', { script: `${baseURL}/step-lab.js` });
  await expect(page.locator("step-code")).toContainText("send(");
});

test("a wrong attribute is named, with its fix", async ({ page, host, events }) => {
  const cases = [
    ["", 'exactly one of: experiment="NAME"'],
    ['experiment="helo"', "There is no experiment called “helo”"],
    ['experiment="hello" seed="abc"', 'seed="abc" is not valid. Use a whole number'],
    ['experiment="hello" step="0"', 'step="0" is not valid'],
    ['experiment="hello" view="table"', "Use one of: cluster"],
    ['experiment="hello" knobs="acks"', "Use NAME=VALUE pairs"],
    ['experiment="hello" knobs="colour=red"', "colour"],
  ];
  await page.setViewportSize({ width: 800, height: 5000 });
  await host.open(cases.map(([attributes]) => `<step-lab ${attributes}></step-lab>`).join(""));
  await expect(page.getByRole("alert")).toContainText(cases.map(([, message]) => message ?? ""));
  await expect.poll(() => events.map(({ type }) => type)).toEqual(cases.map(() => "step-error"));
});

test("a change leaves the host's route alone, and a truncated link says so", async ({ page, host }) => {
  await host.open('<step-lab experiment="acks-0"></step-lab>', { suffix: "#/route" });
  await changeSetting(page, "linger.ms", "5");
  await button(page, "Share").click();
  const link = await page.getByRole("textbox", { name: "Share" }).inputValue();
  expect(page.url()).toBe(`${host.origin}/blog/post.html#/route`);
  expect(new URL(link).hash).toBe("#/route");

  await page.goto(link);
  await expect(page.locator(".narration")).toContainText("This run has your changes.");
  await expect(page.locator(".notice")).toHaveCount(0);
  await page.goto(link.slice(0, link.indexOf("linger")));
  await expect(page.locator(".notice")).toContainText("This link is incomplete");
});

test("attributes choose the file, knobs, step, view, language and theme", async ({ page, host }) => {
  host.files.set("/blog/mine.toml", LESSON);
  await host.open('<step-lab src="mine.toml" knobs="acks=all" step="last" lang="zh-CN" theme="dark"></step-lab>');
  const lab = page.locator("step-lab");
  await expect(lab.locator(".narration")).toContainText("所以还没有确认");
  await expect(lab.locator(".lab")).toHaveCSS("background-color", "rgb(23, 27, 34)");

  await lab.evaluate((lab) => Object.assign(lab, { lang: "en" }));
  await expect(lab.locator(".narration")).toContainText("nothing is acknowledged yet");
  await lab.evaluate((lab) => Object.assign(lab, { step: "2", view: "code", theme: "light" }));
  await expect(lab.locator(".narration")).toContainText("Broker 2 pauses");
  await expect(lab.getByRole("tab", { selected: true })).toHaveText("Code");
  await expect(lab.locator(".lab")).toHaveCSS("background-color", "rgb(255, 255, 255)");

  await lab.evaluate((lab) => (lab.style.cssText = "--step-bg: rgb(250, 240, 230); --step-height: 600px"));
  await expect(lab.locator(".lab")).toHaveCSS("background-color", "rgb(250, 240, 230)");
  await expect(lab).toHaveCSS("height", "600px");
});

test("events report the position, the answer and the knobs", async ({ page, host, events }) => {
  host.files.set("/blog/mine.toml", LESSON);
  await host.open('<step-lab src="mine.toml"></step-lab>');
  await nextButton(page).click();
  await page.locator(".choices button").last().click();
  await page.getByRole("radio", { name: "all" }).click();
  await expect
    .poll(() => events)
    .toMatchObject([
      { type: "step-ready", detail: { experiment: "mine", step: 1, stepCount: 3, us: 0, knobs: { acks: "1" } } },
      { type: "step-change", detail: { step: 2, us: 50_000, atEnd: false, changed: false } },
      { type: "step-answer", detail: { choice: 1 } },
      { type: "step-change", detail: { step: 2, changed: true, knobs: { acks: "all" } } },
    ]);

  await page.goto("about:blank");
  await page.goto(`${host.origin}/blog/post.html#${String(events[3]?.detail["link"])}`);
  await expect(page.getByRole("radio", { checked: true })).toHaveText("all");
  await expect(page.locator(".narration")).toContainText("Broker 2 pauses");
});

test("a wrong or missing file is reported with its position or URL", async ({ page, host, errors }) => {
  host.files.set("/blog/typo.toml", LESSON.replace("lasts =", "last ="));
  const line = LESSON.split("\n").findIndex((text) => text.startsWith("lasts =")) + 1;
  await host.open('<step-lab src="typo.toml"></step-lab><step-lab src="absent.toml"></step-lab>');
  await expect(page.getByRole("alert")).toContainText([`typo.toml:${line}:1`, "/blog/absent.toml: 404"]);
  expect(errors.splice(0)).toEqual([expect.stringContaining("404")]);
});

test("text from a hostile file stays text", async ({ page, host }) => {
  const markup = "<img src=/attack onerror=alert(1)>";
  const hostile = ["acks and slow followers", "Broker 1 leads", "acknowledged"].reduce(
    (file, text) => file.replace(`"${text}`, `"${markup}`),
    LESSON,
  );
  host.files.set("/blog/hostile.toml", hostile).set("/blog/broken.toml", `"${markup}" = 1\n${LESSON}`);
  await host.open('<step-lab src="hostile.toml"></step-lab><step-lab src="broken.toml"></step-lab>');
  for (const part of ["h2", ".narration", ".counters", ".failure"])
    await expect(page.locator(part)).toContainText(markup);
  await expect(page.locator("img")).toHaveCount(0);
});

test("labs and facts load only near the viewport, and facts share one run", async ({ page, host }) => {
  const fetched: string[] = [];
  page.on("request", (request) => fetched.push(...(/[\w-]+\.(bin|wasm)$/.exec(request.url())?.slice(0, 1) ?? [])));
  host.files.set("/blog/post.css", "hr { height: 2000px }");
  const facts = ["sent", "answered", "typo"].map(
    (name) => `<step-fact experiment="acks-0" name="${name}"></step-fact>`,
  );
  await host.open(`<link rel="stylesheet" href="post.css"><hr>${facts.join(" ")}<hr><step-lab experiment="hello">`);
  await expect(page.locator("step-lab .waiting")).toBeAttached();
  await page.evaluate(() => new Promise((resolve) => requestIdleCallback(resolve)));
  expect(fetched).toEqual([]);
  await page.locator("step-fact").first().scrollIntoViewIfNeeded();
  await expect(page.locator("step-fact span")).toHaveText(["400", "400", "(not available)"]);
  await expect(page.locator("step-fact span").last()).toHaveAttribute("title", /no fact called “typo”. It has: sent/);
  expect(fetched.filter((file) => file.endsWith(".bin"))).toEqual(["acks-0.bin"]);
});

test("embed.html shows only the lab and posts its events to the parent", async ({ page, host }) => {
  host.files.set("/mine.toml", LESSON).set("/private.toml", `secret = 1\n${LESSON}`);
  const messages: unknown[] = [];
  await page.exposeFunction("record", (message: unknown) => messages.push(message));
  await page.addInitScript('addEventListener("message", ({ data }) => record(data))');
  const frame = (query: string): string => `<iframe src="${SITE}embed.html?${query}" width=720 height=660></iframe>`;

  await host.open(frame("src=/mine.toml&knobs=acks%3Dall&step=2&view=code&lang=zh&theme=dark"));
  const lab = page.frameLocator("iframe").locator("body > step-lab:only-child");
  await expect(lab.getByRole("tab", { selected: true })).toHaveText("代码");
  await expect(lab).toHaveCSS("height", "660px");
  await expect(lab).toHaveCSS("color-scheme", "dark");
  await nextButton(lab).click();
  await expect
    .poll(() => messages)
    .toMatchObject([
      { source: "steplog", type: "step-ready", detail: { step: 2, knobs: { acks: "all" } } },
      { source: "steplog", type: "step-change", detail: { step: 3 } },
    ]);

  await host.open(frame("src=/private.toml"));
  await expect(lab.getByRole("alert")).toContainText("secret");
  await expect.poll(() => messages[2]).toMatchObject({ type: "step-error" });
  expect(JSON.stringify(messages)).not.toContain("secret");
});

test("embed.html posts the reader's work only to a parent of its own origin", async ({ page, host, baseURL }) => {
  const messages: { type: string; detail: object }[] = [];
  await page.exposeFunction("record", (message: (typeof messages)[number]) => messages.push(message));
  await page.addInitScript('addEventListener("message", ({ data }) => record(data))');
  host.policy = `${CSP}; frame-src 'self' ${baseURL}`;

  const postedBy = async (site: string): Promise<string> => {
    messages.length = 0;
    const query = "experiment=playground&mode=playground";
    await host.open(`<iframe src="${site}embed.html?${query}" width=1000 height=800></iframe>`);
    const field = page.frameLocator("iframe").getByPlaceholder("key: value");
    await field.fill("bob: plums");
    await field.press("Enter");
    await expect.poll(() => messages.at(-1)).toMatchObject({ type: "step-change", detail: { changed: true } });
    return JSON.stringify(messages);
  };
  expect(await postedBy(SITE)).toContain("plums");
  expect(await postedBy(`${baseURL}/`)).not.toContain("plums");
});
