//! Consumer and transaction statements as Java.

use super::{indent, java_partition, java_string};
use crate::experiment::program::{
    ConsumerCall, Offsets, On, POLL_UNTIL_TIMEOUT, PollGoal, Program, Step, TransactionCall,
};

impl Program {
    pub(super) fn java_consumer_call(&self, step: &Step, call: &ConsumerCall, depth: usize) -> Vec<String> {
        let lines = match call {
            ConsumerCall::Subscribe(topics) => {
                let topics: Vec<String> = topics.iter().map(|topic| java_string(topic)).collect();
                self.java_subscribe(step, &format!("List.of({})", topics.join(", ")), depth)
            }
            ConsumerCall::SubscribePattern(pattern) => {
                self.java_subscribe(step, &format!("Pattern.compile({})", java_string(pattern)), depth)
            }
            ConsumerCall::Unsubscribe => vec!["consumer.unsubscribe();".to_string()],
            ConsumerCall::PollUntil(goal) => self.java_poll_until(step, goal),
            ConsumerCall::CommitSync(offsets) => {
                vec![format!("consumer.commitSync({});", java_offsets(offsets).unwrap_or_default())]
            }
            ConsumerCall::CommitAsync(offsets) => return self.java_commit_async(step, offsets, depth),
            ConsumerCall::SeekToTimestamp { partition, timestamp } => {
                let partition = java_partition(&partition.topic, partition.partition);
                vec![
                    format!(
                        "consumer.offsetsForTimes(Map.of({partition}, {timestamp}L)).forEach((partition, found) -> {{"
                    ),
                    "    if (found == null) consumer.seekToEnd(List.of(partition));".to_string(),
                    "    else consumer.seek(partition, found.offset());".to_string(),
                    "});".to_string(),
                ]
            }
            ConsumerCall::SeekToCommitted => vec![
                "consumer.committed(consumer.assignment()).forEach((partition, offset) -> {".to_string(),
                "    if (offset == null) consumer.seekToBeginning(List.of(partition));".to_string(),
                "    else consumer.seek(partition, offset);".to_string(),
                "});".to_string(),
            ],
        };
        self.java_blocking_call(lines, &step.callbacks, depth)
    }

    fn java_subscribe(&self, step: &Step, topics: &str, depth: usize) -> Vec<String> {
        if !step.callbacks.iter().any(|callback| On::REBALANCE.contains(&callback.on)) {
            return vec![format!("consumer.subscribe({topics});")];
        }
        let mut lines = vec![format!("consumer.subscribe({topics}, new ConsumerRebalanceListener() {{")];
        for (on, method) in On::REBALANCE.into_iter().zip(["Assigned", "Revoked", "Lost"]) {
            lines.push(format!("    public void onPartitions{method}(Collection<TopicPartition> partitions) {{"));
            lines.extend(self.java_actions(&step.callbacks, on, depth).iter().map(|line| indent(2, line)));
            lines.push("    }".to_string());
        }
        lines.push("});".to_string());
        lines
    }

    fn java_poll_until(&self, step: &Step, goal: &PollGoal) -> Vec<String> {
        let unfinished = match goal {
            PollGoal::Records(count) => format!("records.size() < {count}"),
            PollGoal::Assigned => "consumer.assignment().isEmpty()".to_string(),
            PollGoal::CaughtUp => "!isAtEndOffsets(consumer)".to_string(),
            PollGoal::Condition(_) => format!("!({})", self.java_condition(step, "until")),
        };
        vec![
            "records = new ArrayList<>();".to_string(),
            format!("do consumer.poll(Duration.ofMillis({})).forEach(records::add);", POLL_UNTIL_TIMEOUT.as_ms()),
            format!("while ({unfinished});"),
        ]
    }

    fn java_commit_async(&self, step: &Step, offsets: &Offsets, depth: usize) -> Vec<String> {
        let offsets = java_offsets(offsets).map(|offsets| offsets + ", ");
        if step.callbacks.is_empty() {
            return vec![format!(
                "consumer.commitAsync({});",
                offsets.map(|offsets| offsets + "null").unwrap_or_default()
            )];
        }
        let mut lines = vec![format!("consumer.commitAsync({}(offsets, exception) -> {{", offsets.unwrap_or_default())];
        lines.extend(self.java_callback_body(&step.callbacks, depth));
        lines.push("});".to_string());
        lines
    }
}

pub(super) fn java_transaction_call(call: &TransactionCall) -> String {
    match call {
        TransactionCall::Init => "producer.initTransactions();".to_string(),
        TransactionCall::Begin => "producer.beginTransaction();".to_string(),
        TransactionCall::SendOffsets(offsets) => {
            let offsets = java_offsets(offsets).unwrap_or_else(|| "nextOffsets(records)".to_string());
            format!("producer.sendOffsetsToTransaction({offsets}, consumer.groupMetadata());")
        }
        TransactionCall::Commit => "producer.commitTransaction();".to_string(),
        TransactionCall::Abort => "producer.abortTransaction();".to_string(),
    }
}

/// The map to commit, unless it is the default.
fn java_offsets(offsets: &Offsets) -> Option<String> {
    let (partition, offset) = match offsets {
        Offsets::Polled => return None,
        Offsets::Record => {
            ("new TopicPartition(record.topic(), record.partition())".to_string(), "record.offset() + 1".to_string())
        }
        Offsets::Explicit(partition, offset) => {
            (java_partition(&partition.topic, partition.partition), format!("{offset}L"))
        }
    };
    Some(format!("Map.of({partition}, new OffsetAndMetadata({offset}))"))
}
