// What an application sees of an injected error, for each API, in the npm package and behind the native proxy.
import assert from "node:assert/strict";
import { join } from "node:path";
import { npmSteplog } from "../../support/binary.mjs";
import { compile, java } from "../harness/java.ts";
import { type Command, Program, killPrograms, run } from "../harness/program.ts";
import type { Context } from "../harness/suite.ts";
import { produce } from "../harness/topics.ts";
import { javaClientClassPath, pythonWith } from "../installed.mjs";

export const APPLICATIONS = {
  "kafka-clients 4.3.0": (): Command => java(compile("java-errors", javaClientClassPath("4.3.0")), "Application"),
  "confluent-kafka": (): Command => [
    pythonWith("confluent-kafka"),
    "-u",
    join(import.meta.dirname, "../python/application.py"),
  ],
};

/** An error, and how either client reports it. */
type Expected = [error: string, seen: RegExp];
const TOPIC: Expected = ["TOPIC_AUTHORIZATION_FAILED", /TopicAuthorizationException|TOPIC_AUTHORIZATION_FAILED/];
const GROUP: Expected = ["GROUP_AUTHORIZATION_FAILED", /GroupAuthorizationException|Group authorization failed/];
const TRANSACTION: Expected = [
  "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
  /TransactionalIdAuthorizationException|TRANSACTIONAL_ID_AUTHORIZATION_FAILED/,
];
const FENCED: Expected = ["FENCED_INSTANCE_ID", /FencedInstanceIdException|Static consumer fenced/];

type Case = [api: string, action: string, ...Expected, times?: number];

const CASES: Case[] = [
  ["Produce", "produce", ...TOPIC],
  ["Metadata", "produce", ...TOPIC],
  ["Metadata", "consume", ...TOPIC],
  ["Fetch", "consume", ...TOPIC],
  ["Fetch", "consume-848", ...TOPIC],
  ["Fetch", "consume", "NOT_LEADER_OR_FOLLOWER", /^ok$/, 1],
  ["ListOffsets", "consume", ...TOPIC],
  ["OffsetForLeaderEpoch", "validate", "UNKNOWN_LEADER_EPOCH", /^ok$/, 1],
  ["OffsetCommit", "consume", ...TOPIC],
  ["OffsetFetch", "consume", ...TOPIC],
  ["OffsetFetch", "consume", ...GROUP],
  ["FindCoordinator", "consume", ...GROUP],
  ["JoinGroup", "consume", ...GROUP],
  // librdkafka keeps rejoining while this error lasts.
  ["SyncGroup", "consume", ...FENCED, 1],
  ["Heartbeat", "stay", ...FENCED, 1],
  // Both clients only log it.
  ["LeaveGroup", "consume", "UNKNOWN_MEMBER_ID", /^ok$/],
  ["ConsumerGroupHeartbeat", "consume-848", ...GROUP],
  ["InitProducerId", "transact", ...TRANSACTION],
  ["AddPartitionsToTxn", "transact", ...TOPIC],
  ["AddOffsetsToTxn", "transact", ...GROUP],
  ["TxnOffsetCommit", "transact", ...GROUP],
  ["EndTxn", "transact", ...TRANSACTION],
  ["CreateTopics", "administer", ...TOPIC],
  ["DeleteTopics", "administer", ...TOPIC],
  ["ShareGroupHeartbeat", "share", ...GROUP],
  ["ShareFetch", "share", ...TOPIC],
  ["ShareFetch", "share", "NOT_LEADER_OR_FOLLOWER", /^ok, then ok$/, 1],
  ["ShareAcknowledge", "share", "INVALID_RECORD_STATE", /Invalid_?Record_?State.*, then ok$/i, 1],
];

/** Where the clients differ. */
const CASES_BY_CLIENT: Record<string, Case[]> = {
  "kafka-clients 4.3.0": [["OffsetForLeaderEpoch", "validate", ...TOPIC]],
  // librdkafka reports no error of a validation, and retries every 500 ms.
  "confluent-kafka": [["OffsetForLeaderEpoch", "validate", "TOPIC_AUTHORIZATION_FAILED", /^ok$/, 3]],
};

/** An application that spins sends thousands. */
const HITS_MAX = 20;

async function check(host: Program, application: Program, steplog: string, name: string, testCase: Case) {
  const [api, action, error, seen, times = Infinity] = testCase;
  const address = (await host.line(0)).replace("ready ", "");
  const tool = (tool: string, ...args: string[]) => run([steplog, tool, "--bootstrap-server", address, ...args]);
  await tool("topics", "--create", "--topic", name);
  await tool("configs", "--group", name, "--alter", "--add-config", "share.auto.offset.reset=earliest");
  for (const value of ["a", "b"]) await produce({ address }, name, 0, [value]);
  await host.request(`inject error api=${api} error=${error} clientId=${name} times=${times}`);
  assert.match(await application.request(`${action} ${name}`), seen);
  const requests = JSON.parse(await host.request(`requests clientId=${name}`)) as {
    errors: string[];
    fault: unknown;
  }[];
  const hits = requests.filter(({ fault }) => fault).length;
  assert(hits > 0 && hits <= HITS_MAX, `${hits} requests failed`);
  if (times !== Infinity) assert.equal(hits, times);
  assert.doesNotMatch(requests.flatMap(({ errors }) => errors).join(), /SESSION/);
}

export async function injectedErrors(context: Context) {
  const hosts = {
    npm: [...npmSteplog(), "broker", "--port", "0"],
    native: [context.binary, "cluster", "1", "--memory", "--intercept"],
  };
  for (const [client, command] of Object.entries(APPLICATIONS).filter(([name]) => context.selects(name)))
    for (const [hostName, hostCommand] of Object.entries(hosts)) {
      const host = new Program([...hostCommand, "--set", "group.initial.rebalance.delay.ms=0"]);
      const address = (await host.line(0)).replace("ready ", "");
      // With version 2, Java sends neither AddPartitionsToTxn nor AddOffsetsToTxn.
      await run([
        context.binary,
        "features",
        "--bootstrap-server",
        address,
        "downgrade",
        "--feature",
        "transaction.version=1",
      ]);
      let application = new Program([...command(), address]);
      for (const [index, testCase] of [...CASES, ...(CASES_BY_CLIENT[client] ?? assert.fail(client))].entries()) {
        const [api, action, error] = testCase;
        await context.check(`${api} ${error} in ${action}`, `${client}, ${hostName}`, () =>
          check(host, application, context.binary, `case-${index}`, testCase).catch(async (failure: unknown) => {
            await application.stop("SIGKILL");
            application = new Program([...command(), address]);
            throw failure;
          }),
        );
      }
      await host.stop();
      killPrograms();
    }
}
