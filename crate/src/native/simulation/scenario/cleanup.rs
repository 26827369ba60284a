//! Retention and compaction during the faults: a compacted table, a topic that expires, and the internal topics.

use super::groups::{indent, try_catch};
use super::{BROKERS, EXPIRING_TOPIC, Producer, Scenario, TABLE_READER, TABLE_TOPIC, TABLE_WRITER, Workload};

/// Longer than any outage. As in Kafka, a replica that is down for longer misses tombstones and transaction markers.
const DELETE_RETENTION_MS: u64 = 20_000;

/// Broker keys that make the log cleaner and retention run several times within a run.
pub(super) fn broker_config(seed: u64) -> String {
    // Half of the seeds get an offset map that holds only four keys, so that the cleaner's passes end early.
    let map_bytes = if seed.is_multiple_of(2) { 120 } else { 1 << 20 };
    format!(
        r#""log.initial.task.delay.ms" = 0
"log.retention.check.interval.ms" = 400
"log.segment.delete.delay.ms" = 700
"log.cleaner.backoff.ms" = 300
"log.cleaner.min.cleanable.ratio" = "0.01"
"log.cleaner.dedupe.buffer.size" = {map_bytes}
"log.cleaner.delete.retention.ms" = {DELETE_RETENTION_MS}
"#
    )
}

impl Scenario {
    /// Adds the expiring topic with its producer, and the compacted table with its writer and readers.
    pub(super) fn cleanup(&mut self, workload: Workload) {
        let limit = self.one_of(&["\"retention.ms\" = 1500", "\"retention.bytes\" = 600"]);
        self.topic_with(EXPIRING_TOPIC, 1, &format!("\"min.insync.replicas\" = 2, \"segment.ms\" = 400, {limit}"));
        self.producer(Producer {
            name: 'e',
            topic: EXPIRING_TOPIC,
            partitions: 1,
            acks: "all",
            in_flight: 1,
            intervals_ms: &[100, 300],
        });

        let bytes = self.one_of(&[300, 1000]);
        let lag = self.one_of(&[0, 0, 800]);
        let config = format!(
            "\"min.insync.replicas\" = 2, \"cleanup.policy\" = \"compact\", \"internal.segment.bytes\" = {bytes}, \
             \"segment.ms\" = 500, \"min.compaction.lag.ms\" = {lag}, \"flush.ms\" = {}",
            self.one_of(&[200, 3_600_000])
        );
        self.topic_with(TABLE_TOPIC, 1, &config);
        self.table_writer(workload == Workload::Pipeline);

        let in_sync = format!("wait for reader\nwait until count(isr({TABLE_TOPIC}-0)) == {BROKERS}\nclose\n");
        self.client("table_recovery", "admin", &in_sync, "");

        let read_committed = "\"isolation.level\" = \"read_committed\"\n";
        // The consumer that follows the table is left out if there is a consumer group. That group's supervisor reads
        // `polled`, which has no value once a repeated tombstone was polled.
        if workload != Workload::Group {
            let tail = format!("assign({TABLE_TOPIC}-0, earliest)\nrepeat 20 every 700 ms:\n  poll 100 ms\nclose\n");
            let config = format!("{read_committed}\"max.partition.fetch.bytes\" = 1\n");
            self.client("table_tail", "consumer", &tail, &config);
        }

        let read = format!("wait for {TABLE_WRITER}\nwait for e\nwait 3 s\ndrain({TABLE_TOPIC})\nclose\n");
        self.client(TABLE_READER, "consumer", &read, read_committed);
    }

    /// Overwrites and deletes keys during the faults. After the delete horizon it writes again, which triggers the passes
    /// that remove tombstones and markers.
    fn table_writer(&mut self, is_transactional: bool) {
        let send = |key: &str, value: &str| format!("send({TABLE_TOPIC}, \"{key}\", {value})\n");
        let in_transaction = |sends: String, end: &str| {
            if is_transactional {
                try_catch(&format!("init_transactions\nbegin_transaction\n{sends}flush\n{end}\n"), "restart\n")
            } else {
                sends + "flush\n"
            }
        };

        let writes = send("k{i % 11}", "v{i}") + &send("k{i % 3}", "w{i}") + &send("k{i % 7}", "null");
        let mut iteration = in_transaction(writes, "commit_transaction");
        if is_transactional {
            iteration +=
                &in_transaction(send("k{i % 13}", "aborted{i}") + &send("k{i % 5}", "null"), "abort_transaction");
        }

        let filler = in_transaction(send("filler", "f{i}"), "commit_transaction");
        let program = format!(
            "repeat {} every 400 ms:\n{}wait for table_recovery\n\
             wait {DELETE_RETENTION_MS} ms\nrepeat 4 every 900 ms:\n{}close\n",
            15 + self.rng.below(10),
            indent(&iteration),
            indent(&filler),
        );

        let id = if is_transactional { "\"transactional.id\" = \"table\"\n" } else { "" };
        self.client(TABLE_WRITER, "producer", &program, id);
    }
}
