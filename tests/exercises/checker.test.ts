// Right solutions pass each exercise. Its starter and wrong solutions fail for the right reason, in a run that replays.
import assert from "node:assert/strict";
import { describe, test } from "node:test";

import { type CheckFailure, Session, compile } from "../../www/pkg/steplog.js";
import { type Exercise, type ExpectedFailure, assertReplays, check, exercises } from "./exercises.ts";

const STARTERS: Record<string, ExpectedFailure> = {
  "send-before-exit": { problem: /order-\d never reached the topic/, faults: [] },
  "survive-a-failover": { problem: /order-\d was confirmed .* but is not in the topic/, faults: ["failover"] },
  "keep-the-order": { problem: /is out of sequence/, faults: ["lost-response"] },
  "lose-no-order": { problem: /order-\d was never billed/, faults: ["crash"] },
  "bill-once": { problem: /order-1 was billed twice/, faults: ["crash"] },
  "pass-the-poison": { problem: /#\?! is not a valid order/, faults: [] },
  "slow-work": { problem: /did not poll for 3\d\d\d ms/, faults: [] },
  "worker-pool": { problem: /order-\d was never billed/, faults: ["crash"] },
  "copy-exactly-once": { problem: /invoice-1 was written twice/, faults: ["crash"] },
  outbox: { problem: /order-1 is in the table, but was never published/, faults: ["crash"] },
};

/** The sentence of each kind of fault. */
const CAUSES: Record<string, RegExp> = {
  crash: /^The process crashed/,
  "lost-response": /^The response was lost|^The connection closed/,
  "retriable-error": /NOT_ENOUGH_REPLICAS/,
  reject: /INVALID_RECORD/,
  outage: /^The broker crashed/,
  expiry: /^The partition was offline/,
  hang: /^`handle` did not return/,
  failover: /^The leader crashed/,
  rebalance: /^A second instance/,
  shutdown: /was told to shut down/,
  slow: /^The response was delayed/,
  throw: /^An injected exception/,
  pause: /^The process stalled/,
};

const faultsOf = ({ causes }: CheckFailure): string[] =>
  causes.flatMap(({ en }) =>
    Object.keys(CAUSES).filter((fault) => CAUSES[fault]?.test(en.replace("A second fault followed. ", ""))),
  );

test("each exercise has two right solutions and three wrong ones", () => {
  assert.deepEqual(exercises.map(({ name }) => name).sort(), Object.keys(STARTERS).sort());
  for (const { name, solutions } of exercises) {
    const wrong = solutions.filter(({ failure }) => failure).length;
    assert.ok(wrong >= 3 && solutions.length - wrong >= 2, name);
  }
});

test("a check ticks off the kinds of fault one by one, before its verdict", () => {
  const { bytes, solutions } = exercises.find(({ name }) => name === "lose-no-order") ?? assert.fail();
  const checker = new Session(bytes, undefined, {}).checker(solutions[0]?.text ?? "");
  const ticks: number[] = [];
  let progress = checker.work(1);
  for (; !progress.verdict; progress = checker.work(1))
    if (progress.survived.length !== ticks.at(-1)) ticks.push(progress.survived.length);
  assert.equal(progress.verdict.failure, undefined);
  assert.deepEqual(ticks, [0, ...progress.verdict.survived.map((_, index) => index + 1)]);
});

describe("a verdict", () => {
  function failureOf(name: string, edit: (exercise: Exercise) => string): CheckFailure {
    const exercise = exercises.find((one) => one.name === name) ?? assert.fail(name);
    return check(exercise, edit(exercise)).failure ?? assert.fail("it passes");
  }
  const solutionOf = ({ solutions }: Exercise): string => solutions[0]?.text ?? "";

  test("says that an empty program has nothing to run", () => {
    assert.match(failureOf("lose-no-order", () => "").problem.en, /there is nothing to run/);
  });

  test("quotes an exception that only a Future has", () => {
    const commitsInWorker = ({ starter }: Exercise): string =>
      starter.replace("() -> handle(record)", "() -> { consumer.commitSync(); handle(record); }");
    assert.match(failureOf("worker-pool", commitsInWorker).exception?.en ?? "", /ConcurrentModificationException/);
  });

  test("names the poll that came too late", () => {
    const { starter } = exercises.find(({ name }) => name === "slow-work") ?? assert.fail();
    const { line = 0 } = failureOf("slow-work", () => starter);
    assert.match(starter.split("\n")[line - 1] ?? "", /consumer\.poll/);
  });

  test("names the step that repeats for ever", () => {
    const readsAllTopics = (exercise: Exercise): string =>
      solutionOf(exercise).replace(/consumer.subscribe.*?^}\);/ms, "");
    const [cause] = failureOf("pass-the-poison", readsAllTopics).causes;
    assert.match(cause?.en ?? "", /line 15 passed #\?! to the producer at least \d+ times/);
  });

  const historyOf = ({ history }: CheckFailure): string[] => history.map(({ en }) => en);

  test("has the history of the lost record", () => {
    assert.deepEqual(historyOf(failureOf("lose-no-order", ({ starter }) => starter)), [
      "line 2: polled order-2",
      "line 3: committed offset 2 of orders-0, past order-2",
      "the process was killed",
      "a new process started",
      "the consumer resumed at offset 2 of orders-0, past order-2",
    ]);
  });

  test("has the true result of each send", () => {
    const ignoresErrors = (it: Exercise): string => solutionOf(it).replace("error != null", "false");
    assert.deepEqual(historyOf(failureOf("send-before-exit", ignoresErrors)), [
      "line 4: passed order-1 to the producer",
      "the producer sent order-1 to the broker",
      "line 4: the send of order-1 failed with InvalidRecordException",
      "the program exited with status 0",
    ]);
  });

  test("shows the row that made the program skip a record", () => {
    const failure = failureOf("bill-once", (it) => solutionOf(it).replace("record.value()", '"order-1"'));
    assert.equal(historyOf(failure)[1], "line 6: found order-1 in the table bills, and inserted nothing");
  });

  test("shows a commit that is one too low", () => {
    const program = `while (running) for (var r : consumer.poll(Duration.ofMillis(200))) { handle(r);
      consumer.commitSync(Map.of(new TopicPartition(r.topic(), r.partition()), new OffsetAndMetadata(r.offset()))); }`;
    assert.match(historyOf(failureOf("lose-no-order", () => program)).join(), /line 2: committed .* itself/);
  });

  test("shows a transaction's offset that is one too low", () => {
    const program = `producer.initTransactions();
      while (running) for (var r : consumer.poll(Duration.ofMillis(200))) {
        producer.beginTransaction();
        producer.send(invoiceFor(r));
        var offsets = Map.of(new TopicPartition(r.topic(), r.partition()), new OffsetAndMetadata(r.offset()));
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        producer.commitTransaction();
      }`;
    const failure = failureOf("copy-exactly-once", () => `consumer.subscribe(List.of("orders")); ${program}`);
    assert.match(
      historyOf(failure).join(),
      /added to the transaction offset \d+ of orders-\d, which is order-\d+ itself/,
    );
  });

  test("says that auto.offset.reset has chosen the end for a new group", () => {
    const failure = failureOf("lose-no-order", (it) => solutionOf(it).replace('"earliest"', '"latest"'));
    assert.match(historyOf(failure).join(), /no offset was committed, so `auto.offset.reset=latest` chose offset/);
  });

  test("names the setting that turns idempotence off", () => {
    const program = `props.put("acks", "1");
      for (Order order : orders) producer.send(new ProducerRecord<>("orders", order.customer(), order.id()));`;
    assert.match(historyOf(failureOf("keep-the-order", () => program)).join(), /`acks=1`.*idempotence is off/);
  });

  test("shows a commit that moves the offset back", () => {
    const failure = failureOf(
      "lose-no-order",
      () => `for (int n = 0; n < 6; ) for (var r : consumer.poll(Duration.ZERO)) { handle(r); n++; }
      consumer.commitSync();
      consumer.commitSync(Map.of(new TopicPartition("orders", 1), new OffsetAndMetadata(1)));`,
    );
    assert.match(
      historyOf(failure).join("\n"),
      /line 2: committed .* past .*\nline 3: committed offset 1 of orders-1, back/,
    );
  });

  test("shows an exception of main, while a pool keeps the process alive", () => {
    const { exception, causes } = failureOf("slow-work", (it) =>
      solutionOf(it).replace("work.get();", "work = null; $&").replace("worker.shutdown();", ""),
    );
    assert.match(exception?.en ?? "", /^Exception in thread "main" java.lang.NullPointerException.*Billing.java:25/s);
    assert.match(causes.at(-1)?.en ?? "", /has not exited/);
  });

  test("mentions no response with acks=0", () => {
    const { causes } = failureOf("keep-the-order", ({ starter }) => `props.put("acks", "0");\n${starter}`);
    assert.match(causes[0]?.en ?? "", /^The connection closed right after the producer sent/);
  });
});

test("a broker's fault hits the partition that the program writes to, whichever topic is declared first", () => {
  const send = (partition: number): string =>
    `producer.send(new ProducerRecord<>("orders", ${partition}, "k", "order-${partition}")).get();`;
  const faultsWith = (fault: string, text: string): string[] | undefined => {
    const source = `cluster.node = [{ roles = ["broker"] }, { roles = ["broker"] }, { roles = ["broker"] }, { roles = ["controller"] }]
      topic = [{ name = "audit", assignment = [[1]] }, { name = "orders", assignment = [[1, 2], [3, 2]] }]
      client = [{ name = "Shop", kind = "producer", java = '${send(0)}' }]
      [exercise]
      client = "Shop"
      task = "Send the order."
      faults = ["${fault}"]
      requirement = [{ kind = "all-in", items.values = ["order-1"], in.topic = "orders", text = "{item} was lost." }]`;
    return check({ bytes: compile("ship", "ship.toml", source) }, text + send(1)).failure?.faults;
  };
  assert.deepEqual(faultsWith("failover", `props.put("acks", "1");`), ["failover"]);
  assert.deepEqual(faultsWith("failover", `producer.send(new ProducerRecord<>("audit", "a")).get();`), undefined);
  assert.deepEqual(
    faultsWith("outage", `props.putAll(Map.of("request.timeout.ms", 500, "delivery.timeout.ms", 1000));`),
    ["outage"],
  );
  assert.deepEqual(faultsWith("expiry", ""), ["expiry"]);
});

describe("a program that forwards records", () => {
  const source = `topic = [{ name = "orders" }, { name = "invoices" }]
    client = [
      { name = "Shop", kind = "producer", program = "repeat 3:\\n  await send(orders, order-{i})" },
      { name = "Billing", kind = "consumer", endless = true, tables = ["seen"], java = "consumer.close();" },
    ]
    [exercise]
    client = "Billing"
    task = "Write an invoice for each order."
    faults = ["crash"]
    [[exercise.requirement]]
    kind = "all-in"
    items.values = ["invoice-0", "invoice-1", "invoice-2"]
    in.topic = "invoices"
    text = "{item} was lost."`;
  const exercise = { bytes: compile("forward", "forward.toml", source), program: "Billing" };
  const subscribe = 'consumer.subscribe(List.of("orders"));';
  const forwards = (start: string, wait: string): string => `props.put("auto.offset.reset", "earliest");
    ${start}
    while (running) for (var order : consumer.poll(Duration.ofMillis(500)))
      producer.send(new ProducerRecord<>("invoices", order.value().replace("order", "invoice")))${wait};`;

  test("fails if the automatic commit can pass a send that it has not waited for", () => {
    const text = forwards(subscribe, "");
    const { summary, failure = assert.fail("it passes") } = check(exercise, text);
    assert.match(summary.en, /the automatic commit was due/);
    assert.match(failure.problem.en, /^invoice-\d was lost/);
    assert.match(failure.causes[0]?.en ?? "", /^The process crashed after the consumer committed .* automatically/);
    assertReplays(exercise, text, failure);
  });

  test("passes with automatic commits if it waits for each send", () => {
    assert.equal(check(exercise, forwards(subscribe, ".get()")).failure, undefined);
  });

  test("is told of a crash between two steps that have the same description", () => {
    const marksFirst = `props.put("auto.offset.reset", "earliest");
      ${subscribe}
      while (running) for (var order : consumer.poll(Duration.ofMillis(500))) {
        String invoice = order.value().replace("order", "invoice");
        if (db.contains("seen", invoice)) continue;
        for (String state : List.of("new", "sending")) db.put("seen", invoice, state);
        producer.send(new ProducerRecord<>("invoices", invoice)).get();
      }`;
    const cause = check(exercise, marksFirst).failure?.causes[0];
    assert.match(cause?.en ?? "", /^The process crashed right after line 6 wrote [^,]*$/);
  });

  test("is told that it reads its own records", () => {
    const { failure } = check(exercise, forwards("", ".get()"));
    assert.match(failure?.problem.en ?? "", /^The program reads invoices, to which it also sends/);
  });
});

describe("a program that counts records which are waiting at its start", () => {
  const counting = (fault: string, startAt = "1 s") => {
    const source = `topic = [{ name = "sales", partitions = 2 }]
      [[client]]
      name = "Shop"
      kind = "producer"
      java = 'for (int i = 0; i < 16; i++) producer.send(new ProducerRecord<>("sales", i % 2, "tea", "sale-" + i)); producer.close();'
      [[client]]
      name = "Counter"
      kind = "consumer"
      endless = true
      start_at = "${startAt}"
      tables = ["sold", "seen"]
      config = { "enable.auto.commit" = false, "auto.offset.reset" = "earliest", "session.timeout.ms" = 6000 }
      java = "consumer.close();"
      [exercise]
      client = "Counter"
      task = "Count each sale once."
      faults = ["${fault}"]
      requirement = [{ kind = "row", table = "sold", key = "tea", value = "16", text = "The count is {item}." }]`;
    return { bytes: compile("count", "count.toml", source), program: "Counter" };
  };
  const loop = (each: string): string => `int count = 0;
    consumer.subscribe(List.of("sales"));
    while (running) {
      for (var sale : consumer.poll(Duration.ofMillis(500))) { db.begin(); ${each} db.commit(); }
      consumer.commitSync();
    }`;
  const once = (update: string): string => loop(`if (db.insertIfAbsent("seen", sale.value(), "")) ${update};`);
  const ADD = 'db.add("sold", "tea", 1)';
  const STORED = '(db.contains("sold", "tea") ? Long.parseLong(db.get("sold", "tea")) : 0)';

  for (const [mistake, value] of [
    ["keeps the count in its memory", "++count"],
    ["reads the count and writes it back", `${STORED} + 1`],
  ])
    test(`fails with a second instance if it ${mistake}`, () => {
      const text = once(`db.put("sold", "tea", String.valueOf(${value}))`);
      for (const exercise of [counting("rebalance"), counting("rebalance", "0 s")]) {
        const failure = check(exercise, text).failure ?? assert.fail("it passes");
        assert.deepEqual(faultsOf(failure), ["rebalance"]);
        assert.match(failure.causes[0]?.en ?? "", /started at the same time as the first/);
        assertReplays(exercise, text, failure);
      }
    });

  test("passes with a second instance if the database adds", () => {
    assert.equal(check(counting("rebalance"), once(ADD)).failure, undefined);
  });

  test("passes with crashes, although a backlog changes the count", () => {
    const { failure, summary } = check(counting("crash"), once(ADD));
    assert.equal(failure, undefined);
    assert.match(summary.en, /2 without faults/);
  });

  test("is shown the crash in the middle of a long history", () => {
    const onlyLate = `if (++count > 8 || db.insertIfAbsent("seen", sale.value(), "")) ${ADD};`;
    const history = check(counting("crash"), loop(onlyLate)).failure?.history.map(({ en }) => en) ?? [];
    assert.match(history.join("\n"), /… \d+ more\nthe process was killed\n… \d+ more/);
  });
});

for (const exercise of exercises)
  describe(exercise.name, () => {
    const starter = { name: "the starter", text: exercise.starter, failure: STARTERS[exercise.name] };
    for (const { name, text, failure: expected } of [starter, ...exercise.solutions])
      test(`${name} ${expected ? "fails" : "passes"}`, () => {
        const { summary, failure } = check(exercise, text);
        if (!expected) return assert.deepEqual(failure, undefined);
        assert.ok(failure, summary.en);
        assert.match(failure.problem.en, expected.problem);
        assert.deepEqual(faultsOf(failure), expected.faults);
        assertReplays(exercise, text, failure);
      });
  });
