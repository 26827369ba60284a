// The single node of Kafka's quickstart, on a directory that steplog and Apache Kafka serve alternately.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Admin } from "kafkajs";
import { root } from "../../www/scripts/root.mjs";
import { java, kafkaClassPath } from "../clients/harness/java.ts";
import { type Command, Program, run } from "../clients/harness/program.ts";
import type { Settings, Target } from "../clients/harness/target.ts";
import { freePort } from "../support/free-port.ts";
import { newKafka } from "../clients/js/kafka.ts";
import { temporaryDirectory } from "../support/processes.mjs";

export type Implementation = "steplog" | "kafka";

const LOG4J = [`-Dlog4j2.configurationFile=file:${join(root, "tests/oracle/log4j2.properties")}`, "-Doracle.log=ERROR"];

/** A class of Kafka's, with the heap of kafka-server-start.sh and the JVM's default compiler and collector. */
export const kafkaCommand = (mainClass: string): Command => [
  ...["java", "-Xms1g", "-Xmx1g", ...LOG4J],
  ...["-cp", kafkaClassPath(), mainClass],
];

export class StandaloneNode implements Target {
  readonly nodes = 1;
  /** What the next start runs. */
  implementation: Implementation = "steplog";
  readonly #home = temporaryDirectory("standalone");
  readonly #file = join(this.#home, "server.properties");
  #program: Program | undefined;

  private constructor(
    readonly commands: Record<Implementation, Command>,
    readonly address: string,
    private readonly controller: string,
  ) {}

  /** Runs `kafka-storage format --standalone` with these further arguments. */
  static async format(binary: string, settings: Settings, ...args: string[]) {
    const commands = { steplog: [binary, "broker"], kafka: kafkaCommand("kafka.Kafka") };
    const node = new StandaloneNode(commands, `127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`);
    node.configure(settings);
    const storageTool = java(kafkaClassPath(), "kafka.tools.StorageTool");
    await run([...storageTool, "format", "--standalone", "-t", "q1Sh-9_ISia_zwGINzRvyQ", "-c", node.#file, ...args]);
    return node;
  }

  /** Writes Kafka's config/server.properties with loopback addresses, and `settings`. */
  configure(settings: Settings) {
    const listeners = `PLAINTEXT://${this.address},CONTROLLER://${this.controller}`;
    const properties = {
      "process.roles": "broker,controller",
      "node.id": 1,
      "controller.quorum.bootstrap.servers": this.controller,
      listeners,
      "inter.broker.listener.name": "PLAINTEXT",
      "advertised.listeners": listeners,
      "controller.listener.names": "CONTROLLER",
      "listener.security.protocol.map":
        "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL",
      "log.dirs": this.logDirectory(),
      "num.recovery.threads.per.data.dir": 2,
      "offsets.topic.replication.factor": 1,
      "share.coordinator.state.topic.replication.factor": 1,
      "share.coordinator.state.topic.min.isr": 1,
      "transaction.state.log.replication.factor": 1,
      "transaction.state.log.min.isr": 1,
      ...settings,
    };
    const lines = Object.entries(properties).map(([key, value]) => `${key}=${value}\n`);
    writeFileSync(this.#file, lines.join(""));
  }

  logDirectory() {
    return join(this.#home, "log");
  }

  /** `start` returns before the node serves. */
  async control(action: "kill" | "stop" | "start") {
    if (action === "start") this.#program = new Program([...this.commands[this.implementation], this.#file]);
    else await this.#program?.stop(action === "kill" ? "SIGKILL" : "SIGTERM");
  }

  assertRunning() {
    this.#program?.assertRunning();
  }

  async pid() {
    return Number(this.#program?.pid);
  }

  async withAdmin(action: (admin: Admin) => Promise<unknown>) {
    const admin = newKafka(this.address).admin();
    await admin.connect();
    await action(admin).finally(() => admin.disconnect());
  }

  createTopic(topic: string, numPartitions: number, config: Settings = {}) {
    const configEntries = Object.entries(config).map(([name, value]) => ({ name, value: String(value) }));
    const topics = [{ topic, numPartitions, replicationFactor: 1, configEntries }];
    return this.withAdmin((admin) => admin.createTopics({ topics, timeout: 30_000, waitForLeaders: false }));
  }

  close() {
    return this.control("kill");
  }
}
