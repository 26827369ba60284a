//! The interpreter of the script language. Nothing else in the runner looks at a statement.

mod callbacks;
mod calls;
mod cluster_query;
mod commands;
mod config;
mod consumer;
mod cursor;
mod drain;
mod interpreter;
mod query;
mod scope;
mod tables;

use self::callbacks::{Callbacks, InFlight};
use self::cluster_query::ClusterQuery;
use self::drain::Drain;
use self::interpreter::Interpreter;
use self::scope::Scope;
use super::context::Context;
use super::limits::ITEM_BYTES;
use super::process::Overrides;
use super::program::{Outline, Position, Program};
use super::recorder::ProgramNote;
use super::stream::US_PER_SECOND;
use crate::protocol::node::{CallId, Duration, Instant, Reply, SeekTo, TopicPartition};
use crate::simulator::experiment::{Experiment, Stream};
use crate::simulator::script::program::{Program as Source, StatementKind};

#[derive(Debug, Clone, Default)]
pub(super) struct Script {
    /// The script's index in the experiment's programs.
    index: usize,
    state: State,
    scope: Scope,
    callbacks: Callbacks,
}

/// What the current statement waits for.
#[derive(Debug, Clone, Default)]
enum State {
    #[default]
    Ready,
    /// A pause until a fixed time, such as a `wait` or the interval of a loop.
    Waiting {
        until: Instant,
    },
    /// A `handle` that spends the reader's processing time. Its records count as processed once that has passed.
    Handling {
        until: Instant,
        all: bool,
    },
    /// A `wait for`, until the program of this client has ended.
    WaitingFor {
        client: usize,
    },
    /// A `wait until` that does not query the cluster.
    WaitingUntil,
    /// A send that has not returned.
    Sending {
        sent: InFlight,
        awaited: bool,
    },
    /// A send that has returned; its callback is awaited.
    Awaiting(InFlight),
    /// Any other call.
    Calling(CallId),
    /// An `assign`, whose seek comes next.
    Assigning {
        call: CallId,
        partition: TopicPartition,
        to: SeekTo,
    },
    Draining(Drain),
    Querying(ClusterQuery),
    /// A statement of several calls; see [`calls`].
    InSequence {
        call: CallId,
        replies: Vec<Reply>,
    },
    /// A `commit_async` that has not returned.
    CommittingAsync(CallId),
    /// A `close`, which closes the consumer next.
    ClosingProducer(CallId),
    /// A `restart` that has not started the client yet.
    Down {
        until: Instant,
        overrides: Overrides,
    },
    /// It has exited or failed, so it waits for nothing until [`Program::stop`] resets it.
    Ended,
}

impl Script {
    /// A script before its first line. `index` is its index in the experiment's programs.
    pub(crate) fn new(index: usize) -> Script {
        Script { index, ..Script::default() }
    }

    fn source<'a>(&self, experiment: &'a Experiment) -> &'a Source {
        &experiment.programs[self.index]
    }

    /// The stream that the script sends, and its interval, if it is in a `repeat forever` whose body is one send.
    fn stream(&self, source: &Source) -> Option<(Stream, Duration)> {
        let head = self.scope.cursor.endless_head()?;
        let steps = source.steps.get(head..head + 3)?;
        let (StatementKind::RepeatUntil { every, .. }, StatementKind::Send(send), StatementKind::End { .. }) =
            (&steps[0].what, &steps[1].what, &steps[2].what)
        else {
            return None;
        };

        // The number of distinct keys: the modulus of a key template that has one, 1 for any other key, 0 without a
        // key.
        let keys = match &send.key {
            Some(key) => key
                .text
                .modulus()
                .and_then(|modulus| modulus.try_into().ok())
                .unwrap_or(1),
            None => 0,
        };
        let per_second = US_PER_SECOND.div_ceil(every.0.max(1)) as u32;
        let stream = Stream { topic: send.topic.clone(), per_second, keys };
        Some((stream, *every))
    }
}

impl Program for Script {
    fn is_ready(&self, cx: &Context<'_>) -> bool {
        match self.state {
            State::Ready => true,
            State::Waiting { until } | State::Handling { until, .. } => until <= cx.now,
            State::WaitingFor { client } => cx.has_ended(client),
            State::WaitingUntil => self.scope.is_wait_over(self.source(cx.experiment), cx),
            _ => false,
        }
    }

    fn resume(&mut self, cx: &mut Context<'_>) {
        self.state = Interpreter::new(self, cx).run_line();
    }

    fn reply(&mut self, _client: usize, call: CallId, reply: &Reply, cx: &mut Context<'_>) {
        let source = self.source(cx.experiment);
        if let Reply::Rebalance { event, partitions } = reply {
            self.callbacks.start_listener(*event, partitions, source, cx);
            return;
        }

        self.callbacks.reply(call, reply, source, cx);
        if cx.is_running() {
            let state = std::mem::take(&mut self.state);
            self.state = Interpreter::new(self, cx).on_reply(state, call, reply);
        }
    }

    fn next_timeout(&self) -> Option<Instant> {
        match &self.state {
            State::Waiting { until } | State::Handling { until, .. } | State::Down { until, .. } => Some(*until),
            State::Querying(query) => Some(query.next_timeout()),
            _ => None,
        }
    }

    fn on_timeout(&mut self, cx: &mut Context<'_>) {
        let state = std::mem::take(&mut self.state);
        self.state = Interpreter::new(self, cx).on_timeout(state);
    }

    fn stop(&mut self) -> Vec<ProgramNote> {
        self.state = State::Ready;
        self.scope.cursor = Default::default();
        Vec::new()
    }

    fn on_killed(&mut self) {
        self.scope.clear_records();
        self.callbacks.clear();
    }

    fn on_edited(&mut self, experiment: &Experiment) {
        let source = self.source(experiment);
        self.scope.cursor.keep_within(source);
    }

    fn position(&self) -> Position {
        let cursor = &self.scope.cursor;
        Position {
            is_endless: cursor.endless_head().is_some(),
            // Between two iterations, the cursor's location is the head of the loop.
            is_in_iteration: cursor
                .endless_head()
                .is_some_and(|head| cursor.location().step != head),
            is_in_call: !matches!(
                self.state,
                State::Ready
                    | State::Waiting { .. }
                    | State::Handling { .. }
                    | State::WaitingFor { .. }
                    | State::WaitingUntil
                    | State::Ended
            ),
        }
    }

    fn outline<'a>(&self, experiment: &'a Experiment) -> Outline<'a> {
        let source = self.source(experiment);
        Outline {
            topics: source.written_topics().collect(),
            processing_time: source.processing_time(),
            stream: self.stream(source),
        }
    }

    fn boxed(&self) -> Box<dyn Program> {
        Box::new(self.clone())
    }

    fn clone_bytes(&self) -> usize {
        ITEM_BYTES * self.callbacks.sends_in_flight()
    }
}
