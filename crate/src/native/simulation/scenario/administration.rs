//! Administration during the faults: config changes, and a topic that is deleted and created again while it is in use.

use super::{BROKERS, Scenario, TOPIC};

pub(super) const SCRATCH_TOPIC: &str = "scratch";

/// Changes that must not affect any guarantee.
const TOPIC_CHANGES: &[&str] = &[
    "segment.ms=300",
    "segment.ms=null",
    "flush.messages=1",
    "index.interval.bytes=1",
    "message.timestamp.type=LogAppendTime",
    "retention.ms=3600000",
];

impl Scenario {
    /// Adds the scratch topic, a producer for it, and the admin client that makes the changes.
    pub(super) fn administration(&mut self) {
        self.topic(SCRATCH_TOPIC, 1, 1);
        // The last send is needed because, as in Kafka, a follower that has truncated its log learns an idle
        // partition's high watermark only with the next record.
        let sends = format!(
            "repeat 25 every 300 ms:\n  send({SCRATCH_TOPIC}, s{{i}})\nwait until reached(scratch_ready)\n\
             send({SCRATCH_TOPIC}, last, partition 0)\nclose\n"
        );
        let timeouts = "\"max.block.ms\" = 1000\n\"request.timeout.ms\" = 1000\n\"delivery.timeout.ms\" = 2000\n";
        self.client("scratch_writer", "producer", &sends, timeouts);

        let create = format!("create_topic({SCRATCH_TOPIC}, partitions 1, replication_factor 3)");
        let mut program = String::new();
        for _ in 0..3 + self.rng.below(5) {
            let calls = match self.rng.below(7) {
                0..3 => vec![format!("delete_topic({SCRATCH_TOPIC})"), create.clone()],
                3 => vec![format!("create_partitions({SCRATCH_TOPIC}, 2)")],
                4 => vec![format!("alter_config(node {}, log.roll.ms=700)", 1 + self.rng.below(BROKERS))],
                _ => vec![format!("alter_config({TOPIC}, {})", self.one_of(TOPIC_CHANGES))],
            };
            for call in calls {
                let wait = self.one_of(&[1, 300, 800, 1500]);
                program += &format!("wait {wait} ms\n{call}\n  on error: print \"{{class}}\"\n");
            }
        }

        // At the end, create the topic once more, because a delayed request may have deleted it again. Then check that
        // all replicas have the same records, so that none has kept those of a deleted topic.
        program += &format!(
            "wait for recovery\n{create}\n  on error: print \"{{class}}\"\nreach scratch_ready\nwait for scratch_writer\n\
             wait until count(isr({SCRATCH_TOPIC}-0)) == {BROKERS}\n\
             wait until count(distinct(digest({SCRATCH_TOPIC}-0))) == 1\nclose\n"
        );
        self.client("operator", "admin", &program, "");
    }
}
