// What an author sees of a file of their own: errors, warnings, a challenge and a console.
import { expect, test } from "./lab.js";

const SCENARIO = '[[topic]]\nname = "t"\n[[client]]\nname = "P"\nkind = "producer"\n';

test("all errors are in the page's language", async ({ lab, host }) => {
  host.files.set("/blog/mine.toml", `${SCENARIO}program = "sned(t, v)"\nconfg = {}`);
  await host.open('<step-lab src="mine.toml" lang="zh"></step-lab>');
  await expect(lab.element.getByRole("alert")).toContainText(
    "mine.toml:6:12: 没有 `sned` 这种语句（是不是 `send`？）\nmine.toml:7:1: [[client]] 没有 `confg` 这个键",
  );
});

test("a goal that cannot be reached is a warning", async ({ lab, host }) => {
  host.files.set("/blog/mine.toml", `${SCENARIO}[challenge]\ntask = "t"\ngoal = 'status(1) == "down"'`);
  await host.open('<step-lab src="mine.toml" mode="playground" lang="zh"></step-lab>');
  await expect(lab.element.getByRole("alert")).toContainText("警告：mine.toml:8:8: 这个条件永远不会成立");
});

test("a challenge without a solution can be played with the file's commands, and then gives its solution", async ({
  lab,
  host,
}) => {
  const command =
    "kafka-configs.sh --bootstrap-server localhost:9092 --describe --topic t --command-config admin.properties";
  const challenge = '[challenge]\ntask = "Stop the broker"\ngoal = \'status(1) == "paused"\'\n';
  const console = `[console]\ncommands = ["${command}", "docker pause kafka1"]\nfiles.admin.properties = "client.id=me"`;
  host.files.set("/blog/mine.toml", SCENARIO + challenge + console);
  await host.open('<step-lab src="mine.toml" mode="playground"></step-lab>');
  await lab.tab("Console").click();
  await expect(lab.button(command)).toBeVisible();
  await expect(lab.element.locator(".challenge button")).toHaveCount(0);
  await lab.button("docker pause kafka1").click();
  await lab.element.getByText("To offer these actions as the solution").click();
  await expect(lab.element.locator(".own-solution code")).toHaveText(
    /^solution = \["do\.\d+_\d+\.console.*pause.*"\]$/,
  );
});
