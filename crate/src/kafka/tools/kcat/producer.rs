//! kcat -P: sends standard input, or a file, as records.
//!
//! The producer makes one call at a time. It first looks up the topic's partition count. Then it cuts one record after
//! another from its input, and sends it. When the input has ended, it shuts the client down.

use bytes::Bytes;

use super::arguments::Arguments;
use super::config::{invalid, set_default};
use super::{error, format};
use crate::kafka::client::ProducerConfig;
use crate::kafka::tools::Environment;
use crate::kafka::tools::console::{Console, Properties, STDIN, Step};
use crate::kafka::tools::embedded::EmbeddedClient;
use crate::protocol::node::{At, CallId, Command, ConsoleInput, Effect, Input, Instant, ProducerRecord, Reply};

#[derive(Debug, Clone)]
pub(crate) struct Producer {
    pub client: EmbeddedClient,
    /// The topic, partition, key and headers from the options.
    template: ProducerRecord,
    /// What ends a record's key (-K).
    key_delimiter: Option<Vec<u8>>,
    /// What ends a record (-D). It is empty if each file is one record.
    delimiter: Vec<u8>,
    /// Whether an empty key or value is sent as null (-Z).
    empty_is_null: bool,
    /// Whether a key's partition is chosen by its CRC-32, as librdkafka does by default.
    hashes_with_crc: bool,
    /// Input that has not been sent. It is a single record if there is no delimiter.
    input: Bytes,
    has_input_ended: bool,
    /// How many more records -c allows.
    records_left: u64,
    /// The topic's partition count, once it is known.
    partition_count: Option<i32>,
    /// The call that has been made, and has not had its first reply yet.
    waiting: Option<CallId>,
    /// Whether that call is the shutdown.
    is_closing: bool,
    exit_code: i32,
}

impl Producer {
    pub(crate) fn new(arguments: &Arguments, mut config: Properties, environment: &Environment) -> Step<Producer> {
        let copy = |text: &str| Bytes::copy_from_slice(text.as_bytes());
        let header = |text: &str| match text.split_once('=') {
            Some((name, value)) => (name.to_owned(), Some(copy(value))),
            None => (text.to_owned(), None),
        };
        let template = ProducerRecord {
            topic: arguments.topic()?.to_owned(),
            partition: arguments.partition()?,
            key: arguments.value('k').map(copy),
            headers: arguments.values('H').map(header).collect(),
            ..ProducerRecord::default()
        };

        let cannot_open = |path| error(format!("Cannot open {path}: No such file or directory"));
        let input = match arguments.operands.as_slice() {
            [] => environment.text_files.get(STDIN),
            [path] => Some(environment.text_files.get(path).ok_or_else(|| cannot_open(path))?),
            _ => return Err(error("Only one file can be produced here")),
        };
        // Standard input is split into records. A file is one record, unless -l is given.
        let is_split = arguments.operands.is_empty() || arguments.has('l');

        let partitioner = config.remove("partitioner");
        // librdkafka's default hashes a key with CRC-32, which the Java client cannot. So `record` chooses the
        // partition, and the client ignores keys. Only `murmur2_random` is the Java client's own hash.
        let hashes_with_crc = matches!(partitioner.as_deref(), None | Some("consistent_random"));
        let ignores_keys = match partitioner.as_deref() {
            None | Some("consistent_random" | "random") => "true",
            Some("murmur2_random") => "false",
            Some(other) => return Err(invalid("partitioner", other)),
        };
        set_default(&mut config, "partitioner.ignore.keys", ignores_keys);
        set_default(&mut config, "enable.idempotence", "false");
        let settings = ProducerConfig::parse(&config).map_err(error)?;

        Ok(Producer {
            client: EmbeddedClient::producer("kcat", settings, environment.seed),
            template,
            key_delimiter: if is_split { arguments.bytes('K') } else { None },
            delimiter: if is_split { format::delimiter(arguments) } else { Vec::new() },
            empty_is_null: arguments.has('Z'),
            hashes_with_crc,
            input: input.map(|text| copy(text)).unwrap_or_default(),
            has_input_ended: input.is_some(),
            records_left: arguments.count()?,
            partition_count: None,
            waiting: None,
            is_closing: false,
            exit_code: 0,
        })
    }

    pub(crate) fn reads_input(&self) -> bool {
        !self.has_input_ended && self.records_left > 0
    }

    pub(crate) fn handle(&mut self, at: At, input: Input, console: &mut Console, out: &mut Vec<Effect>) {
        match input {
            Input::Command(_, Command::Console(ConsoleInput::Line(line))) if self.reads_input() => {
                self.input = [&self.input[..], &line, b"\n"].concat().into();
            }
            Input::Command(_, Command::Console(ConsoleInput::EndOfInput | ConsoleInput::Interrupt)) => {
                self.has_input_ended = true;
            }
            Input::Command(..) => {}
            input => self.client.handle(at, input, out),
        }

        loop {
            if self.waiting.is_none()
                && let Some(command) = self.next_command(console)
            {
                self.waiting = Some(self.client.call(command));
            }

            let Some((call, reply)) = self.client.next_reply(at, out) else { return };
            let was_awaited = self.waiting == Some(call);
            if was_awaited {
                self.waiting = None;
            }
            if was_awaited && self.is_closing {
                console.exit(self.exit_code);
                return;
            }

            self.on_reply(reply, console);
        }
    }

    fn on_reply(&mut self, reply: Reply, console: &mut Console) {
        match reply {
            Reply::Partitions(count) => self.partition_count = Some(count),
            Reply::Failed(exception) | Reply::Threw(exception) => {
                let is_timeout = exception.class == "TimeoutException";
                self.fail(if is_timeout { "Local: Message timed out" } else { &exception.message }, console);
                // If even the lookup of the partition count has failed, no record can be sent.
                if self.partition_count.is_none() {
                    self.records_left = 0;
                }
            }
            _ => {}
        }
    }

    /// The next call: the lookup of the partition count, a send, or the shutdown. Returns `None` to wait for more
    /// input.
    fn next_command(&mut self, console: &mut Console) -> Option<Command> {
        while self.records_left > 0 && !self.input.is_empty() {
            let Some(count) = self.partition_count else {
                return Some(Command::PartitionsFor { topic: self.template.topic.clone() });
            };
            let (message, rest) = match split(&self.input, &self.delimiter) {
                Some(parts) => parts,
                None if self.has_input_ended => (self.input.clone(), Bytes::new()),
                None => return None,
            };
            self.input = rest;
            if message.is_empty() {
                continue;
            }

            self.records_left -= 1;
            let partition_exists = self
                .template
                .partition
                .is_none_or(|partition| (0..count).contains(&partition));
            if partition_exists {
                return Some(Command::Send(self.record(message, count)));
            }
            self.fail("Local: Unknown partition", console);
        }

        self.is_closing = !self.reads_input();
        self.is_closing.then_some(Command::Shutdown)
    }

    /// Makes a record of one piece of the input. A key in `message` overrides -k, and -p overrides the key's hash.
    fn record(&self, message: Bytes, partition_count: i32) -> ProducerRecord {
        let mut record = self.template.clone();
        let unless_null = |bytes: Bytes| if bytes.is_empty() && self.empty_is_null { None } else { Some(bytes) };
        if let Some(delimiter) = &self.key_delimiter
            && let Some((key, value)) = split(&message, delimiter)
        {
            record.key = unless_null(key).or(record.key);
            record.value = unless_null(value);
        } else {
            record.value = Some(message);
        }

        if self.hashes_with_crc
            && let Some(key) = &record.key
            && !key.is_empty()
        {
            let hashed = crc32(key).checked_rem(partition_count.unsigned_abs());
            record.partition = record.partition.or(hashed.map(u32::cast_signed));
        }
        record
    }

    fn fail(&mut self, why: &str, console: &mut Console) {
        console.eprintln(format!("% Delivery failed for message: {why}"));
        self.exit_code = 1;
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.client.next_timeout()
    }
}

/// What is before and after the first delimiter. An empty delimiter is never found.
fn split(bytes: &Bytes, delimiter: &[u8]) -> Option<(Bytes, Bytes)> {
    let index = bytes
        .windows(delimiter.len().max(1))
        .position(|window| window == delimiter)?;
    Some((bytes.slice(..index), bytes.slice(index + delimiter.len()..)))
}

/// CRC-32 (IEEE). The engine's wasm does not link crc32fast.
fn crc32(bytes: &[u8]) -> u32 {
    const POLYNOMIAL: u32 = 0xEDB8_8320;

    let mut crc = u32::MAX;
    for byte in bytes {
        crc ^= u32::from(*byte);
        for _ in 0..8 {
            crc = (crc >> 1) ^ ((crc & 1) * POLYNOMIAL);
        }
    }
    !crc
}
