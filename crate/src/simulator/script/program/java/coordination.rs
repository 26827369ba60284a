//! Translates waits, and tracks the state that the Java programs of one experiment share.
//!
//! Each script becomes a Java program of its own, so a program that waits for another needs shared state. There are
//! three kinds, and each piece of state is identified by a key:
//!
//! | State   | Written by                             | Key              |
//! | ------- | -------------------------------------- | ---------------- |
//! | signal  | `reach LABEL`, or the end of a program | `LABEL.signal`   |
//! | sends   | a producer's sends and their callbacks | `PRODUCER.sends` |
//! | counter | `NAME += 1` in a callback, or `handle` | `NAME`           |
//!
//! The scripts are translated twice. The first pass collects, as a [`Peer`], the keys that each program reads and
//! writes. The second pass then leaves out the signals and the tracking of sends that no program reads.

use super::Surroundings;
use super::file::class_name;
use super::source::{comment, string};
use super::writer::{Peer, Writer};
use crate::simulator::script::expression::Expr;
use crate::simulator::script::program::{Program, StatementKind};

impl<'a> Writer<'a> {
    /// Records that the program reads the shared state with this `key`, and returns `name` as a Java string.
    ///
    /// Returns `None` if no translated program writes it, as when only a raw client does. In the first pass, the peers
    /// are not known yet, and every key is accepted.
    pub(crate) fn register_read(&mut self, key: &str, name: &str) -> Option<String> {
        self.reads.push(key.to_string());
        let is_known = self.peers.is_empty() || self.peer_that_writes(key).is_some();
        is_known.then(|| string(name))
    }

    fn peer_that_writes(&self, key: &str) -> Option<&'a Peer> {
        self.peers.iter().find(|peer| has(&peer.writes, key))
    }

    /// Whether a condition of any program reads the state with this key.
    pub(crate) fn is_read(&self, key: &str) -> bool {
        self.peers.iter().any(|peer| has(&peer.reads, key))
    }

    /// The other programs that read what this one writes, or write what it reads.
    pub(crate) fn partners(&self) -> impl Iterator<Item = &Peer> {
        let overlap = |a: &[String], b: &[String]| a.iter().any(|key| has(b, key));
        let others = self.peers.iter().filter(|peer| peer.client != self.client.name);
        others.filter(move |peer| overlap(&peer.reads, &self.writes) || overlap(&peer.writes, &self.reads))
    }

    /// Translates `reach`, which signals a label to the programs that wait for it.
    pub(crate) fn signal(&mut self, label: &str) {
        self.writes.push(signal_key(label));
        if self.is_read(&signal_key(label)) {
            self.hide(&format!("signal({});", string(label)));
        }
    }

    /// Makes a producer report its sends, if a condition depends on them.
    pub(crate) fn track_sends(&mut self, props: &str, producer: &str) {
        self.writes.push(sends_key(producer));
        if self.is_read(&sends_key(producer)) {
            self.hide(&format!("trackSends({props}, {});", string(producer)));
        }
    }

    /// Translates `wait for`, which waits until the program of `client` has ended.
    pub(crate) fn wait_for(&mut self, client: &str) {
        self.show(&comment(&format!("Wait until {client} has finished.")));
        // A `wait for` at the start of a program needs no code. The file's header says which program to run first.
        if predecessors(self.program).any(|(step, _)| step == self.step) {
            return;
        }

        let label = finished_label(self.surroundings, client);
        let has_finished = match self.register_read(&signal_key(&label), &label) {
            Some(label) => format!("reached({label})"),
            None => format!("askUser({})", string(&format!("{client} has finished"))),
        };
        self.hide(&format!("waitUntil(() -> {has_finished});"));
    }

    /// Translates `wait until`. The listing shows a wait for the state of the cluster as code. It shows any other wait
    /// as a comment, and hides its code.
    pub(crate) fn wait_until(&mut self, condition: &Expr) {
        let java = self.measurable_condition(condition);
        let mut cluster_queries = Vec::new();
        condition.questions(&mut cluster_queries);
        let is_shown = !cluster_queries.is_empty() && java.is_some();

        let test = java.unwrap_or_else(|| self.question_for_user());
        let wait = format!("waitUntil(() -> {test});");
        if is_shown {
            self.show(&wait);
        } else {
            self.show(&comment(&self.describe_wait(condition)));
            self.hide(&wait);
        }
    }

    fn describe_wait(&self, condition: &Expr) -> String {
        if let Expr::Reached(label) = condition
            && let Some(peer) = self.peer_that_writes(&signal_key(label))
        {
            return format!("Wait until {} signals \"{label}\".", peer.client);
        }
        format!("Wait until {}.", self.condition_source())
    }
}

/// The `wait for` statements that a program starts with: each one's index and client.
pub(super) fn predecessors(program: &Program) -> impl Iterator<Item = (usize, &str)> {
    let steps = program
        .steps
        .iter()
        .enumerate()
        .filter(|(_, step)| !matches!(step.what, StatementKind::Use { .. }));
    steps.map_while(|(index, step)| match &step.what {
        StatementKind::WaitFor { client } => Some((index, client.as_str())),
        _ => None,
    })
}

/// The client whose program drives `client`. It differs only for a producer named by `use`.
pub(super) fn owner<'a>(surroundings: &Surroundings<'a>, client: &'a str) -> &'a str {
    surroundings
        .programs
        .iter()
        .find(|program| program.used_producer() == Some(client))
        .map_or(client, |program| &program.client)
}

/// The label that a program signals at its end.
pub(super) fn finished_label(surroundings: &Surroundings<'_>, client: &str) -> String {
    class_name(surroundings, owner(surroundings, client)) + ".finished"
}

/// The key of a label's signal. Its suffix keeps it apart from a counter of the same name.
pub(super) fn signal_key(label: &str) -> String {
    format!("{label}.signal")
}

pub(super) fn sends_key(producer: &str) -> String {
    format!("{producer}.sends")
}

fn has(keys: &[String], key: &str) -> bool {
    keys.iter().any(|known| known == key)
}
