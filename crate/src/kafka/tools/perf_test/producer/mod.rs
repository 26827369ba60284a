//! kafka-producer-perf-test (ProducerPerformance).
//!
//! The test makes one call at a time, and sends each record when `--throughput` says that it is due. A record's latency
//! is the time from its send to its acknowledgement. The latencies go into three statistics: the *total*, the *window*
//! since the last progress line, and the *steady state*, which leaves out the first `--warmup-records`.
//!
//! Before its next call, the test may wait for one of three things: the previous call's return (`blocked_on`), the time
//! at which the next record is due (`wake_at`), or its turn after it has yielded (`awaits_slice`).

mod arguments;

use std::collections::VecDeque;

pub(crate) use self::arguments::USAGE;

use self::arguments::{SIMULATED_DURATION_MAX, Workload};
use super::print_hints;
use super::statistics::Statistics;
use crate::basics::message::message;
use crate::kafka::client::ProducerConfig;
use crate::kafka::tools::console::{Console, Invocation, Step};
use crate::kafka::tools::embedded::EmbeddedClient;
use crate::kafka::tools::java;
use crate::protocol::node::{
    At, CallId, Command, Duration, Effect, EffectKind, Input, Instant, Outbox, ProducerRecord, Reply, SliceToken,
    TransactionCommand, earliest,
};

/// The test sends in slices of about this many bytes. After each, it yields to its caller with `EffectKind::Slice`, so
/// that responses are handled in between.
const SLICE_BYTES: usize = 64 * 1024;
/// How many bytes each record counts towards a slice, in addition to its value.
const RECORD_COST_BYTES: usize = 128;
/// How long a simulated test may wait for the cluster after its last record was due.
const SIMULATED_GRACE: Duration = Duration::from_ms(5000);

/// A record that has been sent. It is kept until it and all earlier records have a result.
#[derive(Debug, Clone)]
struct Sent {
    call: CallId,
    sent_at: Instant,
    bytes: u64,
    /// Whether it was sent after the warmup.
    is_steady_state: bool,
    /// Whether it has been acknowledged or has failed.
    is_complete: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct ProducerPerfTest {
    pub client: EmbeddedClient,
    workload: Workload,
    sent_records: u64,
    /// The sent records, from the oldest one without a result on, in the order of their calls.
    in_flight: VecDeque<Sent>,
    /// The call that has to return before the next one is made.
    blocked_on: Option<CallId>,
    /// When the next record is due, while the test waits for that.
    wake_at: Option<Instant>,
    /// The test has yielded after a slice, and waits for the `Input::Slice` that resumes it.
    awaits_slice: bool,
    /// When the open transaction began, if there is one.
    transaction_start: Option<Instant>,
    /// When a simulated test gives up.
    deadline: Option<Instant>,
    closing: Option<CallId>,
    total: Statistics,
    /// The records since the last progress line.
    window: Statistics,
    /// The records after the warmup, once that is over.
    steady_state: Option<Statistics>,
}

impl ProducerPerfTest {
    pub(crate) fn new(invocation: &Invocation, now: Instant, console: &mut Console) -> Step<ProducerPerfTest> {
        let (workload, config) = arguments::parse(invocation, console)?;
        let settings = ProducerConfig::parse(&config)?;
        let environment = &invocation.environment;
        let mut client = EmbeddedClient::producer(USAGE.name, settings, environment.seed);

        print_hints(invocation, console);
        if workload.warmup_records > 0 {
            console.println(format!(
                "Warmup first {} records. Steady state results will print after the complete test summary.",
                workload.warmup_records
            ));
        }

        let mut blocked_on = None;
        if workload.transaction_duration.is_some() {
            blocked_on = Some(client.call(Command::Transaction(TransactionCommand::Init)));
        }

        Ok(ProducerPerfTest {
            blocked_on,
            client,
            workload,
            sent_records: 0,
            in_flight: VecDeque::new(),
            wake_at: None,
            awaits_slice: false,
            transaction_start: None,
            deadline: environment
                .is_simulated
                .then(|| now + SIMULATED_DURATION_MAX + SIMULATED_GRACE),
            closing: None,
            total: Statistics::new(now),
            window: Statistics::new(now),
            steady_state: None,
        })
    }

    pub(crate) fn handle(&mut self, at: At, input: Input, console: &mut Console, out: &mut Vec<Effect>) {
        let now = at.now.mono;
        match input {
            Input::Command(..) => {}
            Input::Slice(_) => self.awaits_slice = false,
            input => self.client.handle(at, input, out),
        }
        self.wake_at = None;

        if self.deadline.is_some_and(|deadline| deadline <= now) {
            self.deadline = None;
            console.note_reduced_test(message!("tool-perf-time-limit"));
            self.print_summary(now, console);
            console.exit(0);
            return;
        }

        self.send_due_records(at, console, out);
    }

    /// Handles the client's replies and makes the next calls, until the test must wait or has used up its slice.
    fn send_due_records(&mut self, at: At, console: &mut Console, out: &mut Vec<Effect>) {
        let now = at.now.mono;
        let mut slice_bytes = 0;
        loop {
            while let Some((call, reply)) = self.client.next_reply(at, out) {
                self.on_reply(now, call, reply, console);
            }
            if self.blocked_on.is_some() || self.closing.is_some() || self.awaits_slice {
                return;
            }
            if slice_bytes >= SLICE_BYTES {
                self.awaits_slice = true;
                Outbox::new(at, out).emit(EffectKind::Slice(SliceToken(0)));
                return;
            }

            // The records are due at equal intervals from the start of the measurement.
            let due_after_us = self.sent_records.saturating_mul(self.workload.interval_ns) / 1000;
            let due = self.total.start + Duration(due_after_us);
            if now < due {
                self.wake_at = Some(due);
                return;
            }
            let call_bytes = self.call_next(now);
            slice_bytes += call_bytes;
        }
    }

    /// Makes the test's next call: a commit, the shutdown, the beginning of a transaction, or a send. Returns how many
    /// bytes that counts towards the slice.
    fn call_next(&mut self, now: Instant) -> usize {
        let is_done = self.sent_records == self.workload.records;
        let is_commit_due = self
            .transaction_start
            .zip(self.workload.transaction_duration)
            .is_some_and(|(start, duration)| is_done || now >= start + duration);
        let needs_transaction = self.workload.transaction_duration.is_some() && self.transaction_start.is_none();

        if is_commit_due {
            self.transaction_start = None;
            self.blocked_on = Some(self.client.call(Command::Transaction(TransactionCommand::Commit)));
        } else if is_done {
            self.closing = Some(self.client.call(Command::Shutdown));
        } else if needs_transaction {
            self.transaction_start = Some(now);
            self.blocked_on = Some(self.client.call(Command::Transaction(TransactionCommand::Begin)));
        } else {
            return self.send(now) + RECORD_COST_BYTES;
        }
        0
    }

    /// Sends the next record, and returns the length of its value.
    fn send(&mut self, now: Instant) -> usize {
        let has_warmup = self.workload.warmup_records > 0;
        if has_warmup && self.sent_records == self.workload.warmup_records {
            self.steady_state = Some(Statistics::new(now));
        }

        let value = self.workload.payloads.next(self.sent_records);
        let bytes = value.len();
        let record = ProducerRecord { topic: self.workload.topic.clone(), value: Some(value), ..Default::default() };
        let call = self.client.call(Command::Send(record));

        let is_steady_state = self.steady_state.is_some();
        self.in_flight
            .push_back(Sent { call, sent_at: now, bytes: bytes as u64, is_steady_state, is_complete: false });
        self.sent_records += 1;
        self.blocked_on = Some(call);
        bytes
    }

    fn on_reply(&mut self, now: Instant, call: CallId, reply: Reply, console: &mut Console) {
        if self.closing == Some(call) {
            self.print_summary(now, console);
            console.exit(0);
            return;
        }

        // A send has two replies: `Returned` when the call returns, and later `Acked` or `Failed`. A transaction's call
        // replies `Done`, and has no index in `in_flight`.
        let send_index = self.in_flight.binary_search_by_key(&call, |sent| sent.call).ok();
        match (reply, send_index) {
            (Reply::Returned | Reply::Done, _) => {
                if self.blocked_on == Some(call) {
                    self.blocked_on = None;
                }
                // Before the first send, the call that has returned is initTransactions or the first beginTransaction.
                // The measurement leaves those out.
                if self.sent_records == 0 {
                    self.total.start = now;
                    self.window.start = now;
                }
            }
            (Reply::Acked(_), Some(index)) => {
                self.in_flight[index].is_complete = true;
                self.record_latency(self.in_flight[index].clone(), now, console);
            }
            (Reply::Failed(exception), Some(index)) => {
                self.in_flight[index].is_complete = true;
                console.note_error(&java::to_string(&exception));
                console.eprintln(java::stack_trace(&exception));
            }
            // A call itself has failed, which ends the test.
            (Reply::Failed(exception) | Reply::Threw(exception), _) => console.stop(exception.into()),
            _ => {}
        }

        while self.in_flight.front().is_some_and(|sent| sent.is_complete) {
            self.in_flight.pop_front();
        }
    }

    /// Adds an acknowledged record to the statistics, and prints a progress line if one is due.
    fn record_latency(&mut self, sent: Sent, now: Instant, console: &mut Console) {
        let latency_ms = now.since(sent.sent_at).as_ms();
        self.total.record(latency_ms, sent.bytes);

        if let Some(steady_state) = &mut self.steady_state {
            // Once the warmup is over, its late acknowledgements count only towards the total.
            if !sent.is_steady_state {
                return;
            }
            // The first record of the steady state begins a new window, so that no window mixes it with the warmup.
            if steady_state.records == 0 {
                self.window = Statistics::new(steady_state.start);
            }
            steady_state.record(latency_ms, sent.bytes);
        }

        self.window.record(latency_ms, sent.bytes);
        if now >= self.window.start + self.workload.reporting_interval {
            self.report_window(now, console);
        }
    }

    /// Prints the window's progress line, and starts the next window.
    fn report_window(&mut self, now: Instant, console: &mut Console) {
        // The steady state's first window has all of its records so far.
        let is_first_steady_window = self
            .steady_state
            .as_ref()
            .is_some_and(|steady_state| steady_state.records == self.window.records);
        if is_first_steady_window {
            console.println("In steady state.");
        }
        console.println(self.window.progress(now));
        self.window = Statistics::new(now);
    }

    fn print_summary(&self, now: Instant, console: &mut Console) {
        console.println(self.total.summary("", now));
        if let Some(steady_state) = &self.steady_state {
            console.println(steady_state.summary(" steady state", now));
        }
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        earliest(&[self.client.next_timeout(), self.wake_at, self.deadline])
    }
}
