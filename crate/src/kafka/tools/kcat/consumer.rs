//! kcat -C and -G: consumes assigned partitions, or consumes as a member of a group.
//!
//! The consumer goes through these steps:
//!
//! 1. An admin script fetches the cluster's metadata. This is the *lookup*.
//! 2. The client assigns itself the partitions (-C), or subscribes and waits for a rebalance (-G).
//! 3. It gets the partitions' end offsets, and seeks to where -o says.
//! 4. It polls and prints, until -c, -e or Ctrl-C ends it. After each poll it gets the position of each partition, in
//!    order to print "Reached end".
//!
//! The calls between two polls are *planned*, and made one at a time. The reply to a planned call may plan further
//! calls, which are made before the remaining ones. When no planned call is left, the consumer polls or closes.

use std::ops::RangeInclusive;

use super::arguments::{Arguments, Mode};
use super::config::set_default;
use super::{error, format, metadata};
use crate::basics::message::message;
use crate::basics::ordered::BTreeSet;
use crate::kafka::client::ConsumerConfig;
use crate::kafka::tools::admin::Script;
use crate::kafka::tools::console::{Console, Properties, Step, Stop};
use crate::kafka::tools::embedded::EmbeddedClient;
use crate::kafka::tools::{Environment, RunningConsumer};
use crate::protocol::node::{
    At, CallId, Command, ConnId, ConsoleInput, ConsumerRecord, Duration, Effect, EffectKind, FetchedBatch, Input,
    Instant, Outbox, RebalanceEvent, Reply, SeekTo, SubscribeTo, TopicPartition,
};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::metadata::{MetadataResponse, MetadataResponsePartition};

const POLL_TIMEOUT: Duration = Duration::from_ms(500);
const CLOSE_TIMEOUT: Duration = Duration::from_ms(30_000);
/// librdkafka's text for its error `INVALID_ARG`.
const INVALID_ARGUMENT: &str = "Local: Invalid argument or configuration";

/// The value of -o.
#[derive(Debug, Clone, Copy)]
enum Start {
    /// The group's committed offset.
    Stored,
    Beginning,
    Offset(i64),
    /// This many records before the end.
    BeforeEnd(i64),
    /// The first record with this timestamp or a later one.
    Time(i64),
}

impl Start {
    fn parse(text: &str) -> Step<Start> {
        let start = match text {
            "stored" => Some(Start::Stored),
            "beginning" => Some(Start::Beginning),
            "end" => Some(Start::BeforeEnd(0)),
            _ if let Some(time) = text.strip_prefix("s@") => time.parse().ok().map(Start::Time),
            _ if text.starts_with("e@") => {
                return Err(message!("tool-unsupported-subcommand", name = format!("-o {text}")).into());
            }
            _ => match text.parse::<i64>() {
                Ok(count @ ..0) => Some(Start::BeforeEnd(count.saturating_neg())),
                Ok(offset) => Some(Start::Offset(offset)),
                Err(_) => None,
            },
        };
        start.ok_or_else(|| error(format!("-o {text} is not supported here; see kcat -h")))
    }
}

#[derive(Debug, Clone)]
struct AssignedPartition {
    partition: TopicPartition,
    /// The end offset at the time of the assignment.
    end: i64,
    /// The offset in the last "Reached end" line.
    reported_end: Option<i64>,
    /// Whether the last poll returned records of this partition.
    has_records: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Consumer {
    arguments: Arguments,
    /// The script that fetches `metadata`, before the client starts. It is `None` once it has the metadata.
    lookup: Option<Box<Script>>,
    metadata: MetadataResponse,
    pub client: EmbeddedClient,
    /// The group of -G. It is `None` with -C.
    group: Option<String>,
    topics: Vec<String>,
    start: Start,
    /// How many more records -c allows.
    records_left: u64,
    assigned: Vec<AssignedPartition>,
    /// The calls to make before the next poll, as a stack: the next call is last. Only `plan_first` adds to them.
    planned: Vec<Command>,
    /// The planned call that has been made, and has no reply yet.
    pending_call: Option<(CallId, Command)>,
    /// The end of the "Group … rebalanced" line, such as `assigned: orders [0]`. It is printed once the member ID is
    /// known.
    rebalance_text: String,
    is_polling: bool,
    /// Whether -c, -e or Ctrl-C has ended consumption. The client closes once the planned calls have been made.
    is_done: bool,
    /// The call that closes the client.
    closing: Option<CallId>,
}

impl Consumer {
    /// `arguments` are the parsed `args`, and `config` is the configuration that they give.
    pub(crate) fn new(
        arguments: Arguments,
        args: &[String],
        mut config: Properties,
        environment: Environment,
    ) -> Step<Consumer> {
        let is_member = arguments.mode() == Some(Mode::Group);
        let topics = if is_member { arguments.operands.clone() } else { vec![arguments.topic()?.to_owned()] };
        let Some(topic) = topics.first() else {
            return Err(error(format!("Failed to subscribe to 0 topics: {INVALID_ARGUMENT}")));
        };
        if !is_member && !arguments.operands.is_empty() {
            let message = "Error: file/topic list only allowed in producer(-P)/kafkaconsumer(-G) mode";
            return Err(Stop::error(message.to_owned()));
        }

        let default_start = if is_member { "stored" } else { "beginning" };
        let start = Start::parse(arguments.value('o').unwrap_or(default_start))?;
        let group = config.get("group.id").cloned();
        if matches!(start, Start::Stored) && group.is_none() {
            let partition = arguments.partition()?.unwrap_or(0);
            return Err(error(format!("Failed to start consuming topic {topic} [{partition}]: {INVALID_ARGUMENT}")));
        }

        // With -C, offsets are committed only if they are also read (`-o stored`).
        if !is_member && !matches!(start, Start::Stored) {
            set_default(&mut config, "enable.auto.commit", "false");
        }
        set_default(&mut config, "isolation.level", "read_committed");
        set_default(&mut config, "allow.auto.create.topics", "false");

        // An invalid format is an error even if there are no records.
        format::text(&arguments, &blank_record())?;
        let settings = ConsumerConfig::parse(&config).map_err(error)?;
        let records_left = arguments.count()?;
        let mut client = EmbeddedClient::consumer("kcat", settings, environment.seed);
        client.received_max = records_left;

        Ok(Consumer {
            lookup: Some(metadata::script(metadata::fetch, args, lookup_config(&config), environment)?),
            metadata: MetadataResponse::default(),
            client,
            group: if is_member { group } else { None },
            topics,
            start,
            records_left,
            arguments,
            assigned: Vec::new(),
            planned: Vec::new(),
            pending_call: None,
            rebalance_text: String::new(),
            is_polling: false,
            closing: None,
            is_done: false,
        })
    }

    /// Handles one input. `connections` are the open ones, which are closed when the lookup ends.
    pub(crate) fn handle(
        &mut self,
        at: At,
        input: Input,
        connections: &BTreeSet<ConnId>,
        console: &mut Console,
        out: &mut Vec<Effect>,
    ) -> Step<()> {
        match (input, &mut self.lookup) {
            (Input::Command(_, Command::Console(ConsoleInput::Interrupt)), _) => {
                self.is_done = true;
                // Closing the client commits its offsets. During the lookup, or if there are no offsets to commit, kcat
                // exits at once instead.
                let has_offsets_to_commit = self.group.is_some() || matches!(self.start, Start::Stored);
                if self.lookup.is_some() || !has_offsets_to_commit {
                    console.exit(0);
                    return Ok(());
                }
            }
            (input, Some(lookup)) => {
                lookup.handle(at, input, console, out);
                let Some(metadata) = lookup.last_result::<MetadataResponse>() else { return Ok(()) };

                // The lookup script has ended with an exit. Remove that, because kcat continues.
                console.take_exit();
                self.metadata = metadata.clone();
                self.lookup = None;
                for conn in connections {
                    Outbox::new(at, out).emit(EffectKind::Close(*conn));
                }
                self.subscribe(console)?;
            }
            (Input::Command(..), None) => {}
            (input, None) => self.client.handle(at, input, out),
        }
        self.drive_client(at, console, out)
    }

    /// Handles the client's replies and makes the next calls, until the consumer must wait for a reply.
    fn drive_client(&mut self, at: At, console: &mut Console, out: &mut Vec<Effect>) -> Step<()> {
        loop {
            while let Some((call, reply)) = self.client.next_reply(at, out) {
                self.on_reply(call, reply, console)?;
            }
            if self.pending_call.is_some() {
                return Ok(());
            }

            if let Some(command) = self.planned.pop() {
                let call = self.client.call(command.clone());
                // `ListenerReturned` has no reply to wait for.
                if !matches!(command, Command::ListenerReturned) {
                    self.pending_call = Some((call, command));
                }
            } else if self.is_done && self.closing.is_none() {
                self.closing = Some(self.client.call(Command::Close { timeout: CLOSE_TIMEOUT }));
            } else if !self.is_done && !self.is_polling {
                self.client.call(Command::Poll { timeout: POLL_TIMEOUT });
                self.is_polling = true;
            } else {
                return Ok(());
            }
        }
    }

    /// Plans these calls to be made in their order, and before all calls that are already planned.
    fn plan_first(&mut self, calls: Vec<Command>) {
        self.planned.extend(calls.into_iter().rev());
    }

    fn partitions_of(&self, topic: &str) -> &[MetadataResponsePartition] {
        let found = self
            .metadata
            .topics
            .iter()
            .find(|entry| entry.name.as_deref() == Some(topic));
        found.map_or(&[], |entry| &entry.partitions)
    }

    /// Plans the subscription (-G) or the assignment (-C). In both cases it fails if a topic or a partition is missing.
    fn subscribe(&mut self, console: &mut Console) -> Step<()> {
        if self.group.is_some() {
            self.arguments
                .inform(console, "Waiting for group rebalance".to_owned());
        }

        let mut partitions = Vec::new();
        let wanted = self.arguments.partition()?;
        for topic in &self.topics {
            for partition in self.selected_partitions(topic, wanted)? {
                partitions.push(TopicPartition { topic: topic.clone(), partition });
            }
        }

        if self.group.is_some() {
            self.plan_first(vec![Command::Subscribe { to: SubscribeTo::Topics(self.topics.clone()), listener: true }]);
        } else {
            let assign = Command::Assign { partitions: partitions.clone() };
            self.plan_first(vec![assign, Command::EndOffsets { partitions }]);
        }
        Ok(())
    }

    /// The partition of -p, which is `wanted`, or else all of the topic's. Fails if the topic or the partition does not
    /// exist.
    fn selected_partitions(&self, topic: &str, wanted: Option<i32>) -> Step<RangeInclusive<i32>> {
        let count = self.partitions_of(topic).len() as i32;
        if count == 0 {
            let why = metadata::error_text(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
            return Err(error(match self.group {
                Some(_) => format!("Topic {topic} [0] error: Subscribed topic not available: {topic}: {why}"),
                None => format!("Topic {topic} error: {why}"),
            }));
        }

        let last = count - 1;
        match wanted {
            None => Ok(0..=last),
            Some(index) if (0..=last).contains(&index) => Ok(index..=index),
            Some(index) => {
                Err(error(format!("Topic {topic} (with partitions 0..{last}): partition {index} does not exist")))
            }
        }
    }

    fn on_reply(&mut self, call: CallId, reply: Reply, console: &mut Console) -> Step<()> {
        // The planned command that this is the reply to. A poll or the closing call has none.
        let completed = self.pending_call.take_if(|(pending, _)| *pending == call);
        let command = completed.map(|(_, command)| command);

        match (command, reply) {
            // A rebalance happens inside another call, which may be the closing one. It does not end that call.
            (_, Reply::Rebalance { event, partitions }) => self.on_rebalance(event, partitions),
            _ if self.closing == Some(call) => console.exit(0),
            (_, Reply::Failed(exception)) => return Err(error(format!("Consumer error: {}", exception.message))),
            (_, Reply::GroupMetadata(member)) => {
                let group = member.group_id;
                let id = member.member_id;
                self.arguments
                    .inform(console, format!("Group {group} rebalanced (memberid {id}): {}", self.rebalance_text));
            }
            (_, Reply::Polled { records, batches }) => {
                self.is_polling = false;
                self.on_records(&records, &batches, console)?;
            }
            (Some(Command::EndOffsets { .. }), Reply::Offsets(ends)) => self.on_end_offsets(ends),
            (_, Reply::Offsets(starts)) => self.on_start_offsets(starts),
            (_, Reply::Timestamps(found)) => {
                let starts = found.into_iter().map(|(partition, found)| (partition, found.offset));
                self.on_start_offsets(starts.filter(|(_, offset)| *offset >= 0).collect());
            }
            (Some(Command::Position { partition }), Reply::Offset(offset)) => {
                self.report_end(&partition, offset, console)
            }
            _ => {}
        }
        Ok(())
    }

    fn on_rebalance(&mut self, event: RebalanceEvent, partitions: Vec<TopicPartition>) {
        let names: Vec<_> = partitions
            .iter()
            .map(|TopicPartition { topic, partition }| format!("{topic} [{partition}]"))
            .collect();
        let is_assigned = event == RebalanceEvent::Assigned;
        self.rebalance_text = format!("{}: {}", if is_assigned { "assigned" } else { "revoked" }, names.join(", "));

        // Whatever was planned belongs to the previous assignment.
        self.assigned.clear();
        self.planned.clear();

        // Inside the rebalance listener, get the member ID, and then the end offsets, whose reply plans the seeks.
        let mut calls = vec![Command::GroupMetadata];
        if is_assigned && !partitions.is_empty() {
            calls.push(Command::EndOffsets { partitions });
        }
        calls.push(Command::ListenerReturned);
        self.plan_first(calls);
    }

    /// Records the assigned partitions with their end offsets, and plans the seeks for -o.
    fn on_end_offsets(&mut self, ends: Vec<(TopicPartition, i64)>) {
        for (partition, end) in ends {
            self.assigned.push(AssignedPartition {
                partition: partition.clone(),
                end,
                reported_end: None,
                has_records: false,
            });
            self.plan_first(self.calls_to_start(partition, end));
        }
    }

    /// The calls that move a partition's position to where -o says. `end` is the partition's end offset.
    fn calls_to_start(&self, partition: TopicPartition, end: i64) -> Vec<Command> {
        let seek = |to| Command::Seek { partition: partition.clone(), to };
        match self.start {
            Start::Stored => Vec::new(),
            Start::Beginning => vec![seek(SeekTo::Beginning)],
            Start::Offset(offset) => vec![seek(SeekTo::Offset(offset))],
            Start::BeforeEnd(0) => vec![seek(SeekTo::Offset(end))],
            // The seek is planned by `on_start_offsets`, so that it does not go before the start of the log.
            Start::BeforeEnd(_) => vec![Command::BeginningOffsets { partitions: vec![partition] }],
            // The seek to the end remains in effect if no record is as recent as `time`. Otherwise `on_start_offsets`
            // plans another.
            Start::Time(time) => {
                vec![seek(SeekTo::Offset(end)), Command::OffsetsForTimes { timestamps: vec![(partition, time)] }]
            }
        }
    }

    /// Plans the seeks that have waited for the reply to BeginningOffsets or OffsetsForTimes.
    fn on_start_offsets(&mut self, starts: Vec<(TopicPartition, i64)>) {
        for (partition, mut offset) in starts {
            if let Start::BeforeEnd(count) = self.start
                && let Some(assigned) = self.assigned.iter().find(|assigned| assigned.partition == partition)
            {
                offset = offset.max(assigned.end.saturating_sub(count));
            }
            self.plan_first(vec![Command::Seek { partition, to: SeekTo::Offset(offset) }]);
        }
    }

    /// Prints the records of a poll, as far as -c allows, and plans the calls that follow the poll.
    fn on_records(&mut self, records: &[ConsumerRecord], batches: &[FetchedBatch], console: &mut Console) -> Step<()> {
        let count = self.records_left.min(records.len() as u64);
        let (printed, unprinted) = records.split_at(count as usize);
        self.print(printed, batches, console)?;
        self.plan_rewind(unprinted);

        self.is_done |= self.records_left == 0;
        if !self.is_done {
            self.plan_end_checks(records);
        }
        Ok(())
    }

    /// Prints the records, and counts them towards -c.
    fn print(&mut self, records: &[ConsumerRecord], batches: &[FetchedBatch], console: &mut Console) -> Step<()> {
        let mut text = Vec::new();
        for record in records {
            self.records_left -= 1;
            text.append(&mut self.format(record, batches)?);
        }
        if !text.is_empty() {
            console.write(text);
        }
        Ok(())
    }

    /// Closing commits the positions, which must not pass the unprinted records. So this plans a seek back to each of
    /// them, from the last to the first, which leaves each partition at its lowest such offset.
    fn plan_rewind(&mut self, unprinted: &[ConsumerRecord]) {
        let seek_to = |record: &ConsumerRecord| Command::Seek {
            partition: record.partition.clone(),
            to: SeekTo::Offset(record.offset),
        };
        self.plan_first(unprinted.iter().rev().map(seek_to).collect());
    }

    /// Notes which partitions the poll has returned records of, and plans a call for each partition's position. From
    /// both, `report_end` decides whether the partition is at its end.
    fn plan_end_checks(&mut self, polled: &[ConsumerRecord]) {
        let mut calls = Vec::new();
        for assigned in &mut self.assigned {
            assigned.has_records = polled.iter().any(|record| record.partition == assigned.partition);
            calls.push(Command::Position { partition: assigned.partition.clone() });
        }
        self.plan_first(calls);
    }

    fn format(&self, record: &ConsumerRecord, batches: &[FetchedBatch]) -> Step<Vec<u8>> {
        if !self.arguments.has('J') {
            return format::text(&self.arguments, record);
        }

        let TopicPartition { topic, partition } = &record.partition;
        let entry = self
            .partitions_of(topic)
            .iter()
            .find(|entry| entry.partition_index == *partition);
        Ok(format::json(&self.arguments, record, batches, entry.map_or(-1, |entry| entry.leader_id)))
    }

    /// Prints "Reached end" if the position `offset` is at the partition's end, but only once for each offset. With -e,
    /// the consumer is done when all partitions have reached their end.
    fn report_end(&mut self, partition: &TopicPartition, offset: i64, console: &mut Console) {
        let exits_at_end = self.arguments.has('e');
        let Some(assigned) = self
            .assigned
            .iter_mut()
            .find(|assigned| assigned.partition == *partition)
        else {
            return;
        };

        // A position beyond `assigned.end` means that records have arrived since the assignment. With -e, kcat does
        // not wait for more of those. Without -e, the new end is reached when a poll returns no record.
        let is_at_later_end = offset > assigned.end && (exits_at_end || !assigned.has_records);
        let is_at_end = offset == assigned.end || is_at_later_end;
        if self.is_done || !is_at_end || assigned.reported_end == Some(offset) {
            return;
        }
        assigned.reported_end = Some(offset);

        self.is_done = exits_at_end && self.assigned.iter().all(|assigned| assigned.reported_end.is_some());
        let TopicPartition { topic, partition } = partition;
        let suffix = if self.is_done { ": exiting" } else { "" };
        self.arguments
            .inform(console, format!("Reached end of topic {topic} [{partition}] at offset {offset}{suffix}"));
    }

    pub(crate) fn running(&self) -> RunningConsumer {
        let records_left = self.arguments.has('c').then_some(self.records_left);
        RunningConsumer {
            group: self.group.clone(),
            is_endless: !self.arguments.has('e') && records_left.is_none(),
            records_left,
            reads_text: !self.arguments.has('s'),
            closing_line: None,
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.lookup
            .as_deref()
            .map_or_else(|| self.client.next_timeout(), Script::next_timeout)
    }
}

/// The part of the consumer's configuration that the lookup's admin client gets.
fn lookup_config(consumer_config: &Properties) -> Properties {
    let mut config = Properties::new();
    for key in ["bootstrap.servers", "client.id"] {
        set_default(&mut config, key, consumer_config.get(key).map_or("", String::as_str));
    }
    config
}

fn blank_record() -> ConsumerRecord {
    let partition = TopicPartition { topic: String::new(), partition: 0 };
    ConsumerRecord { partition, offset: 0, timestamp: 0, leader_epoch: 0, key: None, value: None, headers: Vec::new() }
}
