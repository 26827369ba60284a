// The client matrix: how to start each client's group member and transactional pipeline.
import { join } from "node:path";
import { VERSIONS, goProgram, javaClientClassPath, pythonWith } from "../installed.mjs";
import { compile, java, mavenClassPath } from "./java.ts";
import type { Command } from "./program.ts";

type Role = "member" | "pipeline";

export interface Client {
  name: string;
  /** The value of group.protocol; `consumer` is KIP-848. */
  protocol: "classic" | "consumer";
  /** Installs and builds what is missing. */
  command(role: Role): Command;
}

const source = (path: string) => join(import.meta.dirname, "..", path);
const CLASSES = { member: "Member", pipeline: "Pipeline" };

function variants(name: string, hasKip848: boolean, command: Client["command"]): Client[] {
  const classic: Client = { name, protocol: "classic", command };
  return hasKip848 ? [classic, { name: `${name} KIP-848`, protocol: "consumer", command }] : [classic];
}

export const CLIENTS = [
  ...VERSIONS["kafka-clients"].flatMap((version) =>
    variants(`kafka-clients ${version}`, parseInt(version) >= 4, (role) =>
      java(compile("java", javaClientClassPath(version)), CLASSES[role]),
    ),
  ),
  ...variants("spring-kafka", true, (role) =>
    java(compile("spring", mavenClassPath("spring")), `Spring${CLASSES[role]}`),
  ),
  ...["confluent-kafka", "kafka-python", "aiokafka"].flatMap((library) =>
    variants(library, library === "confluent-kafka", (role) => [
      pythonWith(library),
      "-u",
      source(`python/${role}.py`),
      library,
    ]),
  ),
  ...variants("kafkajs", false, (role) => ["node", "--import", import.meta.resolve("tsx"), source(`js/${role}.ts`)]),
  ...variants("franz-go", true, (role) => [goProgram("franz"), role]),
  ...variants("sarama", false, (role) => [goProgram("sarama"), role]),
];

/** The programs that send records and read them back. Each prints a line of JSON for each row. */
export const ROUND_TRIPS: Record<string, () => Command> = {
  ...Object.fromEntries(
    VERSIONS["kafka-clients"].map((version) => [
      `kafka-clients ${version}`,
      () => java(compile("java", javaClientClassPath(version)), "Client"),
    ]),
  ),
  [`confluent-kafka ${VERSIONS["confluent-kafka"]}`]: () => [pythonWith("confluent-kafka"), source("python/client.py")],
  [`kafkajs ${VERSIONS.kafkajs}`]: () => ["node", source("js/client.mjs")],
  [`franz-go ${VERSIONS["franz-go"]}`]: () => [goProgram("client")],
};

export const SHARE_MEMBERS: Record<string, () => Command> = {
  "kafka-clients 4.4.0": () => java(compile("java-share", javaClientClassPath("4.4.0")), "ShareMember"),
  "kafka-clients 4.3.0": () => java(compile("java-share", javaClientClassPath("4.3.0")), "ShareMember"),
  "confluent-kafka": () => [pythonWith("confluent-kafka"), "-u", source("python/share_member.py")],
  "franz-go": () => [goProgram("franz"), "share-member"],
};

export const topicName = (client: string) => client.replace(/\W+/g, "-");
