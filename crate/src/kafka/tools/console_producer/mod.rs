//! kafka-console-producer (ConsoleProducer).
//!
//! Lines are queued as they are typed, and sent one at a time. Once the input has ended, or after Ctrl-C, the tool has
//! an exit code. It then sends the lines that are still queued, closes the producer, and exits. An error ends the tool
//! in the same way, but drops the queued lines.

mod line_reader;

use std::collections::VecDeque;

use bytes::Bytes;

use self::line_reader::LineReader;
pub(crate) use self::line_reader::READER_PROPERTIES;
use super::console::{Console, INTERRUPTED, Invocation, Properties, Step};
use super::embedded::EmbeddedClient;
use super::java;
use super::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, PROPERTIES, Usage};
use crate::basics::ordered::BTreeMap;
use crate::kafka::client::ProducerConfig;
use crate::protocol::node::{
    At, CallId, Command, ConsoleInput, Duration, Effect, EffectKind, Exception, Input, Instant, Outbox, ProducerRecord,
    Reply, earliest,
};

pub(crate) const USAGE: Usage = Usage {
    name: "console-producer",
    about: "Send each line of standard input as a record.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("topic", "NAME", "The topic. Required."),
        Flag("reader-property", "KEY=VALUE...", "parse.key, key.separator, parse.headers, null.marker, ignore.error."),
        Flag("reader-config", PROPERTIES, "Reader properties."),
        Flag("command-property", "KEY=VALUE...", "Producer configuration."),
        COMMAND_CONFIG,
        Flag("sync", "", "Wait for each record's acknowledgement."),
        Flag("compression-codec", "[CODEC]", "none, gzip, snappy, lz4 or zstd."),
        Flag("request-required-acks", "ACKS", "Sets acks. Default: -1."),
        Flag("timeout", "MS", "Sets linger.ms. Default: 1000."),
        Flag("batch-size", "BYTES", "Sets batch.size."),
        Flag("message-send-max-retries", "N", "Sets retries. Default: 3."),
        Flag("retry-backoff-ms", "MS", "Sets retry.backoff.ms."),
        Flag("request-timeout-ms", "MS", "Sets request.timeout.ms. Default: 1500."),
        Flag("max-block-ms", "MS", "Sets max.block.ms."),
        Flag("max-memory-bytes", "BYTES", "Sets buffer.memory."),
        Flag("metadata-expiry-ms", "MS", "Sets metadata.max.age.ms."),
        Flag("property", "KEY=VALUE...", ""),
        Flag("producer-property", "KEY=VALUE...", ""),
        Flag("producer.config", PROPERTIES, ""),
    ],
    unsupported: &["line-reader", "socket-buffer-size", "max-partition-memory-bytes"],
};

const DEPRECATED: [(&str, &str); 3] =
    [("producer-property", "command-property"), ("producer.config", "command-config"), ("property", "reader-property")];

/// A flag that sets a key of the producer's configuration.
struct ConfigFlag {
    flag: &'static str,
    key: &'static str,
    /// The tool's default, where it differs from the producer's.
    default: Option<&'static str>,
}

const CONFIG_FLAGS: [ConfigFlag; 9] = [
    ConfigFlag { flag: "timeout", key: "linger.ms", default: Some("1000") },
    ConfigFlag { flag: "request-required-acks", key: "acks", default: Some("-1") },
    ConfigFlag { flag: "request-timeout-ms", key: "request.timeout.ms", default: Some("1500") },
    ConfigFlag { flag: "message-send-max-retries", key: "retries", default: Some("3") },
    ConfigFlag { flag: "retry-backoff-ms", key: "retry.backoff.ms", default: None },
    ConfigFlag { flag: "max-memory-bytes", key: "buffer.memory", default: None },
    ConfigFlag { flag: "batch-size", key: "batch.size", default: None },
    ConfigFlag { flag: "metadata-expiry-ms", key: "metadata.max.age.ms", default: None },
    ConfigFlag { flag: "max-block-ms", key: "max.block.ms", default: None },
];

/// How long lines entered before Ctrl-C may still wait for metadata or buffer space.
const INTERRUPT_GRACE: Duration = Duration::from_ms(2000);

/// The sizes of a record's key and value in bytes, for the error message if its send fails. `None` stands for null.
#[derive(Debug, Clone, Default)]
struct RecordSizes {
    key: Option<usize>,
    value: Option<usize>,
}

#[derive(Debug, Clone)]
pub(crate) struct ConsoleProducer {
    pub client: EmbeddedClient,
    reader: LineReader,
    sync: bool,
    /// The lines that have not been sent, each with the terminal's call that entered it. The tool replies to that call
    /// when it takes the line from this queue.
    lines: VecDeque<(CallId, Bytes)>,
    /// The send that the next line waits for.
    sending: Option<CallId>,
    /// The records that have no result yet.
    unacknowledged: BTreeMap<CallId, RecordSizes>,
    /// The exit code, which is set once input has ended.
    exit_code: Option<i32>,
    /// When the grace period after Ctrl-C ends, and the remaining lines are dropped.
    close_at: Option<Instant>,
    /// The call that closes the producer.
    closing: Option<CallId>,
}

impl ConsoleProducer {
    pub(crate) fn new(invocation: &Invocation, console: &mut Console) -> Step<ConsoleProducer> {
        let topic = invocation.options.required("topic")?;
        for (old, new) in DEPRECATED {
            if invocation.uses_deprecated(old, new)? {
                console.println(format!(
                    "Warning: --{old} is deprecated and will be removed in a future version. Use --{new} instead."
                ));
            }
        }

        let settings = ProducerConfig::parse(&config(invocation)?)?;
        let properties = invocation.properties(&["reader-config"], &["reader-property", "property"])?;
        let reader = LineReader::new(topic, properties, console)?;

        Ok(ConsoleProducer {
            client: EmbeddedClient::producer("console-producer", settings, invocation.environment.seed),
            reader,
            sync: invocation.options.has("sync"),
            lines: VecDeque::new(),
            sending: None,
            unacknowledged: BTreeMap::new(),
            exit_code: None,
            close_at: None,
            closing: None,
        })
    }

    pub(crate) fn reads_input(&self) -> bool {
        self.exit_code.is_none()
    }

    pub(crate) fn handle(&mut self, at: At, input: Input, console: &mut Console, out: &mut Vec<Effect>) {
        match input {
            Input::Command(call, Command::Console(input)) => match input {
                ConsoleInput::Line(line) if self.reads_input() => self.lines.push_back((call, line)),
                ConsoleInput::EndOfInput if self.reads_input() => self.exit_code = Some(0),
                ConsoleInput::Interrupt => {
                    self.exit_code = Some(INTERRUPTED);
                    self.close_at = Some(at.now.mono + INTERRUPT_GRACE);
                }
                _ => {}
            },
            Input::Command(..) => {}
            input => self.client.handle(at, input, out),
        }

        loop {
            self.advance(at, console, out);
            let Some((call, reply)) = self.client.next_reply(at, out) else { return };
            self.on_reply(call, reply, console);
        }
    }

    /// Sends the next line, or closes the producer after the last.
    fn advance(&mut self, at: At, console: &mut Console, out: &mut Vec<Effect>) {
        if self.close_at.is_some_and(|close_at| close_at <= at.now.mono) {
            self.close_at = None;
            self.lines = VecDeque::new();
            self.sending = None;
        }
        if self.sending.is_some() || self.closing.is_some() {
            return;
        }

        if let Some((call, line)) = self.lines.pop_front() {
            Outbox::new(at, out).emit(EffectKind::Reply(call, Reply::Returned));
            match self.reader.read(&line) {
                Ok(record) => {
                    self.send(record);
                    return;
                }
                Err(exception) => self.fail(&exception, console),
            }
        }

        if self.exit_code.is_some() {
            self.closing = Some(self.client.call(Command::Shutdown));
        }
    }

    fn send(&mut self, record: ProducerRecord) {
        let sizes =
            RecordSizes { key: record.key.as_ref().map(Bytes::len), value: record.value.as_ref().map(Bytes::len) };
        let call = self.client.call(Command::Send(record));
        self.unacknowledged.insert(call, sizes);
        self.sending = Some(call);
    }

    fn on_reply(&mut self, call: CallId, reply: Reply, console: &mut Console) {
        if self.closing == Some(call) {
            console.exit(self.exit_code.unwrap_or(0));
            return;
        }

        // A send has two replies: `Returned` when the call returns, and later the record's result. The next line waits
        // for the first, or with `--sync` for the second.
        let is_result = reply != Reply::Returned;
        let sizes = if is_result { self.unacknowledged.remove(&call) } else { None };
        if self.sending == Some(call) && (is_result || !self.sync) {
            self.sending = None;
        }

        match reply {
            Reply::Threw(exception) => self.fail(&exception, console),
            Reply::Failed(exception) if self.sync => self.fail(&java::execution_exception(exception), console),
            Reply::Failed(exception) => self.log_failed_send(&exception, sizes.unwrap_or_default(), console),
            _ => {}
        }
    }

    /// Without `--sync`, a failed send is only logged, and the tool continues.
    fn log_failed_send(&self, exception: &Exception, sizes: RecordSizes, console: &mut Console) {
        let size_text = |size: Option<usize>| size.map_or("null".to_owned(), |size| format!("{size} bytes"));
        let key = size_text(sizes.key);
        let value = size_text(sizes.value);
        let topic = &self.reader.topic;
        let message =
            format!("Error when sending message to topic {topic} with key: {key}, value: {value} with error:");

        console.note_error(&java::to_string(exception));
        console.log("ERROR", "clients.producer.internals.ErrorLoggingCallback", message);
        console.eprintln(java::stack_trace(exception));
    }

    /// Stops reading. Records that were already sent are still flushed.
    fn fail(&mut self, exception: &Exception, console: &mut Console) {
        console.eprintln(java::stack_trace(exception));
        self.lines.clear();
        // An earlier Ctrl-C keeps its higher exit code.
        self.exit_code = self.exit_code.max(Some(1));
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[self.client.next_timeout(), self.close_at])
    }
}

fn config(invocation: &Invocation) -> Step<Properties> {
    let options = &invocation.options;
    let mut config =
        invocation.client_properties(&ProducerConfig::known_keys(), &["command-property", "producer-property"])?;

    if options.has("compression-codec") {
        config.insert("compression.type".into(), options.value("compression-codec").unwrap_or("gzip").into());
    }
    for ConfigFlag { flag, key, default } in CONFIG_FLAGS {
        if let Some(value) = options.value(flag) {
            config.insert(key.into(), value.into());
        } else if let Some(default) = default {
            config.entry(key.into()).or_insert_with(|| default.into());
        }
    }
    invocation.client_config(config, "console-producer")
}
