//! kafka-console-consumer (ConsoleConsumer) and kafka-console-share-consumer (ConsoleShareConsumer).
//!
//! The tool polls, prints the records, and polls again, until it has an exit code. Then it closes its client and exits.
//!
//! With *flow control* (`Environment::flow_control`), the terminal confirms each write to stdout. The tool waits for
//! that before it acknowledges the records or polls again. If stdout has been closed, as by `| head`, it seeks back, so
//! that closing does not commit records which nobody has read.

mod arguments;
mod coordinator_records;
mod formatter;
pub(crate) mod share;

pub(crate) use self::arguments::USAGE;
pub(crate) use self::formatter::timestamp_type;

use self::formatter::{Delivery, Formatter};
use super::console::{Console, INTERRUPTED, Invocation, Step};
use super::embedded::EmbeddedClient;
use super::{RunningConsumer, java};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::ConsumerConfig;
use crate::protocol::node::{
    AcknowledgeType, At, CallId, Command, ConsoleInput, ConsoleOutput, ConsumerRecord, Duration, Effect, Exception,
    FetchedBatch, Input, Instant, Reply, SeekTo, TopicPartition,
};

const LOGGER: &str = "tools.consumer.ConsoleConsumer";
const SHARE_LOGGER: &str = "tools.consumer.ConsoleShareConsumer";
const UNKNOWN_ERROR: &str = "Unknown error when running consumer: ";
const POLL_TIMEOUT_MAX: Duration = Duration::from_ms(60_000);
const CLOSE_TIMEOUT: Duration = Duration::from_ms(30_000);

/// The terminal's confirmation of a write to stdout.
#[derive(Clone, Copy)]
enum WriteResult {
    Written,
    OutputClosed,
}

#[derive(Debug, Clone)]
enum State {
    /// The tool is about to poll, or to close if it has an exit code.
    Ready,
    Polling,
    /// The tool waits until the terminal confirms a write.
    Writing {
        /// The calls to make if the write has succeeded.
        acknowledgements: Vec<Command>,
        /// The calls to make if it has failed.
        rewind: Vec<Command>,
        /// How many records the write has.
        count: u64,
    },
    Closing(CallId),
}

#[derive(Debug, Clone)]
pub(crate) struct ConsoleConsumer {
    pub client: EmbeddedClient,
    /// How a share consumer acknowledges each record. It is `None` for an ordinary consumer.
    acknowledge_type: Option<AcknowledgeType>,
    group: Option<String>,
    formatter: Formatter,
    state: State,
    max_messages: Option<u64>,
    timeout: Option<Duration>,
    skip_errors: bool,
    prints_shutdown: bool,
    flow_control: bool,
    /// How many warnings were printed to stdout at the start, and are not confirmed yet. Their confirmations must not
    /// be mistaken for those of records.
    unconfirmed_warnings: usize,
    processed: u64,
    /// When the wait for the next record began.
    idle_since: Option<Instant>,
    /// The exit code, which is set once the tool is to end.
    exit_code: Option<i32>,
    /// An exception to report after the client has closed.
    failure: Option<Exception>,
}

impl ConsoleConsumer {
    pub(crate) fn new(invocation: &Invocation, console: &mut Console) -> Step<ConsoleConsumer> {
        let options = &invocation.options;
        let subscription = arguments::subscription(options)?;
        arguments::warn_if_deprecated(invocation, console)?;
        let config = arguments::config(invocation)?;
        let settings = ConsumerConfig::parse(&config)?;

        let mut client = EmbeddedClient::consumer("console-consumer", settings, invocation.environment.seed);
        for command in subscription {
            client.call(command);
        }
        let mut consumer =
            ConsoleConsumer::with_client(client, config.get("group.id").cloned(), None, invocation, console)?;
        if !options.has("partition") {
            consumer.client.set_group_timeout(consumer.timeout);
        }

        let is_classic = config
            .get("group.protocol")
            .is_none_or(|protocol| protocol.eq_ignore_ascii_case("classic"));
        if is_classic && !options.has("partition") {
            console.eprintln(
                "The consumer rebalance protocol (KIP-848) is production-ready! Set group.protocol=consumer to try it \
                 out. See https://kafka.apache.org/documentation/#consumer_rebalance_protocol",
            );
        }
        Ok(consumer)
    }

    fn with_client(
        mut client: EmbeddedClient,
        group: Option<String>,
        acknowledge_type: Option<AcknowledgeType>,
        invocation: &Invocation,
        console: &mut Console,
    ) -> Step<ConsoleConsumer> {
        let options = &invocation.options;
        let formatter = Formatter::new(invocation, console)?;

        // A negative limit means none.
        let limit = |flag| {
            options
                .number::<i64>(flag)
                .map(|limit| limit.and_then(|limit| u64::try_from(limit).ok()))
        };
        let max_messages = limit("max-messages")?;
        client.received_max = max_messages.unwrap_or(u64::MAX);
        let timeout_ms = limit("timeout-ms")?;
        let warnings = console
            .output
            .iter()
            .filter(|output| matches!(output, ConsoleOutput::Stdout(_)));

        Ok(ConsoleConsumer {
            client,
            acknowledge_type,
            group,
            formatter,
            state: State::Ready,
            max_messages,
            timeout: timeout_ms.map(Duration::from_ms),
            skip_errors: options.has("skip-message-on-error") || options.has("reject-message-on-error"),
            prints_shutdown: options.has("enable-systest-events"),
            flow_control: invocation.environment.flow_control,
            unconfirmed_warnings: warnings.count(),
            processed: 0,
            idle_since: None,
            exit_code: None,
            failure: None,
        })
    }

    pub(crate) fn running(&self) -> RunningConsumer {
        RunningConsumer {
            group: self.group.clone(),
            is_endless: self.max_messages.is_none() && self.timeout.is_none(),
            records_left: self.max_messages.map(|max| max.saturating_sub(self.processed)),
            reads_text: self.formatter.reads_text(),
            closing_line: Some(self.closing_line()),
        }
    }

    fn closing_line(&self) -> String {
        format!("Processed a total of {} messages", self.processed)
    }

    pub(crate) fn handle(&mut self, at: At, input: Input, console: &mut Console, out: &mut Vec<Effect>) {
        match input {
            Input::Command(_, Command::Console(ConsoleInput::Interrupt)) => self.exit_code = Some(INTERRUPTED),
            Input::Command(_, Command::Console(ConsoleInput::OutputWritten)) => {
                self.on_write_result(WriteResult::Written, console)
            }
            Input::Command(_, Command::Console(ConsoleInput::OutputClosed)) => {
                self.on_write_result(WriteResult::OutputClosed, console)
            }
            Input::Command(..) => {}
            input => self.client.handle(at, input, out),
        }

        // Handle the client's replies, and then poll or close, until the tool has to wait.
        loop {
            while let Some((call, reply)) = self.client.next_reply(at, out) {
                self.on_reply(at.now.mono, call, reply, console);
            }
            if self.max_messages == Some(self.processed) {
                self.exit_code.get_or_insert(0);
            }

            self.state = match (&self.state, self.exit_code) {
                (State::Ready | State::Polling, Some(_)) => {
                    State::Closing(self.client.call(Command::Close { timeout: CLOSE_TIMEOUT }))
                }
                (State::Ready, None) => {
                    let timeout = self.start_poll_wait(at.now.mono);
                    self.client.call(Command::Poll { timeout });
                    State::Polling
                }
                _ => return,
            };
        }
    }

    /// Starts the wait for the next record, if none has begun, and returns the timeout of the next poll.
    fn start_poll_wait(&mut self, now: Instant) -> Duration {
        let idle_since = *self.idle_since.get_or_insert(now);
        let Some(timeout) = self.timeout else { return POLL_TIMEOUT_MAX };

        // The client counts in whole milliseconds, so round up.
        let left = (idle_since + timeout).since(now) + Duration::from_ms(1);
        left.min(POLL_TIMEOUT_MAX)
    }

    fn on_reply(&mut self, now: Instant, call: CallId, reply: Reply, console: &mut Console) {
        match (&self.state, reply) {
            (State::Closing(close), _) if *close == call => {
                console.eprintln(self.closing_line());
                if let Some(exception) = &self.failure {
                    self.log_error(UNKNOWN_ERROR, exception, console);
                }
                if self.prints_shutdown {
                    console.println("shutdown_complete");
                }
                console.exit(self.exit_code.unwrap_or(0));
            }
            (State::Polling, Reply::Polled { records, .. } | Reply::Acquired { records, .. }) if records.is_empty() => {
                self.state = State::Ready;
                if let Some(timeout) = self.timeout
                    && let Some(since) = self.idle_since
                    && now >= since + timeout
                {
                    self.end_after_failed_poll(&Exception::new("TimeoutException", String::new()), console);
                }
            }
            (State::Polling, Reply::Polled { records, batches }) => self.print(&records, &batches, &[], console),
            (State::Polling, Reply::Acquired { records, batches, delivery_counts }) => {
                self.print(&records, &batches, &delivery_counts, console);
            }
            (State::Polling, Reply::Failed(exception)) => self.end_after_failed_poll(&exception, console),
            // A call other than a poll has failed, such as the subscription or a seek.
            (State::Ready, Reply::Failed(exception)) => self.fail(exception),
            _ => {}
        }
    }

    /// Prints the records of a poll, until `--max-messages` or an error. Only a share consumer has `delivery_counts`.
    fn print(
        &mut self,
        records: &[ConsumerRecord],
        batches: &[FetchedBatch],
        delivery_counts: &[i16],
        console: &mut Console,
    ) {
        self.state = State::Ready;
        self.idle_since = None;

        let mut text = Vec::new();
        let mut acknowledgements = Vec::new();
        // How many of the records have been printed or have failed. It is also the index of the next one.
        let mut handled = 0;
        while handled < records.len() && self.failure.is_none() && self.max_messages != Some(self.processed) {
            let record = &records[handled];
            let delivery = Delivery { record, batches, count: delivery_counts.get(handled).copied() };
            let acknowledge =
                |kind| Command::Acknowledge { partition: record.partition.clone(), offset: record.offset, kind };
            match self.format(delivery, &mut text, console) {
                Ok(kind) => acknowledgements.extend(kind.map(acknowledge)),
                Err(exception) => self.fail(exception),
            }
            handled += 1;
            self.processed += 1;
        }

        // `--max-messages` or an error may have left records unprinted. Seek back to them, because closing commits the
        // positions.
        self.call_all(self.rewind_calls(&records[handled..]));

        // With flow control, the terminal's confirmation decides: acknowledge the records, or seek back to all of them.
        if self.flow_control && !text.is_empty() {
            self.state = State::Writing { acknowledgements, rewind: self.rewind_calls(records), count: handled as u64 };
        } else {
            self.call_all(acknowledgements);
        }
        if !text.is_empty() {
            console.write(text);
        }
    }

    /// Appends the record to `text`, and returns how a share consumer acknowledges it.
    fn format(
        &self,
        delivery: Delivery<'_>,
        text: &mut Vec<u8>,
        console: &mut Console,
    ) -> Result<Option<AcknowledgeType>, Exception> {
        let length = text.len();
        let Err(exception) = self.formatter.write(delivery, text) else { return Ok(self.acknowledge_type) };

        text.truncate(length);
        if !self.skip_errors {
            return Err(exception);
        }

        let verb = if self.is_share_consumer() { "rejecting" } else { "skipping" };
        self.log_error(&format!("Error processing message, {verb} this message: "), &exception, console);
        Ok(self.is_share_consumer().then_some(AcknowledgeType::Reject))
    }

    fn on_write_result(&mut self, result: WriteResult, console: &mut Console) {
        if self.unconfirmed_warnings > 0 {
            self.unconfirmed_warnings -= 1;
            return;
        }

        let State::Writing { acknowledgements, rewind, count } = &mut self.state else { return };
        let calls = match result {
            WriteResult::Written => std::mem::take(acknowledgements),
            WriteResult::OutputClosed => {
                self.processed -= *count;
                console.eprintln("Unable to write to standard out, closing consumer.");
                self.exit_code.get_or_insert(0);
                std::mem::take(rewind)
            }
        };
        self.state = State::Ready;
        self.call_all(calls);
    }

    /// The calls after which these records are delivered again. A share consumer needs none: closing releases them.
    fn rewind_calls(&self, records: &[ConsumerRecord]) -> Vec<Command> {
        if self.is_share_consumer() {
            return Vec::new();
        }
        let seek = |(partition, offset)| Command::Seek { partition, to: SeekTo::Offset(offset) };
        first_offsets(records).into_iter().map(seek).collect()
    }

    fn is_share_consumer(&self) -> bool {
        self.acknowledge_type.is_some()
    }

    fn call_all(&mut self, commands: Vec<Command>) {
        for command in commands {
            self.client.call(command);
        }
    }

    fn log_error(&self, message: &str, exception: &Exception, console: &mut Console) {
        console.log("ERROR", if self.is_share_consumer() { SHARE_LOGGER } else { LOGGER }, message);
        console.eprintln(java::stack_trace(exception));
        // `--timeout-ms` is a normal end.
        if exception.class != "TimeoutException" {
            console.note_error(&java::to_string(exception));
        }
    }

    /// Ends the tool after a poll has failed. Kafka's tool exits with 0 all the same.
    fn end_after_failed_poll(&mut self, exception: &Exception, console: &mut Console) {
        self.log_error("Error processing message, terminating consumer process: ", exception, console);
        self.exit_code.get_or_insert(0);
    }

    /// Ends the tool with the exit code 1. The exception is reported after the client has closed.
    fn fail(&mut self, exception: Exception) {
        self.failure.get_or_insert(exception);
        self.exit_code.get_or_insert(1);
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.client.next_timeout()
    }
}

/// The offset of each partition's first record.
fn first_offsets(records: &[ConsumerRecord]) -> BTreeMap<TopicPartition, i64> {
    let runs = records.chunk_by(|first, second| first.partition == second.partition);
    // A partition can have several runs of records. In reverse order its earliest is inserted last, and so is kept.
    runs.rev()
        .map(|run| (run[0].partition.clone(), run[0].offset))
        .collect()
}
