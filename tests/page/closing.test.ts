// Which sentences a run ends with, given its marks, its frames and the cluster's state.
import assert from "node:assert/strict";
import { test } from "node:test";

import type { ClientView, FrameView, MarkEvent, MarkView, TimelineInfo, Verb } from "../../www/src/engine/index.js";
import { withToolLabels } from "../../www/src/messages/client-labels.js";
import type { Language } from "../../www/src/messages/language.js";
import { laneName } from "../../www/src/messages/mark-captions.js";
import { RunEvents } from "../../www/src/run/closing/events.js";
import type { ClusterState, RunFacts } from "../../www/src/run/closing/facts.js";
import { closingSentences } from "../../www/src/run/closing/sentences.js";

const BROKER = 0;
const LISTING = 1;
const SAMPLES = 2;
const TERMINAL = 3;
const END_US = 100;

const TIMELINE = {
  lanes: [
    { name: "1", kind: "broker" },
    { name: "Listing", kind: "client" },
    { name: "Sample records", kind: "client" },
    { name: "terminal-1", kind: "client", isTerminal: true },
  ],
} as TimelineInfo;

/** Each instant has one event, so the time serves as the event's number too. */
const mark = (us: number, lane: number, what: MarkEvent, kind: string = what.type): MarkView =>
  ({ event: us, us, lane, kind, what, partition: "t-0", partitionNumber: 0, background: false }) as MarkView;

const fault = (us: number, lane: number, verb: Verb, kind: MarkView["kind"]): MarkView =>
  mark(us, lane, { type: "fault", fault: { verb } } as MarkEvent, kind);

const request = (us: number, from: number, api: string): FrameView =>
  ({ kind: "request", from, to: BROKER, api, sentUs: us - 1, endUs: us, outcome: "delivered" }) as FrameView;

const response = (us: number, to: number, api: string, outcome = "delivered"): FrameView =>
  ({ kind: "response", from: BROKER, to, api, sentUs: us, endUs: us + 1, outcome }) as FrameView;

const write = (us: number, lane: number, offset: number, count: number): (MarkView | FrameView)[] => [
  request(us, lane, "Produce"),
  mark(us, BROKER, { type: "appended", offset, lastOffset: offset + count - 1 }),
];

const commit = (us: number, committedOffset: number): (MarkView | FrameView)[] => [
  mark(us, BROKER, { type: "offset-committed", partition: "t-0", committedOffset }),
  response(us, LISTING, "OffsetCommit"),
];

function card(name: string, role: ClientView["role"], received = 0): ClientView {
  const none = { total: 0, items: [] };
  const items = Array.from({ length: received }, () => ({ record: { partition: { topic: "t", partition: 0 } } }));
  const lists = { buffered: none, inFlight: none, failed: none, received: { total: received, items } };
  return { name, role, assignment: [], ...lists, ...(role === "consumer" && { group: "g" }) } as unknown as ClientView;
}

function state(scene: object = {}, totals: object = {}, topics: string[] = []): ClusterState {
  const nodes = [{ id: 1, broker: true, status: "running" }];
  const empty = { nodes, partitions: [], clients: [], groups: [], transactions: [] };
  return {
    scene: { ...empty, totals: { lost: 0, duplicates: 0, skipped: 0, repeated: 0, ...totals }, ...scene },
    topics: topics.map((name) => ({ name, partitions: 1, replicationFactor: 1, config: [] })),
  } as unknown as ClusterState;
}

const group = (committed: number, lag = 0): object => ({
  id: "g",
  offsets: [{ partition: { topic: "t", partition: 0 }, committed, lag }],
});

const BLOCK = {
  hasEnded: true,
  hasSucceeded: true,
  isSilent: false,
  words: ["t", "g"],
  sendingCommands: 1,
};

/** The facts of a block that has ended. The rows are added in two overlapping parts, as a page adds them. */
function factsOf(rows: (MarkView | FrameView)[], now: ClusterState, changes: Partial<RunFacts> = {}): RunFacts {
  const collected = new RunEvents(0);
  for (const us of [10, END_US]) {
    const marks = rows.filter((row) => "what" in row).filter((row) => row.us >= collected.toUs && row.us <= us);
    const frames = rows.filter((row) => "api" in row).filter((row) => row.endUs >= collected.toUs && row.sentUs <= us);
    collected.add({ marks, frames, us, event: us });
  }

  return {
    events: collected.events,
    responses: collected.responses,
    isIncomplete: false,
    timeline: withToolLabels(TIMELINE, now.scene.clients),
    before: state(),
    now,
    nowUs: END_US,
    lanes: [LISTING, TERMINAL],
    block: BLOCK,
    ...changes,
  };
}

/** Each sentence, after its moment. */
const told = (facts: RunFacts, language: Language = "en"): string[] =>
  closingSentences(facts, language).map(({ text, us }) => `${us} ${text}`);

const PRODUCER = { clients: [card("terminal-1/producer", "producer")] };
const LOST_RESPONSE = [
  ...write(10, TERMINAL, 0, 2),
  response(11, TERMINAL, "Produce", "lost"),
  fault(11, BROKER, "cut-before", "cut-before"),
  mark(20, TERMINAL, { type: "batch-retried", attempt: 1, error: "NETWORK_EXCEPTION" }),
];

test("a lost response is followed by the retry, and by the duplicate that is discarded", () => {
  const discard = [request(30, TERMINAL, "Produce"), mark(30, BROKER, { type: "duplicate-batch", offset: 0 })];
  const facts = factsOf([...LOST_RESPONSE, ...discard], state(PRODUCER));
  assert.deepEqual(told(facts), [
    "11 The Produce response to Console producer was lost.",
    "20 Console producer queued the batch for a retry.",
    "30 Broker 1 discarded the duplicate.",
  ]);
  assert.deepEqual(told(facts, "zh"), [
    "11 发给控制台生产者的 Produce 响应丢失。",
    "20 控制台生产者把这个批次放回队列等待重试。",
    "30 Broker 1 丢弃了重复的批次。",
  ]);
});

test("only the duplicates that this run has stored are counted", () => {
  const rows = [...LOST_RESPONSE, ...write(30, TERMINAL, 2, 2)];
  const facts = factsOf(rows, state(PRODUCER, { duplicates: 7 }), { before: state({}, { duplicates: 5 }) });
  assert.equal(told(facts).at(-1), "30 2 records were stored again, as duplicates.");
});

test("a fault is called harmless only once the run has ended with records written", () => {
  const pause = fault(5, BROKER, "pause", "dying");
  const isHarmless = (facts: RunFacts): boolean => told(facts).includes("100 No record was lost or duplicated.");
  const rows = [pause, ...write(10, LISTING, 0, 1)];
  const running = { ...BLOCK, hasEnded: false, hasSucceeded: false };

  assert.ok(isHarmless(factsOf(rows, state())));
  assert.ok(!isHarmless(factsOf([pause], state())));
  assert.ok(!isHarmless(factsOf(rows, state(), { block: running })));
  assert.ok(!isHarmless(factsOf(rows, state({}, { lost: 1 }))));
});

test("a start is told after a crash, but not if the crash has undone it", () => {
  const crash = fault(20, BROKER, "kill", "killed");
  const withStartAt = (us: number): string[] => {
    const rows = [crash, fault(us, BROKER, "restart", "started")].sort((a, b) => a.us - b.us);
    return told(factsOf(rows, state()));
  };

  assert.equal(withStartAt(30).length, 2);
  assert.deepEqual(withStartAt(5), ["20 Broker 1 crashed."]);
});

test("skipped records are explained by the last commit before the crash, and not by a later one", () => {
  const rows = [...commit(5, 5), fault(20, LISTING, "kill", "killed"), ...commit(40, 9)];
  assert.deepEqual(told(factsOf(rows, state({}, { skipped: 2 }))), [
    "5 The group committed offset 5 for t-0.",
    "20 Listing crashed.",
    "20 2 records were never processed.",
  ]);
});

test("a consumer without records gets the engine's reason, ahead of its commit", () => {
  const reasons = [{ subject: "Listing", isTopic: false, why: { en: "It started at the end." } }];
  const now = state({ clients: [card("Listing", "consumer")], groups: [group(3)], reasons });
  assert.deepEqual(told(factsOf(commit(40, 3), now)), [
    "100 Listing received no records. It started at the end.",
    "40 Group g has now committed offset 3 for t-0.",
  ]);
});

test("a consumer that gets no further is described once, with its reason", () => {
  const reasons = [{ subject: "Listing", isTopic: false, why: { en: "A transaction is open." } }];
  const poll = mark(20, LISTING, { type: "polled", records: 2, offset: 0 });
  const now = state({ clients: [{ ...card("Listing", "consumer", 2), group: undefined }], reasons });
  assert.deepEqual(told(factsOf([poll], now)), ["100 Listing received 2 records from t. A transaction is open."]);
});

test("a block is not credited with the sample producer's records, nor with its topic", () => {
  const polls = [2, 1].map((records, index) => mark(20 + index, LISTING, { type: "polled", records, offset: 0 }));
  const clients = [card("Listing", "consumer", 3), card("Sample records", "producer")];
  const rows = [...write(10, SAMPLES, 0, 3), ...polls];

  assert.deepEqual(told(factsOf([...rows, ...commit(40, 2)], state({ clients, groups: [group(2, 1)] }, {}, ["t"]))), [
    "21 Listing received 3 records from t.",
    "40 Group g has now committed offset 2 for t-0, and its lag is 1.",
  ]);
  assert.equal(told(factsOf(rows, state({ clients }))).at(-1), "100 Listing committed no offset.");
});

test("each append is counted once, for the producer whose request has caused it", () => {
  const rows = [...write(10, LISTING, 0, 2), ...write(15, SAMPLES, 2, 4), ...write(20, LISTING, 6, 1)];
  assert.deepEqual(told(factsOf(rows, state())), ["20 Listing wrote 3 records to t."]);
  assert.deepEqual(told(factsOf(rows, state(), { isIncomplete: true })), ["20 Listing wrote at least 3 records to t."]);
});

test("a new topic's settings are named, and so is the lack of any", () => {
  const plain = state({}, {}, ["t"]);
  const compacted = {
    ...plain,
    topics: plain.topics.map((topic) => ({ ...topic, config: [["cleanup.policy", "compact"]] })),
  } as ClusterState;
  const described = (cluster: ClusterState, block = BLOCK): string =>
    told(factsOf([response(5, TERMINAL, "DescribeConfigs")], cluster, { before: cluster, block })).join();

  assert.match(told(factsOf([response(5, TERMINAL, "CreateTopics")], compacted)).join(), /`cleanup.policy=compact`/);
  assert.match(described(plain), /No topic overrides a setting/);
  assert.doesNotMatch(described(compacted), /No topic overrides/);
  assert.doesNotMatch(described(plain, { ...BLOCK, words: ["--entity-type", "brokers"] }), /No topic overrides/);
});

test("the description of a group gives its lag, or says why it has none", () => {
  const described = (lag: number, members: object[]): string => {
    const cluster = state({ groups: [{ ...group(1, lag), members }] });
    return told(factsOf([response(5, TERMINAL, "OffsetFetch")], cluster, { before: cluster })).join();
  };

  assert.match(described(2, []), /Group g has a lag of 2: .* 2 records behind .* no member/);
  assert.doesNotMatch(described(2, [{}]), /no member/);
  assert.match(described(0, [{}]), /no lag, because it still has a running consumer/);
  assert.doesNotMatch(described(0, []), /running/);
});

test("a reset that changes nothing says why", () => {
  const cluster = state();
  const reset = (api: string, ...flags: string[]): string => {
    const block = { ...BLOCK, words: ["--reset-offsets", ...flags] };
    return told(factsOf([response(5, TERMINAL, api)], cluster, { block })).join();
  };

  assert.match(reset("ListOffsets", "--dry-run"), /dry run.*`--execute`/);
  assert.match(reset("OffsetCommit", "--execute"), /already had those offsets/);
  assert.doesNotMatch(reset("ListOffsets", "--execute"), /dry run/);
});

test("the description of a topic gives its leaders, and whether its replicas are in sync", () => {
  const described = (isr: number[]): string[] => {
    const partitions = [{ topic: "t", partition: 0, leader: 2, isr, replicas: [{ node: 2 }, { node: 1 }] }];
    const topics = [{ name: "t", partitions: 1, replicationFactor: 2, config: [] }];
    const cluster = { ...state({ partitions }), topics };
    return told(factsOf([response(5, TERMINAL, "DescribeTopicPartitions")], cluster, { before: cluster }));
  };

  const topic = "6 Topic t has 1 partition with 2 replicas, led by broker 2.";
  assert.deepEqual(described([2, 1]), [topic, "6 All replicas are in sync, so each ISR lists them all."]);
  assert.deepEqual(described([2]), [topic, "6 Not all replicas of t-0 are in sync with a leader."]);
});

test("a reset of offsets says what it has changed", () => {
  const rows = [request(4, TERMINAL, "OffsetCommit"), ...commit(5, 3).slice(0, 1)];
  const reset = (before: object, now: object): string =>
    told(factsOf(rows, state({ groups: [now] }), { before: state({ groups: [before] }) })).join();

  assert.match(reset(group(1, 2), group(3)), /committed offset 3 for t-0\.,5 Before that, its lag was 2\.$/);
  assert.match(reset(group(3), group(3)), /already had those offsets\.$/);
  assert.match(reset(group(1), group(3, -2)), /beyond the end of the log/);
});

test("a request is told only by its result, and a setting only if its command has succeeded", () => {
  const rows = [response(5, TERMINAL, "Metadata"), response(7, TERMINAL, "CreateTopics")];
  assert.deepEqual(told(factsOf(rows, state({}, {}, ["t"]))), [
    "8 Topic t was created with 1 partition and replication factor 1.",
  ]);
  assert.deepEqual(told(factsOf(rows, state())), []);

  const setting = [response(5, TERMINAL, "IncrementalAlterConfigs")];
  assert.match(told(factsOf(setting, state())).join(), /The change of settings was accepted/);
  assert.deepEqual(told(factsOf(setting, state(), { block: { ...BLOCK, hasSucceeded: false } })), []);
});

test("a crash of a consumer that only polls is never called harmless", () => {
  const poll = mark(10, LISTING, { type: "polled", records: 2, offset: 0 });
  const rows = [poll, ...commit(15, 1), fault(20, LISTING, "kill", "killed")];
  const after = (receivedAgain: number | undefined): string[] => {
    const clients = [{ ...card("Listing", "consumer", 2), receivedAgain }];
    return told(factsOf(rows, state({ clients, groups: [group(1)] })));
  };

  assert.ok(after(1).includes("20 Listing received 1 record again."));
  for (const sentences of [after(1), after(undefined)])
    assert.match(sentences.join(), /committed offset 1 .* whether or not the earlier records were processed/);
  assert.doesNotMatch([...after(1), ...after(undefined)].join(), /No record was lost/);
});

test("a record that was received again, and processed only once, is not called processed again", () => {
  const rows = [mark(10, LISTING, { type: "polled", records: 2, offset: 0 }), fault(20, LISTING, "kill", "killed")];
  const clients = [{ ...card("Listing", "consumer", 2), receivedAgain: 2, processed: { total: 2, items: [] } }];
  const after = (repeated: number): string => told(factsOf(rows, state({ clients }, { repeated }))).join();

  assert.match(after(0), /Listing received 2 records again/);
  assert.doesNotMatch(after(0), /processed/);
  assert.match(after(1), /1 record was processed/);
});

test("the topics of a cluster that stops are not called deleted, nor created when it starts", () => {
  const up = state({}, {}, ["t"]);
  const down = state({ nodes: [{ id: 1, broker: true, status: "shut-down" }] });

  assert.deepEqual(told(factsOf([], state(), { before: up })), ["100 Topic t was deleted."]);
  assert.deepEqual(told(factsOf([], down, { before: up })), []);

  const inPlayground = factsOf([], up, { before: down });
  delete inPlayground.block;
  assert.deepEqual(told(inPlayground), []);
});

test("a deleted topic that is back is explained", () => {
  const rows = [response(5, TERMINAL, "DeleteTopics")];
  const withTopic = (id: string, ...config: [string, string][]): ClusterState => ({
    ...state(),
    topics: [{ name: "t", partitions: 1, replicationFactor: 1, config, id }],
  });
  const before = withTopic("a", ["retention.ms", "5"]);

  assert.deepEqual(told(factsOf(rows, state(), { before })), ["6 Topic t was deleted."]);
  const back = factsOf(rows, withTopic("b"), { before });
  assert.match(told(back).join(), /was deleted.*created again automatically/);

  delete back.block;
  assert.match(told(back).join(), /^6 Topic t was deleted\.,100 Topic t was created with 1 partition[^,]*$/);
});

test("an empty list is explained by the empty cluster", () => {
  const topicList = [response(5, TERMINAL, "Metadata")];
  const groupList = [...topicList, response(7, TERMINAL, "ListGroups")];
  const filled = state({ groups: [group(1)] }, {}, ["t"]);

  assert.deepEqual(told(factsOf(topicList, state())), ["6 The cluster has no user topics."]);
  assert.deepEqual(told(factsOf(groupList, state())), ["8 The cluster has no groups."]);
  for (const rows of [topicList, groupList]) assert.deepEqual(told(factsOf(rows, filled, { before: filled })), []);
});

test("a terminal's lane has the name of its tool's card, and without a card that of its tab", () => {
  const nameWith = (...names: string[]): string =>
    laneName(
      withToolLabels(
        TIMELINE,
        names.map((name) => ({ name })),
      ),
      TERMINAL,
      "en",
    );

  assert.equal(nameWith("terminal-1/producer"), "Console producer");
  assert.equal(nameWith("terminal-2", "terminal-1"), "Console consumer 2");
  assert.equal(nameWith(), "Terminal 2");
  assert.equal(laneName(TIMELINE, SAMPLES, "zh"), "示例消息");
});

test("the producers of one terminal are counted together, since their card has only the records of the last", () => {
  const clients = [card("terminal-1/producer", "producer")];
  const block = { ...BLOCK, sendingCommands: 2 };
  const rows = [...write(10, TERMINAL, 0, 1), ...write(20, TERMINAL, 1, 1)];
  assert.deepEqual(told(factsOf(rows, state({ clients }), { block })), ["20 The 2 producers wrote 2 records to t."]);
});

test("a changed setting is named, and so is a removed one", () => {
  const withConfig = (...config: [string, string][]): ClusterState => ({
    ...state(),
    topics: [{ name: "t", partitions: 1, replicationFactor: 1, config }],
  });
  const before = withConfig(["cleanup.policy", "compact"], ["retention.ms", "5"], ["segment.ms", "9"]);
  const now = withConfig(["retention.ms", "7"], ["segment.ms", "9"]);

  assert.deepEqual(told(factsOf([response(5, TERMINAL, "IncrementalAlterConfigs")], now, { before })), [
    "6 Topic t now has `retention.ms=7`.",
    "6 Topic t no longer overrides `cleanup.policy`, so the broker's default applies.",
  ]);
});

test("a command that finds nothing gets a reason only if the state proves it", () => {
  const last = (api: string, partitions: object[]): string | undefined => {
    const cluster = state({ partitions }, {}, ["t"]);
    const block = { ...BLOCK, isSilent: true };
    return told(factsOf([response(5, TERMINAL, api)], cluster, { before: cluster, block })).at(-1);
  };
  const healthy = { topic: "t", partition: 0, leader: 2, isr: [1, 2], replicas: [{ node: 2 }, { node: 1 }] };
  const degraded = { ...healthy, leader: 1, isr: [1] };

  assert.match(last("ElectLeaders", [healthy]) ?? "", /already led by its preferred replica/);
  assert.match(last("DescribeTopicPartitions", [healthy]) ?? "", /all its replicas are in sync/);
  for (const partitions of [[degraded], []]) {
    assert.equal(last("ElectLeaders", partitions), undefined);
    assert.equal(last("DescribeTopicPartitions", partitions), undefined);
  }
});
