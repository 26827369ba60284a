//! Runs a script's `on` lines, such as `on error: print "{class}"` below a `send`. They are the callbacks of sends and
//! commits, and the rebalance listener. They run when a reply arrives, whatever the current statement is.
//!
//! `words` are the values of the placeholders in a `print`, such as `{class}`.

use super::cursor::Location;
use super::scope::Words;
use super::{Source, tables};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{CallId, Command, Exception, RebalanceEvent, Reply, SeekTo, TopicPartition};
use crate::simulator::runner::context::Context;
use crate::simulator::script::program::{Action, On, SendRecord, StatementKind};
use crate::simulator::script::{Acked, Thrown};

/// The calls whose callbacks have not run.
#[derive(Debug, Clone, Default)]
pub(super) struct Callbacks {
    sends: BTreeMap<CallId, InFlight>,
    /// The latest send, which `await` waits for.
    last_send: Option<InFlight>,
    last_send_error: Option<Thrown>,
    async_commits: BTreeMap<CallId, InFlight>,
    /// The `subscribe` whose `on` lines are the rebalance listener.
    subscribed_at: Location,
    /// The listener, while it waits for a commit, with the call of that commit.
    paused_listener: Option<(CallId, Listener)>,
}

/// A send or an asynchronous commit, and the statement that has made it.
#[derive(Debug, Clone, Copy)]
pub(super) struct InFlight {
    pub call: CallId,
    pub at: Location,
    /// The send's id in the measures. `None` for a commit, and for a send in `repeat forever`, which is not recorded.
    pub send_id: Option<usize>,
}

/// A listener invocation in progress.
#[derive(Debug, Clone)]
struct Listener {
    on: On,
    partitions: Vec<TopicPartition>,
    actions_run: usize,
}

impl Callbacks {
    pub(crate) fn add_send(&mut self, sent: InFlight) {
        self.sends.insert(sent.call, sent);
        self.last_send = Some(sent);
        self.last_send_error = None;
    }

    pub(crate) fn last_send(&self) -> Option<InFlight> {
        self.last_send
    }

    pub(crate) fn last_send_error(&self) -> Option<&Thrown> {
        self.last_send_error.as_ref()
    }

    pub(crate) fn is_in_flight(&self, sent: InFlight) -> bool {
        self.sends.contains_key(&sent.call)
    }

    pub(crate) fn sends_in_flight(&self) -> usize {
        self.sends.len()
    }

    pub(crate) fn add_async_commit(&mut self, call: CallId, at: Location) {
        self.async_commits.insert(call, InFlight { call, at, send_id: None });
    }

    pub(crate) fn set_listener(&mut self, subscribed_at: Location) {
        self.subscribed_at = subscribed_at;
    }

    /// Forgets all pending callbacks, but keeps the location of the rebalance listener.
    pub(crate) fn clear(&mut self) {
        *self = Callbacks { subscribed_at: self.subscribed_at, ..Callbacks::default() };
    }

    /// Runs the callback that was waiting for this reply, if any.
    pub(crate) fn reply(&mut self, call: CallId, reply: &Reply, source: &Source, cx: &mut Context<'_>) {
        self.complete_send(call, reply, source, cx);
        self.complete_async_commit(call, reply, source, cx);
        if let Some((_, listener)) = self.paused_listener.take_if(|(commit, _)| *commit == call) {
            self.run_listener(listener, source, cx);
        }
    }

    fn complete_send(&mut self, call: CallId, reply: &Reply, source: &Source, cx: &mut Context<'_>) {
        let (on, result) = match reply {
            Reply::Acked(metadata) => {
                let partition = metadata.partition.partition;
                let offset = metadata.offset;
                (On::Ok, Ok(Acked { partition, offset, timestamp: metadata.timestamp }))
            }
            Reply::Failed(exception) => (On::Error, Err(exception)),
            Reply::Threw(exception) => (On::Throw, Err(exception)),
            _ => return,
        };

        let Some(sent) = self.sends.remove(&call) else { return };
        let Some(step) = source.steps.get(sent.at.step) else { return };
        let StatementKind::Send(SendRecord { topic, .. }) = &step.what else { return };

        let words = match &result {
            Ok(Acked { partition, offset, timestamp }) => vec![
                ("metadata", format!("{topic}-{partition}@{offset}")),
                ("topic", topic.to_string()),
                ("partition", partition.to_string()),
                ("offset", offset.to_string()),
                ("timestamp", timestamp.to_string()),
            ],
            Err(exception) => exception_words(exception, cx),
        };

        let result = result.map_err(|exception| Thrown {
            class: exception.class.to_string(),
            message: cx.suffix.remove_from(&exception.message),
        });
        if self.last_send.is_some_and(|last| last.call == call) {
            self.last_send_error = result.as_ref().err().cloned();
        }
        if let Some(id) = sent.send_id {
            cx.recorder.complete_send(cx.now, id, result, on == On::Throw);
        }

        run_actions(source, sent.at, on, &words, cx);
    }

    fn complete_async_commit(&mut self, call: CallId, reply: &Reply, source: &Source, cx: &mut Context<'_>) {
        if matches!(reply, Reply::Returned) {
            return;
        }
        let Some(InFlight { at, .. }) = self.async_commits.remove(&call) else { return };
        match reply {
            Reply::Offsets(_) => run_actions(source, at, On::Ok, &[], cx),
            Reply::Failed(exception) => run_actions(source, at, On::Error, &exception_words(exception, cx), cx),
            _ => {}
        }
    }

    pub(crate) fn start_listener(
        &mut self,
        event: RebalanceEvent,
        partitions: &[TopicPartition],
        source: &Source,
        cx: &mut Context<'_>,
    ) {
        let on = match event {
            RebalanceEvent::Assigned => On::Assigned,
            RebalanceEvent::Revoked => On::Revoked,
            RebalanceEvent::Lost => On::Lost,
        };
        self.run_listener(Listener { on, partitions: partitions.to_vec(), actions_run: 0 }, source, cx);
    }

    /// Runs the listener's remaining actions. It pauses at a commit, and continues when that has its reply.
    fn run_listener(&mut self, mut listener: Listener, source: &Source, cx: &mut Context<'_>) {
        let words = [
            ("partitions", format!("[{}]", cx.suffix.labels(&listener.partitions).join(", "))),
            ("partition_count", listener.partitions.len().to_string()),
        ];

        for action in actions(source, self.subscribed_at, listener.on).skip(listener.actions_run) {
            listener.actions_run += 1;
            match action {
                Action::CommitSync => {
                    let commit = cx.follow_up(Command::CommitSync { offsets: None });
                    self.paused_listener = Some((commit, listener));
                    return;
                }
                Action::SeekToSaved(table) => {
                    for partition in &listener.partitions {
                        let Some(offset) = tables::saved_offset(source.table(*table), partition, cx) else { continue };
                        cx.follow_up(Command::Seek { partition: partition.clone(), to: SeekTo::Offset(offset) });
                    }
                }
                Action::Print(_) | Action::Count(_) => print_or_count(source, self.subscribed_at, action, &words, cx),
            }
        }

        cx.follow_up(Command::ListenerReturned);
    }
}

/// Whether a statement has an `on` line of this kind.
pub(super) fn handles(source: &Source, at: Location, on: On) -> bool {
    actions(source, at, on).next().is_some()
}

pub(super) fn run_actions(source: &Source, at: Location, on: On, words: &[(&str, String)], cx: &mut Context<'_>) {
    for action in actions(source, at, on) {
        print_or_count(source, at, action, words, cx);
    }
}

fn actions(source: &Source, at: Location, on: On) -> impl Iterator<Item = &Action> {
    let callbacks = source.steps.get(at.step).into_iter().flat_map(|step| &step.callbacks);
    callbacks
        .filter(move |callback| callback.on == on)
        .map(|callback| &callback.action)
}

fn print_or_count(source: &Source, at: Location, action: &Action, words: &[(&str, String)], cx: &mut Context<'_>) {
    match action {
        Action::Print(text) => cx.print(text.fill(at.iteration, words)),
        Action::Count(counter) => {
            if let Some(name) = source.counters.get(*counter as usize) {
                cx.recorder.increment(name);
            }
        }
        // The rebalance listener runs these.
        Action::CommitSync | Action::SeekToSaved(_) => {}
    }
}

/// The values of `{class}`, `{message}` and `{cause}`.
pub(super) fn exception_words(exception: &Exception, cx: &Context<'_>) -> Words {
    let cause = exception
        .cause
        .as_ref()
        .map_or_else(String::new, |cause| cx.suffix.remove_from(&cause.to_string()));
    words_with_cause(exception, cause, cx)
}

pub(super) fn words_with_cause(exception: &Exception, cause: String, cx: &Context<'_>) -> Words {
    vec![
        ("class", exception.class.to_string()),
        ("message", cx.suffix.remove_from(&exception.message)),
        ("cause", cause),
    ]
}
