// A pass needs evidence. A program that loses or repeats records on Kafka fails, and a check with a gap is incomplete.
import assert from "node:assert/strict";
import { describe, test } from "node:test";

import { type CheckFailure, compile } from "../../www/pkg/steplog.js";
import { assertReplays, check } from "./exercises.ts";

interface Subject {
  bytes: Uint8Array;
  program: string;
}

const SHIPPED = '{ kind = "all-in", items.topic = "orders", in.handled = true, text = "{item} was lost." }';

/** The Java that sends the input. `i` counts from 1 in `record`, which has the arguments after the topic. */
const sending = (record: string, count = 3): string =>
  `for (int i = 1; i <= ${count}; i++) producer.send(new ProducerRecord<>("orders", ${record})); producer.close();`;

function exercise(faults: string[], requirements: string[], input = sending('"order-" + i')): Subject {
  const source = `topic = [{ name = "orders" }, { name = "invoices" }]
    links.delay = "1 ms"
    cluster.config = { "group.consumer.min.session.timeout.ms" = 6000, "group.consumer.session.timeout.ms" = 6000 }
    [[client]]
    name = "Shop"
    kind = "producer"
    java = '''${input}'''
    [[client]]
    name = "Billing"
    kind = "consumer"
    endless = true
    start_at = "1 s"
    tables = ["seen", "totals"]
    config = { "auto.offset.reset" = "earliest" }
    java = "consumer.close();"
    [exercise]
    client = "Billing"
    task = "Bill each order."
    faults = ${JSON.stringify(faults)}
    requirement = [${requirements.join(", ")}]`;
  return { bytes: compile("billing", "billing.toml", source), program: "Billing" };
}

function assertPasses(subject: Subject, text: string): void {
  assert.equal(check(subject, text).failure?.problem.en, undefined);
}

function assertVerdict(subject: Subject, text: string, summary: RegExp, problem: RegExp): CheckFailure {
  const verdict = check(subject, text);
  assert.match(verdict.summary.en, summary);
  const failure = verdict.failure ?? assert.fail("it passes");
  assert.match(failure.problem.en, problem);
  assertReplays(subject, text, failure);
  return failure;
}

const MANUAL = 'props.put("enable.auto.commit", false);';
const NEW_PROTOCOL = 'props.put("group.protocol", "consumer");';

const loop = (each: string, after = ""): string => `consumer.subscribe(List.of("orders"));
  int count = 0;
  while (running) {
    for (var record : consumer.poll(Duration.ofMillis(500))) { ${each} }
    ${after}
  }`;

describe("with group.protocol=consumer", () => {
  for (const fault of ["crash", "hang"])
    test(`an automatic commit skips records at a ${fault}, unlike with the classic protocol`, () => {
      const subject = exercise([fault], [SHIPPED]);
      const text = loop("handle(record);");
      assertPasses(subject, text);
      assertVerdict(subject, NEW_PROTOCOL + text, /the same `poll` returned/, /^order-\d was lost/);
    });

  test("a commit after the work passes", () => {
    const text = NEW_PROTOCOL + MANUAL + loop("handle(record);", "consumer.commitSync();");
    assertPasses(exercise(["crash"], [SHIPPED]), text);
  });

  test("a transaction commits a removed member's poll, unless the consumer has a listener", () => {
    const once = '{ kind = "no-duplicates", items.topic = "invoices", text = "{item} was repeated." }';
    const subject = exercise(["pause"], [once], sending('"order-" + i', 1));
    const copying = (listener: string): string => `${NEW_PROTOCOL}${MANUAL}
      props.put("transactional.id", UUID.randomUUID().toString());
      producer.initTransactions();
      consumer.subscribe(List.of("orders")${listener});
      while (running) {
        var records = consumer.poll(Duration.ofMillis(500));
        if (records.isEmpty()) continue;
        for (var record : records) handle(record);
        var group = consumer.groupMetadata();
        producer.beginTransaction();
        for (var record : records) producer.send(new ProducerRecord<>("invoices", record.value()));
        producer.sendOffsetsToTransaction(records.nextOffsets(), group);
        producer.commitTransaction();
      }`;

    const { causes } = assertVerdict(subject, copying(""), /^Failed/, /^order-1 was repeated/);
    assert.match(causes[0]?.en ?? "", /no rebalance listener/);
    const emptyListener = `, new ConsumerRebalanceListener() {
      public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}
      public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
    }`;
    assertPasses(subject, copying(emptyListener));
  });
});

describe("a program that drops a record when its send expires", () => {
  const invoiced = '{ kind = "all-in", items.topic = "orders", in.topic = "invoices", text = "{item} was lost." }';
  const forwarding = (timeoutMs: number): string => `props.put("delivery.timeout.ms", ${timeoutMs});
    ${loop('producer.send(new ProducerRecord<>("invoices", record.value())); producer.flush();')}`;

  for (const [fault, timeoutMs] of [
    ["outage", 120_000],
    ["outage", 200_000],
    ["expiry", 200_000],
  ] as const)
    test(`fails \`${fault}\` with a timeout of ${timeoutMs} ms`, () => {
      const { causes } = assertVerdict(exercise([fault], [invoiced]), forwarding(timeoutMs), /^Failed/, /was lost/);
      assert.match(causes[0]?.en ?? "", new RegExp(`down for ${timeoutMs / 1000 + 10} s`));
    });

  test("passes if its sends never expire", () => {
    assertPasses(exercise(["outage"], [invoiced]), forwarding(2 ** 31 - 1));
  });

  test("passes `outage` if the requirement allows for an expiry", () => {
    const unlessExpired = invoiced.replace("text =", 'without_faults = ["expiry"], text =');
    assertPasses(exercise(["outage"], [unlessExpired]), forwarding(120_000));
  });
});

describe("a backlog", () => {
  // A short session makes the runs with a crash short.
  const SETTINGS = `${MANUAL} props.put("session.timeout.ms", 6000);`;
  const COMMIT = "consumer.commitSync();";
  const COMMIT_EVERY_TENTH = `if (++count % 10 == 0) ${COMMIT}`;
  const skipSeen = (id: string): string => `if (db.contains("seen", ${id})) continue;
    handle(record);
    db.put("seen", ${id}, "");`;

  const WITH_REPEATED_KEY = sending('"id-" + i % 3, "order-" + i % 3', 4);
  const FORMATS: Record<string, [input: string, work: string]> = {
    numbers: [sending('"" + i'), "Integer.parseInt(record.value()); handle(record);"],
    JSON: [
      sending(String.raw`"{\"price\":5,\"id\":" + i + "}"`),
      String.raw`String id = "" + Integer.parseInt(record.value().replaceAll(".*\"id\":(.*)[}]$", "$1")); ${skipSeen("id")}`,
    ],
    "ids in keys, one of them repeated": [WITH_REPEATED_KEY, skipSeen("record.key()")],
    "ids in headers": [
      sending('0, "k", "order-" + i, new RecordHeaders().add("id", ("id-" + i).getBytes())'),
      `String id = new String(record.headers().lastHeader("id").value()); ${skipSeen("id")}`,
    ],
    "binary integers": [
      sending("new String(new char[] {0, 0, 0, (char) i})"),
      "if (record.value().length() < 3 || record.value().length() > 4) throw new Error(); handle(record);",
    ],
  };

  for (const [format, [input, work]] of Object.entries(FORMATS))
    test(`of ${format} finds a late early commit`, () => {
      const subject = exercise(["crash"], [SHIPPED], input);
      assertVerdict(subject, SETTINGS + loop(COMMIT_EVERY_TENTH + work), /200 more records/, /was lost/);
    });

  test("passes a program that discards repeated ids", () => {
    const subject = exercise(["crash"], [SHIPPED], WITH_REPEATED_KEY);
    assertPasses(subject, SETTINGS + loop(skipSeen("record.key()"), COMMIT));
  });

  for (const [reaction, statement] of [
    ["skips", "continue"],
    ["throws at", "throw new IllegalStateException()"],
  ])
    test(`makes the check incomplete if the program ${reaction} its records`, () => {
      const text = SETTINGS + loop(`if (record.value().length() > 7) ${statement}; handle(record);`, COMMIT);
      assertVerdict(exercise(["crash"], [SHIPPED]), text, /^Incomplete/, /copies of its records, such as order-1001/);
    });

  test("makes the check incomplete if no requirement can judge its early commit", () => {
    const total = '{ kind = "row", table = "totals", key = "all", value = "3", text = "The total is {item}." }';
    const counting = `db.begin();
      if (db.insertIfAbsent("seen", record.value(), "")) db.add("totals", "all", 1);
      db.commit();`;
    const text = SETTINGS + loop(COMMIT_EVERY_TENTH + counting);
    assertVerdict(exercise(["crash"], [total]), text, /^Incomplete/, /cannot tell whether a crash/);
  });
});

describe("a check is incomplete", () => {
  test("if the program has more steps than are recorded", () => {
    const writing = (count: number): string =>
      loop(`handle(record); for (int i = 0; i < ${count}; i++) db.put("seen", "row", "");`);
    assertPasses(exercise([], [SHIPPED]), writing(300));
    assertVerdict(exercise([], [SHIPPED]), writing(400), /^Incomplete/, /The limit is 1,?000 steps/);
  });

  test("if the program sends outside a transaction", () => {
    const text = `props.put("transactional.id", "billing");
      producer.initTransactions();
      try { producer.send(new ProducerRecord<>("invoices", "outside")); } catch (IllegalStateException e) {}
      ${loop("handle(record);")}`;
    const { line } = assertVerdict(exercise([], [SHIPPED]), text, /^Incomplete/, /no transaction was open/);
    assert.equal(line, 3);
  });
});
