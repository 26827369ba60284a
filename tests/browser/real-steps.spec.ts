// "Run for real" below a block and in a lab, with and without the address of steplog's download.
import type { Locator, Page } from "@playwright/test";

import { tool } from "../support/chapters.js";
import { SITE, button, expect, pre, replaceText, test } from "./host.js";

const CREATE = tool("topics", "--create --topic orders");
const send = (value: string): string => `echo ${value} | ${tool("console-producer", "--topic orders")}`;
const CHAPTER = `<main data-step-commands>
  <div data-step-setup hidden>${pre(CREATE, "sh")}</div>${pre(send("tea"), "sh")}
  ${pre("for (var record : consumer.poll(Duration.ofSeconds(3))) handle(record);", "java")}</main>`;
const code = (page: Page, name: string): Locator => page.locator(`step-real-steps pre[aria-label="${name}"]`);

test("without an address, a block has the steps for Apache Kafka, with what comes first", async ({ host, page }) => {
  await host.open(CHAPTER);
  const offer = button(page, "Run for real").nth(1);
  await offer.click();
  await expect(code(page, "bash")).toContainText(["curl", "bash start-kafka.sh", CREATE, send("tea"), "javac"]);
  await expect(code(page, "Listing.java")).toContainText('Pattern.compile("orders")');
  await expect(page.locator("step-real-steps")).not.toContainText("steplog");
  await button(page, "Edit").first().click();
  await replaceText(page.getByRole("textbox"), send("milk"));
  await expect(offer).toHaveAttribute("aria-expanded", "false");
  await offer.click();
  await expect(code(page, "bash")).toContainText([CREATE, send("milk")]);
});

test("with an address on the script, the steps install steplog first", async ({ host, page }) => {
  await host.open(CHAPTER, { script: `${SITE}step-lab.js" data-step-download="steplog-0.7.0.tgz` });
  await button(page, "Run for real").nth(1).click();
  await expect(code(page, "bash")).toContainText([`${host.origin}/blog/steplog-0.7.0.tgz`, "check chapter.md --real"]);
  await expect(code(page, "chapter.md")).toContainText(/data-step-setup[^]*--create[^]*echo tea[^]*consumer\.poll/);
});

test("a lesson has its brokers, topic and programs, and reports an invalid address", async ({ host, page }) => {
  await host.open('<step-lab experiment="acks-and-failover" data-step-download="javascript:f()"></step-lab>');
  await button(page, "How this is checked").click();
  await expect(page.getByRole("alert")).toContainText("must be an http(s) or relative address");
  await expect(code(page, "start-kafka.sh")).toContainText("start broker 3");
  await expect(code(page, "bash")).toContainText(["--replication-factor 3", "javac"]);
  await expect(page.locator("step-checks")).not.toContainText("npx");
});

test("a message that names a steplog command says where to get it", async ({ host, page }) => {
  const listing = pre("var builder = new StreamsBuilder();", "java");
  await host.open(`<step-command data-step-download="/get/">${listing}</step-command>`);
  await button(page, "Run").click();
  await expect(page.getByRole("link", { name: "How to get steplog" })).toHaveAttribute("href", `${host.origin}/get/`);
});
