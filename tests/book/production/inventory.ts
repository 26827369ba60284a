// Every Java program of the book, with the scenario that it must pass, or the reason why it has none.
import { splitListing } from "../../java/book/samples.ts";
import { GROUP, type Inventory, RESTARTED, type Requirement, SESSION, SHARE_GROUP, type Scenario } from "./scenario.ts";

/** `rebalance` and `pause` start a second instance. */
const OF_PROCESS = ["crash", "shutdown", "rebalance", "pause"];
const OF_REQUESTS = ["lost-response", "slow"];
const OF_HANDLE = ["throw", "hang"];
const OF_SENDS = ["reject", "outage"];

export const HANDLED = { handled: true };
export const allIn = (items: object, where: object): Requirement => ({ kind: "all-in", items, in: where });
export const noneIn = (items: object, where: object): Requirement => ({ kind: "none-in", items, in: where });
export const once = (items: object): Requirement => ({ kind: "no-duplicates", items });
const same = (one: object, other: object): Requirement[] => [allIn(one, other), allIn(other, one)];
const committed = (topic: string): Requirement => ({ kind: "committed", group: GROUP, topic });

/** A job may fail under a fault, but not silently. */
const doneOrFailed = (requirement: Requirement): Requirement[] => [
  { ...requirement, without_faults: true },
  { ...requirement, unless_error: true },
];

const RECORD = "ConsumerRecord<String, String> record";
const PROCESS = `void process(${RECORD}) { handle(record); }`;
const TRANSACTIONAL = `String instance = UUID.randomUUID().toString();
  props.put("transaction.timeout.ms", 3000);`;
const attempt = (name: string): string => `boolean ${name}(${RECORD}) {
  try { handle(record); return true; } catch (RuntimeException e) { return false; }
}`;

function inLoop(code: string): string {
  const { preparation, body } = splitListing(code);
  return `${preparation}while (running) {\n${body}}`;
}

/** Adds `handle` after the first print statement, which stands for the work. */
const handling = (record: string) => (code: string) => code.replace(/System\.out\.[^;]+;/, `$& handle(${record});`);

type Records = NonNullable<Scenario["records"]>;

const RECORDS: Records = [
  [0, "a", "10"],
  [0, "b", "20"],
  [1, "c", "40"],
];
const VALID = { values: RECORDS.map(([, , value]) => value) };
const INVALID = { values: ["bad"] };
const WITH_INVALID: Records = [[0, "d", "bad"], ...RECORDS];
export const WITH_REPEAT: Records = [...RECORDS, [1, "a", "10"]];

/** A crash loses the records that a job has in memory, as the text says. */
const job = (changes: Partial<Scenario>): Scenario => ({
  outputs: ["orders"],
  faults: [...OF_REQUESTS, ...OF_SENDS],
  requirements: doneOrFailed(allIn({ values: ["tea"] }, { topic: "orders" })),
  ...changes,
});

/** The text says that these do not act on a failed send, so they survive only an outage that ends before it expires. */
const IGNORES_RESULT = job({
  faults: [...OF_REQUESTS, "outage"],
  requirements: [{ ...allIn({ values: ["tea"] }, { topic: "orders" }), without_faults: ["expiry"] }],
});

export const atLeastOnce = (input: string, changes: Partial<Scenario> = {}): Scenario => ({
  input,
  records: RECORDS,
  faults: [...OF_PROCESS, ...OF_HANDLE, ...OF_REQUESTS],
  requirements: [allIn(VALID, HANDLED), committed(input)],
  ...changes,
});

const AT_MOST_ONCE = atLeastOnce("orders", {
  requirements: [once(HANDLED), { ...allIn(VALID, HANDLED), without_faults: true }],
});

const forwarding = (input: string, topic: string, changes: Partial<Scenario>): Scenario => ({
  input,
  records: WITH_INVALID,
  outputs: [topic],
  faults: [...OF_PROCESS, ...OF_HANDLE, ...OF_REQUESTS, ...OF_SENDS],
  requirements: [
    allIn(VALID, HANDLED),
    ...same(INVALID, { topic }),
    { kind: "copies", topic, from: input },
    committed(input),
  ],
  ...changes,
});

/** `method` makes the output for a record. */
const exactlyOnce = (method: string, setup = ""): Scenario =>
  atLeastOnce("orders", {
    outputs: ["payments"],
    aborted: "80",
    setup: `${setup}
      ProducerRecord<String, String> ${method}(${RECORD}) {
        handle(record);
        return new ProducerRecord<>("payments", record.value());
      }`,
    faults: [...OF_PROCESS, ...OF_HANDLE, ...OF_REQUESTS, ...OF_SENDS],
    requirements: [...same(VALID, { topic: "payments" }), once({ topic: "payments" }), committed("orders")],
  });

const oneRowEach = (table: string, values = RECORDS.map(([, key]) => key)): Partial<Scenario> => ({
  tables: [table],
  requirements: [allIn({ values }, { table }), once({ table })],
});

/** The checker has no faults of a share consumer's requests. */
const shareGroup = (input: string, changes: Partial<Scenario>): Scenario => ({
  input,
  records: RECORDS,
  client: { kind: "share-consumer", config: { "group.id": SHARE_GROUP, "fetch.max.wait.ms": 2000 } },
  faults: [...OF_PROCESS, ...OF_HANDLE],
  requirements: [allIn(VALID, HANDLED)],
  ...changes,
});

/** Each process has a transfer of its own, and stores its id in the table that the printed outcome names. */
export const TRANSFER = job({
  outputs: ["debits", "credits"],
  tables: ["committed", "aborted", "printed"],
  setup: `String id = UUID.randomUUID().toString();
    var debit = new ProducerRecord<>("debits", "card-1", id);
    var credit = new ProducerRecord<>("credits", "card-2", id);
    String instance = "1";`,
  complete: (code) => code.replace(/System\.out\.println\((.+)\);/, 'db.put($1, id, ""); db.put("printed", $1, "");'),
  faults: [...OF_PROCESS, ...OF_REQUESTS, ...OF_SENDS],
  requirements: [
    ...same({ topic: "debits" }, { topic: "credits" }),
    once({ topic: "debits" }),
    allIn({ table: "committed" }, { topic: "debits" }),
    noneIn({ table: "aborted" }, { topic: "debits" }),
    { ...allIn({ values: ["committed"] }, { table: "printed" }), without_faults: true },
  ],
});

/** By the id of the listing's lab. java-listings.test.ts checks what each prints. */
export const LISTINGS: Inventory = {
  "first-send": IGNORES_RESULT,
  callback: job({
    tables: ["failed"],
    setup: `var record = new ProducerRecord<>("orders", "kim", "tea");
      var failedOrders = new ConcurrentLinkedQueue<ProducerRecord<String, String>>();`,
    complete: (code) => `${code} for (var order : failedOrders) db.put("failed", order.value(), "");`,
    requirements: [
      allIn({ values: ["tea"] }, { topic: "orders", table: "failed" }),
      noneIn({ table: "failed" }, { acknowledged: true }),
    ],
  }),
  "explicit-partition": IGNORES_RESULT,
  partitioner: job({
    partitions: 1,
    tables: ["jobs"],
    complete: (code) => `${code} db.put("jobs", "done", "");`,
    faults: [...OF_REQUESTS, ...OF_SENDS, "retriable-error"],
    requirements: doneOrFailed(allIn({ values: ["a", "done"] }, { topic: "orders", table: "jobs" })),
  }),
  interceptor: IGNORES_RESULT,
  "first-poll": atLeastOnce("orders", {
    complete: handling("record"),
    client: { config: SESSION, fixed: Object.keys(SESSION) },
  }),
  rewind: atLeastOnce("orders"),
  "commit-first": { ...AT_MOST_ONCE, setup: PROCESS, complete: inLoop },
  "process-first": atLeastOnce("payments", { setup: PROCESS, complete: inLoop }),
  "finished-offsets": atLeastOnce("payments"),
  "processed-ids": atLeastOnce("payments", {
    tables: ["accounts"],
    setup: 'int balance() { return Integer.parseInt(db.rows("accounts").getOrDefault("shop", "0")); }',
    complete: inLoop,
    faults: [...OF_PROCESS, "throw", ...OF_REQUESTS],
    requirements: [{ kind: "row", table: "accounts", key: "shop", value: "70" }, committed("payments")],
  }),
  reconciliation: "It only reads two tables, so no fault applies.",
  transfer: TRANSFER,
  transform: { ...exactlyOnce("paymentFor", TRANSACTIONAL), complete: inLoop },
  "stored-offsets": atLeastOnce("orders", { faults: [...OF_PROCESS, "throw"], ...oneRowEach("sales", VALID.values) }),
  "outbox-table": {
    tables: ["orders", "outbox"],
    outputs: ["orders"],
    client: RESTARTED,
    setup: 'String id = UUID.randomUUID().toString(); String keysInTopic() { return ""; }',
    // The checker compares a table's keys with a topic's values.
    complete: (code) => code.replaceAll('"tea"', "id"),
    faults: [...OF_PROCESS, "throw", ...OF_REQUESTS, ...OF_SENDS],
    requirements: same({ table: "orders" }, { topic: "orders" }),
  },
  lag: "It only reads offsets, so no fault applies.",
  keys: "It demonstrates a badly chosen key.",
  "more-partitions": "An operator runs it once, and no fault applies to an admin request.",
  workers: atLeastOnce("parcels", {
    records: [
      [0, "a", "10"],
      [0, "a", "20"],
      [1, "b", "40"],
    ],
    tables: ["overtaking"],
    setup: `static final Map<String, String> unfinished = new ConcurrentHashMap<>();
      void callCarrier(${RECORD}) {
        if (unfinished.put(record.key(), record.value()) != null) db.put("overtaking", record.value(), "");
        handle(record);
        unfinished.remove(record.key());
      }`,
    requirements: [allIn(VALID, HANDLED), noneIn(VALID, { table: "overtaking" }), committed("parcels")],
  }),
  "dead-letters": forwarding("payments", "dead-letters", {
    complete: (code) => inLoop(handling("record")(code)),
  }),
  unreadable: atLeastOnce("payments", {
    records: WITH_INVALID,
    throwingSetup: 'isRegistryDown = db.insertIfAbsent("starts", "first", "");',
    setup: `public static class Amounts implements Deserializer<String> {
        public String deserialize(String topic, byte[] bytes) {
          String amount = Integer.valueOf(new String(bytes)).toString();
          if (isRegistryDown) throw new SerializationException("No schema", new IOException("Connection refused"));
          return amount;
        }
      }
      static boolean isRegistryDown;
      props.put("value.deserializer", Amounts.class);
      ${PROCESS}`,
  }),
  retries: atLeastOnce("parcels-retry"),
  outage: atLeastOnce("orders", {
    setup: `static int attempts;
      ${attempt("tryHandle")}
      boolean trySave(${RECORD}) { return ++attempts > 1 && tryHandle(record); }
      boolean isDatabaseUp() { return true; }`,
  }),
  photos: "It only demonstrates two settings.",
  packers: shareGroup("parcels", { complete: handling("parcel") }),
  renewal: shareGroup("labels", { setup: `void print(${RECORD}) { handle(record); }` }),
  acknowledgements: shareGroup("payments", {
    records: WITH_INVALID,
    outputs: ["dead-letters"],
    faults: [...OF_PROCESS, ...OF_HANDLE, ...OF_SENDS],
    requirements: [
      allIn(VALID, HANDLED),
      ...same(INVALID, { topic: "dead-letters" }),
      { kind: "copies", topic: "dead-letters", from: "payments" },
    ],
    setup: `void book(${RECORD}) throws IOException {
      if (Integer.parseInt(record.value()) == 20 && record.deliveryCount().get() == 1) throw new IOException();
      handle(record);
    }`,
  }),
  "unique-key": shareGroup("events", { records: WITH_REPEAT, complete: handling("event"), ...oneRowEach("events") }),
};

const MISTAKE = "It is the mistake that its lesson shows.";
const AUTO_COMMIT = "The chapter says when automatic commits skip records, and advises against them.";
const PARSE = `void parse(${RECORD}) { Integer.parseInt(record.value()); }`;

/** By the lesson, the client and the knob values. */
export const LESSONS: Inventory = {
  "advertised-listeners Shop localhost": "It is the same program as with broker-1, and only the broker differs.",
  "advertised-listeners Shop broker-1": IGNORES_RESULT,
  "at-least-once Consumer partial": MISTAKE,
  "at-least-once Consumer each": atLeastOnce("payments"),
  "at-least-once Consumer batch": atLeastOnce("payments"),
  "at-most-once Consumer before": AT_MOST_ONCE,
  "at-most-once Consumer after": atLeastOnce("orders"),
  "at-most-once Consumer auto": AUTO_COMMIT,
  "auto-commit Consumer poll": MISTAKE,
  "auto-commit Consumer close": MISTAKE,
  "auto-commit Consumer crash": AUTO_COMMIT,
  "auto-commit Consumer manual": atLeastOnce("clicks"),
  "database-writes App none": MISTAKE,
  "database-writes App offsets": atLeastOnce("orders", {
    faults: [...OF_PROCESS, ...OF_HANDLE],
    ...oneRowEach("sales"),
  }),
  "database-writes App key": atLeastOnce("orders", {
    setup: `${TRANSACTIONAL} props.put("transactional.id", instance);`,
    commitsEachRecord: true,
    ...oneRowEach("sales"),
  }),
  "poison-record Ledger restart": MISTAKE,
  "poison-record Ledger skip": atLeastOnce("payments", { records: WITH_INVALID, setup: PARSE }),
  "poison-record Ledger dead-letter": forwarding("payments", "payments.dlt", { setup: PARSE }),
  "retry-topics Tracker in-place": atLeastOnce("parcels", { setup: attempt("tryHandle") }),
  "retry-topics Tracker topic": forwarding("parcels", "retry", {
    setup: `boolean tryHandle(${RECORD}) {
      if (record.value().equals("bad")) return false;
      handle(record);
      return true;
    }`,
  }),
  "retry-topics Retrier topic": atLeastOnce("retry"),
  "worker-threads Shipping any queued": MISTAKE,
  "worker-threads Shipping any finished": MISTAKE,
  "worker-threads Shipping key queued": MISTAKE,
  "worker-threads Shipping key finished": atLeastOnce("shipments"),
};

const JOB = "It is in no group. tests/exercises/production.test.ts checks it under faults.";

/** By the exercise. */
export const SOLUTIONS: Inventory = {
  "send-before-exit": JOB,
  "survive-a-failover": JOB,
  "keep-the-order": JOB,
  outbox: JOB,
  "lose-no-order": atLeastOnce("orders"),
  "bill-once": atLeastOnce("orders", oneRowEach("bills", VALID.values)),
  "pass-the-poison": forwarding("orders", "dead-letters", {
    setup: `public static class Amounts implements Deserializer<String> {
        public String deserialize(String topic, byte[] bytes) { return Integer.valueOf(new String(bytes)).toString(); }
      }
      props.put("value.deserializer", Amounts.class);`,
  }),
  "slow-work": atLeastOnce("orders"),
  "worker-pool": atLeastOnce("orders"),
  "copy-exactly-once": exactlyOnce("invoiceFor"),
};
