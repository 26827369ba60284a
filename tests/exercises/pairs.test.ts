// Programs that survive every single fault, and lose a record under a pair that chance would rarely choose.
import assert from "node:assert/strict";
import { test } from "node:test";

import { compile } from "../../www/pkg/steplog.js";
import { assertReplays, check } from "./exercises.ts";

interface Options {
  seed?: number;
  faults?: string[];
  places?: string;
}

/** The orders arrive one by one, so each poll of a fast program returns one. */
function notifications({
  seed = 1,
  faults = ["crash", "reject", "throw"],
  places = '{ topic = "messages", table = "unsent" }',
}: Options) {
  const source = `seed = ${seed}
    topic = [{ name = "orders" }, { name = "messages" }, { name = "dead-letters" }]
    [[client]]
    name = "Shop"
    kind = "producer"
    program = "wait 500 ms\\nrepeat 4 every 300 ms:\\n  await send(orders, order-{i})"
    [[client]]
    name = "Notifier"
    kind = "consumer"
    endless = true
    restart_after = ["1 s", "1 s", "1 s"]
    tables = ["unsent"]
    config = { "enable.auto.commit" = false, "auto.offset.reset" = "earliest", "session.timeout.ms" = 6000 }
    java = "consumer.close();"
    [exercise]
    client = "Notifier"
    task = "Send a message for each order, or keep it."
    faults = ${JSON.stringify(faults)}
    [[exercise.requirement]]
    kind = "all-in"
    items.values = ["message-0", "message-1", "message-2", "message-3"]
    in = ${places}
    text = "{item} was lost."`;
  return { bytes: compile("notify", "notify.toml", source), program: "Notifier" };
}

/** A poll loop. `each` sees `message` and its `record`. */
const loop = (before: string, each: string, after: string): string => `consumer.subscribe(List.of("orders"));
  while (running) {
    ${before}
    for (var order : consumer.poll(Duration.ofMillis(500))) {
      String message = order.value().replace("order", "message");
      var record = new ProducerRecord<String, String>("messages", message);
      ${each}
    }
    ${after}
  }`;
const orElse = (handler: string): string =>
  `try { producer.send(record).get(); } catch (ExecutionException e) { ${handler} }`;
const keep = (message: string): string => `db.put("unsent", ${message}, "rejected");`;
const COMMIT = "consumer.commitSync();";
const KEEP_ALL = `for (String message : rejected) ${keep("message")}`;
const collects = (after: string): string =>
  loop("List<String> rejected = new ArrayList<>();", orElse("rejected.add(message);"), after);
const deadLetter = 'producer.send(new ProducerRecord<>("dead-letters", message))';
const TWO_TOPICS = { places: '{ topic = ["messages", "dead-letters"] }' };

const WRONG: [name: string, text: string, faults: string[], options?: Options][] = [
  [
    "commits before its error handler runs",
    collects(`${COMMIT}\n${KEEP_ALL}`),
    ["reject", "crash"],
    { faults: ["crash", "reject"] },
  ],
  [
    "handles an error in a callback, which swallows exceptions",
    loop(
      "",
      `producer.send(record, (sent, e) -> { if (e != null) ${keep("message")} });`,
      `producer.flush(); ${COMMIT}`,
    ),
    ["reject", "throw"],
  ],
  [
    "does not wait for its dead letter",
    loop("", orElse(`${deadLetter}; producer.flush();`), COMMIT),
    ["reject", "reject"],
    TWO_TOPICS,
  ],
  [
    "remembers only the last failure of a poll",
    loop(
      "String failed = null; boolean hasOrder = false;",
      `hasOrder = true; ${orElse("failed = message;")}`,
      // The first poll returns one order, and the others arrive during the sleep.
      `if (failed != null) ${keep("failed")}\n${COMMIT} if (hasOrder) Thread.sleep(1000);`,
    ),
    ["reject", "reject"],
  ],
  [
    "checks only the last send of a poll",
    loop(
      "Future<RecordMetadata> sent = null; String last = null;",
      "sent = producer.send(record); last = message; producer.flush();",
      `if (sent != null) try { sent.get(); } catch (ExecutionException e) { ${keep("last")} }\n${COMMIT}`,
    ),
    ["crash", "reject"],
  ],
];

for (const [name, text, faults, options] of WRONG)
  test(`a program that ${name} fails with every seed`, () => {
    for (const seed of [1, 4, 7]) {
      const exercise = notifications({ ...options, seed });
      const failure = check(exercise, text).failure ?? assert.fail(`it passes with the seed ${seed}`);
      assert.match(failure.problem.en, /^message-\d was lost/);
      assert.deepEqual(failure.faults, faults);
      assertReplays(exercise, text, failure);
    }
  });

test("a program that commits after its error handler passes", () => {
  assert.equal(check(notifications({}), collects(`${KEEP_ALL}\n${COMMIT}`)).failure, undefined);
});

test("a program that waits for its dead letter passes", () => {
  assert.equal(check(notifications(TWO_TOPICS), loop("", orElse(`${deadLetter}.get();`), COMMIT)).failure, undefined);
});

test("each topic of a list must be declared", () => {
  assert.throws(
    () => notifications({ places: '{ topic = ["messages", "dead-leters"] }' }),
    /there is no \[\[topic]] `dead-leters`.*dead-letters/s,
  );
});
