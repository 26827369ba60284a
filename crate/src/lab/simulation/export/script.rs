//! Writes one client's program from the reader's actions on it.
//!
//! Between two actions, a client either waits or repeats its *activity*, which is a poll loop or a stream of sends.
//! Each action interrupts that loop, so the loop is written once for each span between actions. Those copies are its
//! *parts*:
//!
//! ```text
//! repeat until reached(clock_1):     part 1
//!   poll 500 ms
//! close                              the reader's action
//! ```
//!
//! Each action has a [`Moment`], which is its instant and the label that the file's `clock` client reaches then. In a
//! loop of the script language, `{i}` is the number of the iteration.
//!
//! A span is written when the action at its end arrives. So each action first calls [`Script::continue_until`], and
//! then adds its own statements or changes the activity.

use super::Moment;
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::added_clients::consumer_program;
use crate::protocol::node::Duration;
use crate::simulator::experiment::writer::{duration, quoted, word};
use crate::simulator::experiment::{Acknowledgement, ClientCommand, Stream, TransactionControl};
use crate::simulator::script::program::{INTERVAL_MIN, Program, StatementKind, TransactionCall};
use crate::simulator::script::{Client, ClientKind};

/// The line that follows each exported call. In the run, an error in one of the reader's calls never ends the client,
/// so the exported program must catch it too.
pub(super) const ON_ERROR: &str = "  on error: print \"{class}: {message}\"";

/// The most iterations of a counted `repeat`.
const RECORDS_MAX: u64 = 1_000_000;

/// What a client repeats between actions. `parts` is how many copies of the loop have been written so far.
enum Activity {
    /// The `repeat forever` of the client's own program. `interval` is the text ` every …`, or empty.
    Loop { interval: String, body: Vec<BodyLine>, parts: usize },
    /// Sends at a fixed rate, which the reader started at `began`. Each value starts with `prefix`.
    Stream { stream: Stream, prefix: String, began: Duration, parts: usize },
}

/// A line in a loop, as its author wrote it.
#[derive(Default)]
struct BodyLine {
    text: String,
    /// Whether the line is a `handle` statement, which processes a record.
    is_handle: bool,
    /// Whether the line is the `wait` that stands for the processing time of each record.
    is_processing_time: bool,
    /// Whether the line uses `{i}` as a number, which cannot have a prefix.
    has_numeric_iteration: bool,
}

impl BodyLine {
    fn new(text: String) -> BodyLine {
        BodyLine { text, ..BodyLine::default() }
    }

    /// The line with this index in `program`.
    fn of(program: &Program, index: usize) -> BodyLine {
        let mut line = BodyLine::new(program.lines[index].clone());
        let Some(step) = program.steps.iter().position(|step| step.line as usize == index) else { return line };

        match &program.steps[step].what {
            StatementKind::Handle { .. } => line.is_handle = true,
            StatementKind::Wait(_) => line.is_processing_time = program.processing_time_at(step).is_some(),
            StatementKind::Send(send) => line.has_numeric_iteration = send.timestamp_counts,
            _ => {}
        }
        line
    }
}

/// The text before `{i}` in the part with this number: nothing for part 1, `2-` for part 2, and so on. Every part
/// counts `{i}` from 0, so without it the parts would send the same values.
fn part_prefix(part: usize) -> String {
    if part == 1 { String::new() } else { format!("{part}-") }
}

/// The lines of a program's own loop, written as its part with this number. The reader's `processing_time` replaces
/// the program's.
fn loop_lines(body: &[BodyLine], part: usize, processing_time: Option<Duration>) -> Vec<String> {
    let counter = format!("{}{{i}}", part_prefix(part));
    let mut lines = Vec::new();
    for BodyLine { text, is_handle, is_processing_time, has_numeric_iteration } in body {
        if *is_processing_time && processing_time.is_some() {
            continue;
        }

        // The reader's processing time becomes a `wait` before each `handle`.
        if *is_handle
            && let Some(time) = processing_time
            && time > Duration::ZERO
        {
            let indent = &text[..text.len() - text.trim_start().len()];
            lines.push(format!("{indent}wait {}", duration(time)));
        }
        lines.push(if *has_numeric_iteration { text.clone() } else { text.replace("{i}", &counter) });
    }
    lines
}

/// The lines of a stream's loop, written as its part with this number.
fn stream_lines(stream: &Stream, prefix: &str, part: usize) -> Vec<String> {
    let key = if stream.keys == 0 { "null".to_owned() } else { format!("\"k{{i % {}}}\"", stream.keys) };
    let part_prefix = part_prefix(part);
    let send = format!("  send({}, {key}, {prefix}{part_prefix}{{i}})", stream.topic);
    vec![send, "    on throw: print \"{class}\"".to_owned()]
}

/// A `repeat forever` whose body ends with the program's last step.
struct FinalLoop {
    /// The index of the line that has the `repeat`.
    head_line: usize,
    every: Duration,
}

fn final_endless_loop(program: &Program) -> Option<FinalLoop> {
    program.steps.iter().find_map(|step| {
        let StatementKind::RepeatUntil { every, end, .. } = step.what else { return None };
        let is_final = end as usize + 1 == program.steps.len();
        if step.what.is_endless() && is_final { Some(FinalLoop { head_line: step.line as usize, every }) } else { None }
    })
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Status {
    Open,
    Closed,
    /// The client crashed at this instant.
    Crashed(Duration),
}

/// The program of one client, while it is being written.
pub(super) struct Script {
    pub client: Client,
    lines: Vec<String>,
    /// The lines before the program's endless loop, such as `subscribe`. A restart runs them again.
    setup: Vec<String>,
    activity: Option<Activity>,
    status: Status,
    /// The instant up to which the program has been written.
    written_until: Duration,
    /// The settings that the reader has changed.
    overrides: BTreeMap<String, String>,
    /// The processing time that the reader has set, in place of the program's own.
    processing_time: Option<Duration>,
    has_initialized_transactions: bool,
    is_in_transaction: bool,
}

impl Script {
    pub(crate) fn new(client: Client) -> Script {
        Script {
            client,
            lines: Vec::new(),
            setup: Vec::new(),
            activity: None,
            status: Status::Open,
            written_until: Duration::ZERO,
            overrides: BTreeMap::new(),
            processing_time: None,
            has_initialized_transactions: false,
            is_in_transaction: false,
        }
    }

    /// A script that continues the client's own program, so that the reader's actions can follow that program.
    ///
    /// That is possible if the program ends with an endless loop, or if it `has_ended` and is not a consumer's. Returns
    /// `None` for any other program, and for one that has a `crash` statement.
    pub(crate) fn continuing(client: Client, program: Option<&Program>, has_ended: bool) -> Option<Script> {
        let Some(program) = program else { return Some(Script::new(client)) };
        let is_consumer = client.kind.is_consumer();
        let mut script = Script::new(client);
        script.load(program);
        if !program.interceptors.is_empty() || program.partitioner.is_some() {
            // `setup` is written again after each restart. It has the blocks of the interceptors and the partitioner,
            // which a program may have only at its start, so it must not be repeated.
            script.setup.clear();
        }

        // Find the state in which the program leaves its client.
        for step in &program.steps {
            match step.what {
                StatementKind::Close => script.status = Status::Closed,
                StatementKind::Transaction(TransactionCall::Init) => script.has_initialized_transactions = true,
                StatementKind::Restart { .. } => {
                    script.status = Status::Open;
                    script.has_initialized_transactions = false;
                }
                StatementKind::Crash => return None,
                _ => {}
            }
        }

        let is_ended_non_consumer = has_ended && !is_consumer;
        (script.activity.is_some() || is_ended_non_consumer).then_some(script)
    }

    /// Appends a program's lines. A `repeat forever` at its end becomes the activity instead.
    fn load(&mut self, program: &Program) {
        let Program { lines, .. } = program;
        let Some(FinalLoop { head_line, every }) = final_endless_loop(program) else {
            self.lines.extend_from_slice(lines);
            return;
        };

        let body = (head_line + 1..lines.len()).map(|index| BodyLine::of(program, index));
        let interval = if every > INTERVAL_MIN { format!(" every {}", duration(every)) } else { String::new() };
        self.activity = Some(Activity::Loop { interval, body: body.collect(), parts: 0 });

        self.setup = lines.iter().take(head_line).cloned().collect();
        self.lines.extend_from_slice(&self.setup);
    }

    pub(crate) fn len(&self) -> usize {
        self.lines.len()
    }

    pub(crate) fn push(&mut self, statements: &str) {
        self.lines.extend(statements.lines().map(str::to_owned));
    }

    pub(crate) fn push_front(&mut self, statement: String) {
        self.lines.insert(0, statement);
    }

    /// Whether it is a producer whose program ends.
    pub(crate) fn is_finite_producer(&self) -> bool {
        self.client.kind == ClientKind::Producer && self.activity.is_none()
    }

    /// Whether it is a consumer in its loop, which notices an action only between two polls.
    pub(crate) fn is_polling(&self) -> bool {
        self.client.kind.is_consumer() && self.activity.is_some() && self.status == Status::Open
    }

    /// Runs statements at an instant.
    pub(crate) fn run(&mut self, now: &Moment, statements: &str) {
        self.continue_until(now);
        self.push(statements);
    }

    /// Starts an added consumer's program at an instant.
    pub(crate) fn start(&mut self, now: &Moment, topics: &[String], source: &str) -> Result<(), String> {
        let Client { name, kind, .. } = &self.client;
        let program = consumer_program(name, *kind, topics, source).map_err(|_| format!("add {name}"))?;
        self.continue_until(now);
        self.load(&program);
        Ok(())
    }

    /// Writes what the client does between `written_until` and `now`.
    fn continue_until(&mut self, now: &Moment) {
        // A crashed client's `restart after …` statement includes the time since the crash.
        let is_crashed = matches!(self.status, Status::Crashed(_));
        if now.at <= self.written_until || is_crashed {
            return;
        }

        let span_start = std::mem::replace(&mut self.written_until, now.at);
        let wait = format!("wait until reached({})", now.label);
        if let Some(Activity::Stream { stream, began, .. }) = &self.activity {
            // A stream gets a counted loop. `repeat until` tests its condition before it pauses, so it would send one
            // record too many.
            let records_before = |at: Duration| at.0.saturating_sub(began.0).div_ceil(stream.interval().0);
            let records = (records_before(now.at) - records_before(span_start)).min(RECORDS_MAX);
            if records > 0 {
                self.write_activity(|interval| format!("repeat {records}{interval}:"));
            }
            self.push(&wait);
            return;
        }

        // A loop ends at the label by itself, so only a client without one must wait.
        let has_loop = self.write_activity(|interval| format!("repeat{interval} until reached({}):", now.label));
        if !has_loop {
            self.push(&wait);
        }
    }

    /// Writes the activity as a loop, if there is one and the client can run it. Returns whether it did.
    ///
    /// `head` makes the loop's first line from its interval, which is ` every …` or empty.
    fn write_activity(&mut self, head: impl Fn(&str) -> String) -> bool {
        if self.status != Status::Open {
            return false;
        }

        // A transactional producer can send only inside a transaction.
        let can_send = self.is_in_transaction || self.setting("transactional.id").is_none();
        let (interval, body) = match &mut self.activity {
            Some(Activity::Loop { interval, body, parts }) => {
                *parts += 1;
                (interval.clone(), loop_lines(body, *parts, self.processing_time))
            }
            Some(Activity::Stream { stream, prefix, parts, .. }) if can_send => {
                *parts += 1;
                (format!(" every {}", duration(stream.interval())), stream_lines(stream, prefix, *parts))
            }
            _ => return false,
        };

        self.push(&head(&interval));
        self.lines.extend(body);
        true
    }

    fn setting(&self, key: &str) -> Option<&String> {
        self.overrides.get(key).or_else(|| self.client.config.get(key))
    }

    pub(crate) fn send(
        &mut self,
        now: &Moment,
        topic: &str,
        key: Option<&str>,
        value: Option<&str>,
        partition: Option<i32>,
    ) {
        let [key, value] = [key, value].map(|text| text.map_or_else(|| "null".to_owned(), quoted));
        let partition = partition.map_or_else(String::new, |partition| format!(", partition {partition}"));
        self.run(now, &format!("send({topic}, {key}, {value}{partition})\n  on throw: print \"{{class}}\""));
    }

    /// Replaces the client's activity with a stream, or stops it if `stream` is `None`. The old program's setup is no
    /// longer repeated after a restart.
    pub(crate) fn set_stream(&mut self, now: &Moment, stream: Option<Stream>, prefix: String) {
        self.continue_until(now);
        self.setup.clear();
        self.activity = stream.map(|stream| Activity::Stream { stream, prefix, began: now.at, parts: 0 });
    }

    /// Writes a producer's activity, if it has one, as a loop that ends at `end`.
    pub(crate) fn stream_until(&mut self, end: &Moment) {
        if self.client.kind == ClientKind::Producer && self.activity.is_some() {
            self.continue_until(end);
        }
    }

    pub(crate) fn set_processing_time(&mut self, now: &Moment, time: Duration) {
        self.continue_until(now);
        self.processing_time = Some(time);
    }

    /// Replaces the last statement of an added share consumer's loop.
    pub(crate) fn set_acknowledgement(&mut self, now: &Moment, acknowledgement: Acknowledgement) {
        self.continue_until(now);
        if let Some(Activity::Loop { body, .. }) = &mut self.activity
            && let Some(last) = body.last_mut()
        {
            *last = BodyLine::new(format!("    acknowledge({})", acknowledgement.name()));
        }
    }

    pub(crate) fn transact(&mut self, now: &Moment, command: TransactionControl) {
        if !self.has_initialized_transactions {
            self.has_initialized_transactions = true;
            self.run(now, &format!("init_transactions\n{ON_ERROR}"));
        }
        self.run(now, &format!("{}_transaction\n{ON_ERROR}", command.name()));
        self.is_in_transaction = command == TransactionControl::Begin;
    }

    pub(crate) fn command(&mut self, now: &Moment, command: ClientCommand) {
        self.continue_until(now);
        match (command, self.status) {
            (ClientCommand::Restart, _) => self.restart(now),
            (_, Status::Crashed(_)) | (ClientCommand::Close, Status::Closed) => {
                // A crashed client can only restart, and a closed one cannot close again.
            }
            // The crash is written later: by a `restart` statement, which includes it, or else by `finish`.
            (ClientCommand::Crash, _) => self.status = Status::Crashed(now.at),
            (ClientCommand::Close, _) => {
                self.push("close");
                self.status = Status::Closed;
            }
        }
    }

    fn restart(&mut self, now: &Moment) {
        let settings: Vec<String> = self
            .overrides
            .iter()
            .map(|(key, value)| format!("{key}={}", word(value)))
            .collect();
        let arguments = if settings.is_empty() { String::new() } else { format!("({})", settings.join(", ")) };

        let after = match self.status {
            Status::Crashed(crashed_at) if crashed_at < now.at => {
                let downtime = Duration(now.at.0 - crashed_at.0);
                format!(" after {}", duration(downtime))
            }
            _ => String::new(),
        };
        self.push(&format!("restart{arguments}{after}"));

        self.lines.extend_from_slice(&self.setup);
        self.status = Status::Open;
        self.written_until = now.at;
        self.has_initialized_transactions = false;
        self.is_in_transaction = false;
    }

    /// Changes a setting. A real client reads its settings only when it starts, so the script restarts the client,
    /// unless that would end a transaction.
    pub(crate) fn configure(&mut self, now: &Moment, key: &str, value: &str) {
        self.continue_until(now);
        self.overrides.insert(key.to_owned(), value.to_owned());
        if self.status == Status::Open && !self.is_in_transaction {
            self.push("close");
            self.restart(now);
        }
    }

    /// Ends the program, and returns the client with its lines. The activity, if there is one, repeats for ever.
    pub(crate) fn finish(mut self) -> (Client, Vec<String>) {
        let has_loop = self.write_activity(|interval| format!("repeat forever{interval}:"));
        let is_finite_producer = self.client.kind == ClientKind::Producer && !has_loop;
        match self.status {
            Status::Crashed(_) => self.push("crash"),
            Status::Open if is_finite_producer && !self.lines.is_empty() => self.push("flush"),
            _ => {}
        }
        (self.client, self.lines)
    }
}
