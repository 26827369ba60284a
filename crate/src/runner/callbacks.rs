//! Completes calls: runs their `on` lines, throws their exceptions, and collects printed output.

use super::running::{InFlight, State};
use super::{Programs, config};
use crate::node::{CallId, Exception, Instant, Reply};
use crate::script::program::{Action, On};
use crate::script::{Acked, Outcome, Thrown};

impl Programs {
    pub(super) fn print(&mut self, text: String) {
        self.usage.add_bytes(super::limits::LINE_BYTES + text.len());
        self.measures.printed.push(text.into());
    }

    /// If the reply completes a send, records the outcome and runs the send's `on` lines.
    pub(super) fn complete_send(&mut self, now: Instant, client: usize, call: CallId, reply: &Reply) {
        let (on, result) = match reply {
            Reply::Acked(metadata) => {
                let (partition, offset) = (metadata.partition.partition, metadata.offset);
                (On::Ok, Ok(Acked { partition, offset, timestamp: metadata.timestamp }))
            }
            Reply::Failed(exception) => (On::Error, Err(exception)),
            Reply::Threw(exception) => (On::Throw, Err(exception)),
            _ => return,
        };
        let Some(sent) = self.clients.get_mut(client).and_then(|running| running.sends.remove(&call)) else { return };
        let topic = self.measures.sends.get(sent.id).map_or_else(|| "".into(), |sent| sent.topic.clone());
        let words = match &result {
            Ok(Acked { partition, offset, timestamp }) => vec![
                ("metadata", format!("{topic}-{partition}@{offset}")),
                ("topic", topic.to_string()),
                ("partition", partition.to_string()),
                ("offset", offset.to_string()),
                ("timestamp", timestamp.to_string()),
            ],
            Err(exception) => self.exception_words(exception),
        };
        let (at, result) = (self.since_begin(now), result.map_err(|exception| self.thrown(exception)));
        if let Some(sent) = self.measures.sends.get_mut(sent.id) {
            sent.threw = on == On::Throw;
            sent.outcome = Some(Outcome { at, result });
            self.tally.completed(sent);
        }
        self.run_actions(client, sent.step, sent.iteration, on, &words);
    }

    fn thrown(&self, exception: &Exception) -> Thrown {
        Thrown { class: exception.class.to_string(), message: self.text_of(exception) }
    }

    /// Whether a step has an `on` line of this kind.
    pub(super) fn handles(&self, client: usize, step: usize, on: On) -> bool {
        let step = self.program_of(client).and_then(|program| program.steps.get(step));
        step.is_some_and(|step| step.callbacks.iter().any(|callback| callback.on == on))
    }

    pub(super) fn run_actions(&mut self, client: usize, step: usize, iteration: u64, on: On, words: &[(&str, String)]) {
        for action in self.actions(client, step, on) {
            self.print_or_count(client, &action, iteration, words);
        }
    }

    pub(super) fn actions(&self, client: usize, step: usize, on: On) -> Vec<Action> {
        let step = self.program_of(client).and_then(|program| program.steps.get(step));
        let callbacks = step.into_iter().flat_map(|step| &step.callbacks);
        callbacks.filter(|callback| callback.on == on).map(|callback| callback.action.clone()).collect()
    }

    pub(super) fn print_or_count(&mut self, client: usize, action: &Action, iteration: u64, words: &[(&str, String)]) {
        match action {
            Action::Print(text) => self.print(text.fill(iteration, words)),
            Action::Count(counter) => {
                let name = self.program_of(client).and_then(|program| program.counters.get(*counter as usize)).cloned();
                if let Some(count) = name.and_then(|name| self.measures.counters.get_mut(&name)) {
                    *count += 1;
                }
            }
            // The rebalance listener runs these.
            Action::CommitSync | Action::SeekToSaved(_) => {}
        }
    }

    /// Completes an `await`. Like `Future.get()`, it throws if the send failed, unless `on error` handles that.
    pub(super) fn awaited(&mut self, client: usize, sent: InFlight) -> State {
        let thrown = self.measures.sends.get(sent.id).and_then(|sent| sent.thrown());
        match thrown {
            Some(thrown) if !self.handles(client, sent.step, On::Error) => {
                let cause = format!("{}: {}", thrown.class, thrown.message);
                self.throw_with_cause(client, &Exception::new("ExecutionException", cause.clone()), cause)
            }
            _ => State::Ready,
        }
    }

    /// Prints the configured or default value of one of the client's settings.
    pub(super) fn print_config(&mut self, client: usize, key: &str) {
        let Some(of) = self.configured_client(client) else { return };
        let value = config::setting(&of, key).unwrap_or_else(|| "null".to_string());
        self.print(format!("{key} = {value}"));
    }

    /// Completes the current statement after its call has returned or thrown, and runs its `on ok` or `on error` lines.
    /// An exception without an `on error` is thrown.
    pub(super) fn complete_call(&mut self, client: usize, thrown: Option<Exception>) -> State {
        let step = self.clients.get(client).map_or(0, |running| running.current_step());
        let iteration = self.turn_of(client).unwrap_or(0);
        let Some(thrown) = thrown else {
            self.run_actions(client, step, iteration, On::Ok, &[]);
            return State::Ready;
        };
        if !self.handles(client, step, On::Error) {
            return self.throw(client, thrown);
        }
        self.run_actions(client, step, iteration, On::Error, &self.exception_words(&thrown));
        State::Ready
    }
}
