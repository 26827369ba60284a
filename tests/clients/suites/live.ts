// Real clients in the page of `steplog lab --listen`: their cards, their findings, and faults injected in the page.
import assert from "node:assert/strict";
import { chromium } from "@playwright/test";
import { npmSteplog } from "../../support/binary.mjs";
import { findHeadlessChromium } from "../../support/browsers.mjs";
import * as install from "../../support/install.mjs";
import { CLIENTS, type Client, ROUND_TRIPS, SHARE_MEMBERS } from "../harness/clients.ts";
import { compile, java } from "../harness/java.ts";
import { type Fault, LiveLab } from "../harness/live.ts";
import { type Command, Program, eventually, killPrograms, run } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import { produce, readValues } from "../harness/topics.ts";
import { javaClientClassPath } from "../installed.mjs";

const JAVA = "kafka-clients 4.3.0";
const LIBRARIES = [JAVA, "confluent-kafka", "franz-go", "kafkajs"];
const PRODUCE_FAULTS: Fault[] = [
  { kind: "error", api: "Produce", error: "NOT_ENOUGH_REPLICAS" },
  { kind: "cut-after", api: "Produce" },
];

const runsOf = (library: string, isNative: boolean) =>
  CLIENTS.filter(({ name }) => name.startsWith(library)).map((client) => ({
    name: isNative ? `native ${client.name}` : client.name,
    library,
    client,
    isNative,
  }));

export const LIVE_RUNS = [...LIBRARIES.flatMap((library) => runsOf(library, false)), ...runsOf(JAVA, true)];

/** A pipeline copies `input` to `output` in transactions, and a group reads `events`. */
class Application {
  constructor(
    readonly lab: LiveLab,
    readonly client: Client,
  ) {}

  async transact() {
    await produce(this.lab, "input", 0, ["a", "a", "b", "c"]);
    await this.#pipeline("copy", "commit", "copy", "commit", "copy", "abort");
    await this.lab.showsCard("copier", "sent 3", "acknowledged 3", "input-0: 2");
  }

  /** The second member starts at the first one's commit. */
  async consume() {
    await produce(this.lab, "events", 0, [..."abcde"]);
    await this.#member([..."abcde"], 5);
    await produce(this.lab, "events", 0, [..."fg"]);
    await this.#member([..."fg"], 7);
  }

  async transactWithFaults() {
    await this.lab.withFaults(PRODUCE_FAULTS, () => this.#pipeline("copy", "commit"));
    await eventually(async () => assert.deepEqual(await readValues(this.lab, "output"), ["a", "a", "b"]));
    await this.lab.showsCard("copier", "sent 4", "acknowledged 4", "input-0: 3");
    assert.deepEqual(await this.lab.findings(), []);
  }

  async consumeWithFaults() {
    await produce(this.lab, "events", 0, [..."hij"]);
    const faults: Fault[] = [
      { kind: "error", api: "Fetch", error: "NOT_LEADER_OR_FOLLOWER" },
      { kind: "cut-after", api: "Fetch" },
    ];
    await this.lab.withFaults(faults, () => this.#member([..."hij"], 10));
    assert.deepEqual(await this.lab.findings(), []);
  }

  /** An idempotent producer without a transaction. It sends slowly, so its requests may have one record each. */
  async produceWithFaults(library: string) {
    const [, command] = Object.entries(ROUND_TRIPS).find(([name]) => name.startsWith(library)) ?? assert.fail(library);
    // A broker accepts any sequence number from an unknown producer, so idempotence does not protect the first batch.
    const faults = PRODUCE_FAULTS.map((fault) => ({ ...fault, skip: "1" }));
    await this.lab.withFaults(faults, () => run([...command(), this.lab.address, "bulk", "failover"]));
    assert.equal((await readValues(this.lab, "bulk")).length, 2_000);
    await this.lab.showsCard("sent 2000", "acknowledged 2000");
    assert.deepEqual(await this.lab.findings("one-record-per-request"), []);
  }

  /** Each value says how the member acknowledges it. */
  async share(command: Command, steplog: string) {
    const { lab } = this;
    const reset = ["--group", "workers", "--alter", "--add-config", "share.auto.offset.reset=earliest"];
    await run([steplog, "configs", "--bootstrap-server", lab.address, ...reset]);
    await produce(lab, "jobs", 0, ["ACCEPT-0", "REJECT-1", "RELEASE-2"]);
    const member = new Program([...command, lab.address, "jobs", "workers"]);
    const states = ["acknowledged, delivery count 1", "archived, delivery count 1", "archived, delivery count 5"];
    for (const [offset, state] of states.entries()) await lab.showsImage(`offset ${offset}, ${state}`);
    await lab.showsMemberOf(/workers/);
    await lab.showsCard("fetched 7");
    await member.stop("SIGKILL");
  }

  /** Only Java's classic protocol says why a member leaves. */
  async exceedPollInterval() {
    const command = java(compile("java", javaClientClassPath("4.3.0")), "SlowMember");
    await run([...command, this.lab.address, "events", "slow"]);
    await eventually(async () => assert.match(String(await this.lab.findings()), /left after max.poll.interval.ms/));
  }

  async #pipeline(...commands: string[]) {
    const args = [this.lab.address, "input", "output", "pipeline", "copier", this.client.protocol];
    const responses = await run([...this.client.command("pipeline"), ...args], commands);
    assert.deepEqual(
      responses,
      commands.map(() => "ok"),
    );
  }

  async #member(values: string[], committed: number) {
    const { lab, client } = this;
    const member = new Program([...client.command("member"), lab.address, "events", "readers", client.protocol]);
    await member.line(values.length - 1);
    await lab.showsMemberOf(/readers/);
    await lab.showsCard(`fetched ${values.length}`, `events-0: ${committed}`);
    await member.stop();
    assert.deepEqual(member.lines, values);
  }
}

export async function live(context: Context) {
  const installed = install.chromium();
  for (const { name, library, client, isNative } of LIVE_RUNS.filter(({ name }) => context.selects(name))) {
    const browser = await chromium.launch({ executablePath: findHeadlessChromium() ?? installed });
    try {
      const steplog = isNative ? [context.binary] : npmSteplog();
      const lab = await LiveLab.open(browser, steplog, ["input", "output", "events", "bulk", "jobs"]);
      const application = new Application(lab, client);
      await context.check(name, "transactions", () => application.transact());
      await context.check(name, "group", () => application.consume());
      await context.check(name, "no finding", async () => assert.deepEqual(await lab.findings(), []));
      await context.check(name, "transaction faults", () => application.transactWithFaults());
      await context.check(name, "Fetch faults", () => application.consumeWithFaults());
      if (client.protocol === "classic")
        await context.check(name, "Produce faults", () => application.produceWithFaults(library));
      if (client.protocol === "classic" && library === JAVA)
        await context.check(name, "poll timeout", () => application.exceedPollInterval());
      const [, shareMember] = Object.entries(SHARE_MEMBERS).find(([name]) => name.startsWith(library)) ?? [];
      if (client.protocol === "classic" && shareMember)
        await context.check(name, "share group", () => application.share(shareMember(), context.binary));
    } finally {
      killPrograms();
      await browser.close();
    }
  }
}
