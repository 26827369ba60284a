// Parts of the chapters that the page and `steplog check` are tested with.

/** Five records, and a crash after the third, as in tests/oracle/facts/at-most-once.json. */
export const CRASH_LAB = `knob = [{ name = "batch", values = ["5", "2"] }]
topic = [{ name = "t" }]
fault = [{ kind = "kill", client = "Ledger", when = "handled.count == 3", start_after = "100 ms" }]
fact = [{ name = "handled", is = "handled.count", expected = 3 }]
[[client]]
name = "Shop"
kind = "producer"
program = "repeat 5:\\n  send(t, v{i})\\nclose"
[[client]]
name = "Ledger"
kind = "consumer"
start_at = "500 ms"
config = { group.instance.id = "a", max.poll.records = { knob = "batch", 5 = 5, 2 = 2 } }
`;

const POLL = 'consumer.subscribe(List.of("t"));\nvar records = consumer.poll(Duration.ofSeconds(3));\n';
const HANDLE = "for (var record : records)\n    handle(record);\n";
export const COMMITS_FIRST = `${POLL}consumer.commitSync();\n${HANDLE}`;
export const COMMITS_LAST = `${POLL}${HANDLE}consumer.commitSync();\n`;

export const tool = (name: string, options: string): string =>
  `kafka-${name}.sh --bootstrap-server localhost:9092 ${options}`;
