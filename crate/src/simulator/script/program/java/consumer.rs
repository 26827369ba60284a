//! Translates a consumer's calls to Java, and what it does with its records: `handle`, its workers and the database.
//!
//! The Java variable `records` holds the result of the last poll. `kept` is always the index of a named result in the
//! program, under which `handle` counts its records.
//!
//! [`Writer::show`] adds a line to both the listing and the complete program, and [`Writer::hide`] only to the latter.
//! [`Writer::call`] and [`Writer::guarded`] show a call together with the step's `on ok` and `on error` lines.

use super::source::{list, number, partition, string};
use super::writer::{Writer, handles, milliseconds, text};
use crate::protocol::node::Duration;
use crate::simulator::script::program::{
    ConsumerCall, DatabaseCall, Insert, Offsets, On, POLL_UNTIL_TIMEOUT, PollGoal, Row, StartAt, StatementKind, Step,
    TransactionCall, WorkersCall,
};

const NEW_RECORDS: &str = "records = new ArrayList<>();";

impl Writer<'_> {
    /// Whether the program needs the variable `records`.
    pub(crate) fn uses_records(&self) -> bool {
        self.has(|what| {
            matches!(
                what,
                StatementKind::ForEachRecord { .. }
                    | StatementKind::Handle { .. }
                    | StatementKind::Drain { .. }
                    | StatementKind::Consumer(ConsumerCall::PollUntil(PollGoal::Records(_)))
                    | StatementKind::Transaction(TransactionCall::SendOffsets(Offsets::Polled))
            )
        })
    }

    /// Whether `records` must be a `List`, because it gathers several polls or a loop indexes it. Otherwise it is
    /// whatever one `poll()` returned.
    pub(crate) fn collects_records(&self) -> bool {
        let mut steps = self.program.steps.iter().enumerate();
        steps.any(|(index, step)| match step.what {
            StatementKind::Drain { .. } | StatementKind::Consumer(ConsumerCall::PollUntil(_)) => true,
            StatementKind::ForEachRecord { .. } => self.counts_iterations(index),
            _ => false,
        })
    }

    pub(crate) fn poll(&mut self, step: &Step, timeout: Duration) {
        let poll = poll_call(timeout);
        self.guarded(step, &mut |writer| {
            if !writer.uses_records() {
                writer.show(&format!("{poll};"));
            } else if !writer.collects_records() {
                writer.show(&format!("records = {poll};"));
            } else {
                writer.show_preamble(NEW_RECORDS);
                writer.show(&format!("{poll}.forEach(records::add);"));
            }
        });
    }

    /// A loop that polls while the Java condition `unfinished` holds.
    fn poll_while(&mut self, unfinished: &str) {
        let mut poll = poll_call(POLL_UNTIL_TIMEOUT);
        if self.uses_records() {
            self.show_preamble(NEW_RECORDS);
            poll += ".forEach(records::add)";
        }

        self.show_preamble("do {");
        self.show(&format!("{poll};\n}} while ({unfinished});"));
    }

    pub(crate) fn drain(&mut self, topic: &str) {
        self.show(&format!("consumer.assign(partitionsOf({}));", string(topic)));
        self.show("consumer.seekToBeginning(consumer.assignment());");
        self.poll_while("!isCaughtUp()");
        self.hide("records.forEach(read -> printRecord(\"read\", read));");
    }

    pub(crate) fn seek(&mut self, step: &Step, topic: &str, index: i32, to: StartAt) {
        let partition = partition(topic, index);
        let java = match to {
            StartAt::Beginning => format!("consumer.seekToBeginning(List.of({partition}));"),
            StartAt::End => format!("consumer.seekToEnd(List.of({partition}));"),
            StartAt::Offset(offset) => format!("consumer.seek({partition}, {});", number(offset)),
        };
        self.call(step, &java);
    }

    pub(crate) fn consumer_call(&mut self, step: &Step, call: &ConsumerCall) {
        let java = match call {
            ConsumerCall::Subscribe(topics) => {
                let topics = list(&mut topics.iter().map(|name| string(name)));
                return self.subscribe(step, &format!("List.of({topics})"));
            }
            ConsumerCall::SubscribePattern(pattern) => {
                return self.subscribe(step, &format!("Pattern.compile({})", string(pattern)));
            }
            ConsumerCall::Unsubscribe => "consumer.unsubscribe();".to_string(),
            ConsumerCall::PollUntil(goal) => {
                let unfinished = match goal {
                    PollGoal::Records(count) => format!("records.size() < {}", number(*count as i64)),
                    PollGoal::Assigned => "consumer.assignment().isEmpty()".to_string(),
                    PollGoal::CaughtUp => "!isCaughtUp()".to_string(),
                    PollGoal::Condition(condition) => self.negated_condition(condition),
                };
                return self.guarded(step, &mut |writer| writer.poll_while(&unfinished));
            }
            ConsumerCall::Acknowledge(kind) => {
                let kind = format!("{kind:?}").to_ascii_uppercase();
                format!("consumer.acknowledge({}, AcknowledgeType.{kind});", self.scope().subject)
            }
            ConsumerCall::CommitSync(_) if self.is_share_consumer() => {
                "throwIfFailed(consumer.commitSync());".to_string()
            }
            ConsumerCall::CommitSync(offsets) => {
                format!("consumer.commitSync({});", self.offsets(offsets).unwrap_or_default())
            }
            ConsumerCall::CommitAsync(offsets) => {
                let offsets = self.offsets(offsets);
                // The overload that takes offsets also needs a callback, which is `null` if the script has none.
                let end = if offsets.is_some() && step.callbacks.is_empty() { ", null);" } else { ");" };
                return self.with_callback(step, "consumer.commitAsync", offsets.as_deref(), "offsets", end);
            }
            ConsumerCall::SeekToTimestamp { partition: of, timestamp } => format!(
                "consumer.offsetsForTimes(Map.of({}, {timestamp}L)).forEach((partition, found) -> {{\n\
                 if (found == null) consumer.seekToEnd(List.of(partition));\n\
                 else consumer.seek(partition, found.offset());\n}});",
                partition(&of.topic, of.partition)
            ),
            ConsumerCall::SeekToCommitted => "for (var partition : consumer.assignment()) {\n\
                 var offset = consumer.committed(Set.of(partition)).get(partition);\n\
                 if (offset == null) consumer.seekToBeginning(List.of(partition));\n\
                 else consumer.seek(partition, offset);\n}"
                .to_string(),
        };
        self.call(step, &java);
    }

    fn subscribe(&mut self, step: &Step, topics: &str) {
        if !On::REBALANCE.iter().any(|on| handles(step, *on)) {
            return self.call(step, &format!("consumer.subscribe({topics});"));
        }

        self.guarded(step, &mut |writer| {
            writer.show(&format!("consumer.subscribe({topics}, new ConsumerRebalanceListener() {{"));
            for (on, event) in On::REBALANCE.into_iter().zip(["Assigned", "Revoked", "Lost"]) {
                let method = format!("public void onPartitions{event}(Collection<TopicPartition> partitions) {{");
                if handles(step, on) {
                    writer.show(&method);
                    writer.skip_if_killed();
                    writer.actions(step, on, &writer.callback_scope());
                    writer.show("}");
                } else {
                    writer.hide(&(method + "}"));
                }
            }
            writer.show("});");
        });
    }

    /// A Java map of the offsets to commit. `None` if they are the consumer's positions, which need no argument.
    pub(crate) fn offsets(&self, offsets: &Offsets) -> Option<String> {
        let record = self.scope().subject;
        let (partition, arguments) = match offsets {
            Offsets::Polled => return None,
            Offsets::Record => {
                (format!("partitionOf({record})"), format!("{record}.offset() + 1, {record}.leaderEpoch(), \"\""))
            }
            Offsets::Explicit(of, offset) => (partition(&of.topic, of.partition), number(*offset)),
        };

        Some(format!("Map.of({partition}, new OffsetAndMetadata({arguments}))"))
    }

    pub(crate) fn has_workers(&self) -> bool {
        self.has(|what| matches!(what, StatementKind::Workers(_)))
    }

    pub(crate) fn workers_call(&mut self, call: &WorkersCall) {
        match *call {
            WorkersCall::Start { threads, by_key: false } => {
                self.show(&format!("var workers = new WorkerPool(1, {threads}); // One queue for all threads."));
            }
            WorkersCall::Start { threads, by_key: true } => {
                self.show(&format!("var workers = new WorkerPool({threads}, 1); // The key selects the thread."));
            }
            WorkersCall::Submit { duration, kept } => {
                self.show(&format!("workers.submit({}.key(), () -> {{", self.scope().subject));
                self.sleep(duration);
                self.handle_record(kept);
                self.show("});");
            }
            WorkersCall::Wait => self.show("workers.awaitIdle();"),
        }
    }

    /// Handles the current record, and counts it as the result `kept` if a condition reads that.
    pub(crate) fn handle_record(&mut self, kept: u32) {
        self.show(&format!("handle({});", self.scope().subject));
        if let Some(increment) = self.increment(kept) {
            self.hide(&format!("{increment};"));
        }
    }

    /// Does the same as [`Writer::handle_record`] for each of `records`.
    pub(crate) fn handle_all(&mut self, kept: u32) {
        let record = self.new_record();
        self.show(&format!("records.forEach({record} -> handle({record}));"));
        if let Some(increment) = self.increment(kept) {
            self.hide(&format!("records.forEach({record} -> {increment});"));
        }
    }

    /// Notes that the program writes the result `kept`. Returns the call that counts it, if a condition reads it.
    fn increment(&mut self, kept: u32) -> Option<String> {
        let name = self.program.kept.get(kept as usize).map_or("", |(name, _)| name);
        self.writes.push(name.to_string());
        self.is_read(name).then(|| format!("increment({})", string(name)))
    }

    fn table(&self, index: u32) -> String {
        string(self.program.table(index))
    }

    pub(crate) fn insert(&mut self, row: &Row) {
        let method = match row.how {
            Insert::Always => "insert",
            Insert::Once => "insertIfAbsent",
            Insert::Upsert => "upsert",
        };
        let scope = self.scope();
        let key = text(&row.key, &scope);
        let value = text(&row.value, &scope);
        self.show(&format!("db.{method}({}, {key}, {value});", self.table(row.table)));
    }

    pub(crate) fn database_call(&mut self, call: &DatabaseCall) {
        let scope = self.scope();
        self.show(&match call {
            DatabaseCall::Begin => "db.begin();".to_string(),
            DatabaseCall::Commit => "db.commit();".to_string(),
            DatabaseCall::Rollback => "db.rollback();".to_string(),
            DatabaseCall::Delete { table, key } => format!("db.delete({}, {});", self.table(*table), text(key, &scope)),
            DatabaseCall::Select { table } => format!("records = db.select({});", self.table(*table)),
            DatabaseCall::SaveOffset { table } => {
                format!("db.upsert({}, partitionOf({1}), {1}.offset() + 1);", self.table(*table), scope.subject)
            }
        });
    }

    pub(crate) fn seek_to_saved(&mut self, table: u32) {
        self.show(&format!(
            "for (var partition : partitions) {{\nString saved = db.get({}, partition);\n\
             if (saved != null) consumer.seek(partition, Long.parseLong(saved));\n}}",
            self.table(table)
        ));
    }
}

fn poll_call(timeout: Duration) -> String {
    format!("consumer.poll(Duration.ofMillis({}))", milliseconds(timeout))
}
