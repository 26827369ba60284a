// "Run for real" through `steplog lab`, which starts the native binary.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";

import { root } from "../../www/scripts/root.mjs";
import { steplog as nativeBinary } from "../support/binary.mjs";
import { isWindows } from "../support/platform.mjs";
import { expect, printedUrl, test as base } from "./fixtures.ts";
import { bin, newDirectory, project, start } from "./project.ts";

const HELLO = readFileSync(join(root, "book/experiments/hello/experiment.toml"), "utf8");
const program = (text: string): string => `[[client]]\nname = "P"\nkind = "producer"\nprogram = "${text}"\n`;

/** As under npx, the package's own command comes first. */
const pathWith = (...directories: string[]): string =>
  [join(project, "node_modules/.bin"), ...directories].join(delimiter);

interface Lab {
  url: URL;
  /** The folder for its temporary files. */
  temporary: string;
  run(file: string, options?: { headers?: Record<string, string>; query?: string }): Promise<Response>;
  stop(): Promise<{ status: number | null }>;
}

const test = base.extend<{ labOn: (path: string) => Promise<Lab> }>({
  labOn: async ({ servers }, use) => {
    await use(async (path) => {
      const temporary = newDirectory();
      const environment = `Object.assign(process.env, ${JSON.stringify({ PATH: path, TMPDIR: temporary })})`;
      const preload = `--import=data:text/javascript,${encodeURIComponent(environment)}`;
      const server = await servers.start(project, preload, bin, "lab", "--port=0");
      const url = new URL(printedUrl(server));
      const own = { Origin: url.origin, Authorization: `Bearer ${url.searchParams.get("token")}` };
      return {
        url,
        temporary,
        run: (body, { headers, query = "" } = {}) =>
          fetch(new URL(`api/run${query}`, url), { method: "POST", body, headers: { ...own, ...headers } }),
        stop: () => server.stop(),
      };
    });
  },
});
test.skip(isWindows, "Real processes need Unix signals.");

const WITH_BINARY = pathWith(dirname(nativeBinary));

test("with the binary on PATH, the playground shows the simulator beside real processes", async ({ labOn, page }) => {
  const lab = await labOn(WITH_BINARY);
  expect(await (await lab.run(HELLO)).json()).toMatchObject({
    simulated: { report: { place: "run", ok: true } },
    real: { report: { place: "real", ok: true } },
  });
  expect(readdirSync(lab.temporary)).toEqual([]);

  await page.goto(lab.url.href);
  await expect.poll(() => page.evaluate(() => localStorage.getItem("steplog:lab-token"))).toBeTruthy();
});

test("check --real finds the binary on PATH too, but not one of another version", async () => {
  const directory = newDirectory();
  writeFileSync(join(directory, "a.md"), "```sh\nkafka-topics.sh --bootstrap-server localhost:9092 --list\n```\n");
  const check = (path: string) =>
    start(directory, "env", `PATH=${path}`, process.execPath, bin, "check", "a.md", "--real");
  expect((await check(WITH_BINARY).ended).status).toBe(0);

  // Node.js is a binary that prints another version.
  mkdirSync(join(directory, "other"));
  execFileSync("ln", ["-s", process.execPath, join(directory, "other/steplog")]);
  const { status, stderr } = await check(pathWith(join(directory, "other"))).ended;
  expect({ status, stderr }).toEqual({ status: 3, stderr: expect.stringContaining("cargo install") });
});

test("without the binary, the page gets no token", async ({ labOn }) => {
  expect((await labOn(pathWith())).url.searchParams.has("token")).toBe(false);
});

test("a run needs the site's Origin and the token", async ({ labOn }) => {
  const lab = await labOn(WITH_BINARY);
  expect((await lab.run(HELLO, { headers: { Origin: "http://127.0.0.1:1" } })).status).toBe(403);
  expect((await lab.run(HELLO, { headers: { Authorization: "Bearer 0" } })).status).toBe(401);
});

test("a run takes no path, no address, and no file or cluster beyond its limits", async ({ labOn }) => {
  const lab = await labOn(WITH_BINARY);
  const nodes = Array.from({ length: 13 }, (_, index) => `{ id = ${index + 1} }`);
  for (const [cluster, query, expected] of [
    ['config = { "log.dirs" = "logs" }', "", 'cannot set "log.dirs"'],
    ['config = { "metadata.log.dir" = "logs" }', "?lang=zh", '不能设置 "metadata.log.dir"'],
    ['config = { "advertised.listeners" = "PLAINTEXT://127.0.0.1:1" }', "", 'cannot set "advertised.listeners"'],
    [`node = [${nodes.join()}]`, "", "at most 12 nodes"],
  ] as const) {
    const response = await lab.run(`cluster.${cluster}\n${program("close")}`, { query });
    expect([response.status, await response.text()]).toEqual([400, expect.stringContaining(expected)]);
  }
  expect((await lab.run("#".repeat(2 ** 20 + 1))).status).toBe(413);
});

test("one run is in progress at a time, and Ctrl-C ends it with its nodes and files", async ({ labOn }) => {
  const lab = await labOn(WITH_BINARY);
  const slow = lab.run(program("wait 300 s")).catch(() => undefined);
  const hasNodes = () => execFileSync("ps", ["-A", "-ww", "-o", "args"], { encoding: "utf8" }).includes(lab.temporary);
  await expect.poll(hasNodes).toBe(true);
  expect((await lab.run(HELLO)).status).toBe(409);

  expect((await lab.stop()).status).toBe(0);
  await slow;
  expect(readdirSync(lab.temporary)).toEqual([]);
  expect(hasNodes()).toBe(false);
});
