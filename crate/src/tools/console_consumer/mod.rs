//! kafka-console-consumer (ConsoleConsumer).

mod arguments;
mod coordinator_records;
mod formatter;

pub use self::arguments::USAGE;
pub use self::formatter::timestamp_type;

use self::formatter::Formatter;
use super::console::{Console, INTERRUPTED, Invocation, Step};
use super::embedded::Embedded;
use super::java;
use crate::client::ConsumerSettings;
use crate::node::{
    At, CallId, Command, ConsoleInput, ConsoleOutput, ConsumerRecord, Duration, Effect, Exception, FetchedBatch, Input,
    Instant, Reply, SeekTo, TopicPartition,
};
use crate::ordered::BTreeMap;

const LOGGER: &str = "tools.consumer.ConsoleConsumer";
const POLL_TIMEOUT_MAX: Duration = Duration::from_ms(60_000);
const CLOSE_TIMEOUT: Duration = Duration::from_ms(30_000);

#[derive(Debug, Clone)]
enum State {
    Ready,
    Polling,
    /// With flow control: these records are being written. `first_offsets` is where to rewind if that fails.
    Writing {
        first_offsets: BTreeMap<TopicPartition, i64>,
        count: u64,
    },
    Closing(CallId),
}

#[derive(Debug, Clone)]
pub struct ConsoleConsumer {
    client: Embedded,
    formatter: Formatter,
    state: State,
    max_messages: Option<u64>,
    timeout: Option<Duration>,
    skip_errors: bool,
    flow_control: bool,
    /// Confirmations that are due for warnings on stdout, not for records.
    unconfirmed_warnings: usize,
    processed: u64,
    /// When the wait for the next record began.
    idle_since: Option<Instant>,
    /// Set once the tool is to end.
    exit_code: Option<i32>,
}

impl ConsoleConsumer {
    pub fn new(invocation: &Invocation, console: &mut Console) -> Step<ConsoleConsumer> {
        let options = &invocation.options;
        let subscription = arguments::subscription(options)?;
        arguments::warn_if_deprecated(invocation, console)?;
        let config = arguments::config(invocation)?;
        let formatter = Formatter::new(invocation)?;
        let limit = |flag| options.number::<i64>(flag).map(|limit| limit.and_then(|limit| u64::try_from(limit).ok()));
        let (max_messages, timeout_ms) = (limit("max-messages")?, limit("timeout-ms")?);
        let settings = ConsumerSettings::parse(&config)?;
        let mut client = Embedded::consumer("console-consumer", settings, invocation.environment.seed);
        for command in subscription {
            client.call(command);
        }
        let is_classic = config.get("group.protocol").is_none_or(|protocol| protocol.eq_ignore_ascii_case("classic"));
        if is_classic && !options.has("partition") {
            console.eprintln(
                "The consumer rebalance protocol (KIP-848) is production-ready! Set group.protocol=consumer to try it \
                 out. See https://kafka.apache.org/documentation/#consumer_rebalance_protocol",
            );
        }
        Ok(ConsoleConsumer {
            client,
            formatter,
            state: State::Ready,
            max_messages,
            timeout: timeout_ms.map(Duration::from_ms),
            skip_errors: options.has("skip-message-on-error"),
            flow_control: invocation.environment.flow_control,
            unconfirmed_warnings: console
                .output
                .iter()
                .filter(|output| matches!(output, ConsoleOutput::Stdout(_)))
                .count(),
            processed: 0,
            idle_since: None,
            exit_code: None,
        })
    }

    pub fn handle(&mut self, at: At, input: Input, console: &mut Console, out: &mut Vec<Effect>) {
        match input {
            Input::Command(_, Command::Console(ConsoleInput::Interrupt)) => self.exit_code = Some(INTERRUPTED),
            Input::Command(_, Command::Console(ConsoleInput::OutputWritten)) => self.on_written(true, console),
            Input::Command(_, Command::Console(ConsoleInput::OutputClosed)) => self.on_written(false, console),
            Input::Command(..) => {}
            input => self.client.handle(at, input, out),
        }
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
                    let idle_since = *self.idle_since.get_or_insert(at.now.mono);
                    // The client counts in whole milliseconds, so round up.
                    let left =
                        self.timeout.map(|timeout| (idle_since + timeout).since(at.now.mono) + Duration::from_ms(1));
                    self.client.call(Command::Poll { timeout: left.unwrap_or(POLL_TIMEOUT_MAX).min(POLL_TIMEOUT_MAX) });
                    State::Polling
                }
                _ => return,
            };
        }
    }

    fn on_reply(&mut self, now: Instant, call: CallId, reply: Reply, console: &mut Console) {
        match (&self.state, reply) {
            (State::Closing(close), _) if *close == call => {
                console.eprintln(format!("Processed a total of {} messages", self.processed));
                console.exit(self.exit_code.unwrap_or(0));
            }
            (State::Polling, Reply::Polled { records, batches }) => {
                self.state = State::Ready;
                if !records.is_empty() {
                    self.idle_since = None;
                    self.print(&records, &batches, console);
                } else if self.timeout.zip(self.idle_since).is_some_and(|(timeout, since)| now >= since + timeout) {
                    self.terminate(&Exception::new("TimeoutException", String::new()), console);
                }
            }
            (State::Polling, Reply::Failed(exception)) => self.terminate(&exception, console),
            (State::Ready, Reply::Failed(exception)) => self.fail(&exception, console),
            _ => {}
        }
    }

    fn print(&mut self, records: &[ConsumerRecord], batches: &[FetchedBatch], console: &mut Console) {
        let (mut text, mut count) = (Vec::new(), 0);
        let mut failure = None;
        while count < records.len() && failure.is_none() && self.max_messages != Some(self.processed) {
            let length = text.len();
            if let Err(exception) = self.formatter.write(&records[count], batches, &mut text) {
                text.truncate(length);
                if self.skip_errors {
                    console.log("ERROR", LOGGER, "Error processing message, skipping this message: ");
                    console.eprintln(java::stack_trace(&exception));
                } else {
                    failure = Some(exception);
                }
            }
            count += 1;
            self.processed += 1;
        }
        // Closing commits the positions, which must not pass records that were not printed.
        self.rewind(first_offsets(&records[count..]));
        if !text.is_empty() {
            console.write(text);
            if self.flow_control {
                self.state = State::Writing { first_offsets: first_offsets(records), count: count as u64 };
            }
        }
        if let Some(exception) = failure {
            self.fail(&exception, console);
        }
    }

    fn on_written(&mut self, succeeded: bool, console: &mut Console) {
        if self.unconfirmed_warnings > 0 {
            self.unconfirmed_warnings -= 1;
            return;
        }
        let State::Writing { first_offsets, count } = &mut self.state else { return };
        if !succeeded {
            self.processed -= *count;
            let first_offsets = std::mem::take(first_offsets);
            self.rewind(first_offsets);
            console.eprintln("Unable to write to standard out, closing consumer.");
            self.exit_code.get_or_insert(0);
        }
        self.state = State::Ready;
    }

    fn rewind(&mut self, offsets: BTreeMap<TopicPartition, i64>) {
        for (partition, offset) in offsets {
            self.client.call(Command::Seek { partition, to: SeekTo::Offset(offset) });
        }
    }

    /// A poll failed. Kafka's tool exits with 0 all the same.
    fn terminate(&mut self, exception: &Exception, console: &mut Console) {
        console.log("ERROR", LOGGER, "Error processing message, terminating consumer process: ");
        console.eprintln(java::stack_trace(exception));
        self.exit_code.get_or_insert(0);
    }

    fn fail(&mut self, exception: &Exception, console: &mut Console) {
        console.log("ERROR", LOGGER, "Unknown error when running consumer: ");
        console.eprintln(java::stack_trace(exception));
        self.exit_code.get_or_insert(1);
    }

    pub fn next_timeout(&self) -> Option<Instant> {
        self.client.next_timeout()
    }
}

fn first_offsets(records: &[ConsumerRecord]) -> BTreeMap<TopicPartition, i64> {
    let runs = records.chunk_by(|first, second| first.partition == second.partition).rev();
    runs.map(|run| (run[0].partition.clone(), run[0].offset)).collect()
}
