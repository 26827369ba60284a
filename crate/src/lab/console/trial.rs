//! Tries a correction in a copy of the cluster, so that the console offers none that fails. Such a run is a *trial*.

use std::ops::Range;

use super::job::Shell;
use super::outcome::{Offer, Outcome};
use super::terminal::Terminal;
use crate::basics::message::Message;
use crate::basics::sh::without_prompt;
use crate::protocol::node::Duration;

/// How long a trial runs. A command that outlasts it has not failed: a consumer, or a producer that waits for input.
const DURATION_MAX: Duration = Duration::from_ms(2_000);
const EVENTS_MAX: usize = 2_000;

/// How many corrections are tried for one command line, which may be a long loop. Further ones are not offered.
const TRIALS_MAX: usize = 16;

#[derive(Debug, Clone)]
pub(super) enum Trial {
    Running,
    /// The line has failed in `statement`, which is a range of the line without its prompt. `correction` is a
    /// replacement for that statement, if there is exactly one.
    Failed {
        statement: Range<usize>,
        hints: Vec<Message>,
        correction: Option<String>,
    },
}

impl Trial {
    /// The result for a line with a syntax error.
    pub(super) const INVALID: Trial = Trial::Failed { statement: 0..0, hints: Vec::new(), correction: None };
}

impl Shell<'_> {
    /// Offers a correction if it passes its trial. If it fails and has a correction of its own, that is tried in turn.
    pub(crate) fn offer_if_it_works(&mut self, offer: &Offer) {
        let is_trial = self.console.terminals[self.terminal].trial.is_some();
        if is_trial || self.console.dry_line.is_some() {
            return;
        }
        let Some(mut line) = self.corrected_line(offer) else { return };

        while self.job.tried_corrections.len() < TRIALS_MAX && !self.job.tried_corrections.contains(&line) {
            self.job.tried_corrections.insert(line.clone());
            let Some(Trial::Failed { statement, hints, correction }) = self.try_line(&line) else {
                // The line has passed its trial.
                self.line_outcome().correction.get_or_insert_with(|| line.clone());
                self.offer(line);
                return;
            };
            for hint in &hints {
                self.hint(hint);
            }

            // The line has failed. Replace its failed statement with that statement's correction, and try again.
            let Some(correction) = correction else { return };
            let text = without_prompt(&line);
            let before = text.get(..statement.start);
            let after = text.get(statement.end..);
            line = format!("{}{correction}{}", before.unwrap_or_default(), after.unwrap_or_default());
        }
    }

    /// Ends the trial, if this is one, with its first failure.
    pub(crate) fn fail_trial(&mut self, outcome: &Outcome) {
        if !matches!(self.console.terminals[self.terminal].trial, Some(Trial::Running)) {
            return;
        }

        // If there are several corrections, such as one for each node to stop, only the reader can choose.
        let mut corrections = Vec::from_iter(outcome.offers.iter().filter_map(|offer| self.corrected_line(offer)));
        let correction = if corrections.len() == 1 { corrections.pop() } else { None };

        let statement = self.job.statement.range.clone();
        let hints = outcome.hints.clone();
        self.console.terminals[self.terminal].trial = Some(Trial::Failed { statement, hints, correction });
    }

    /// The line that an offer puts in place of the current statement, or `None` if the offer is not a correction.
    fn corrected_line(&self, offer: &Offer) -> Option<String> {
        Some(match offer {
            Offer::Command(_) => return None,
            Offer::Statement(line) => line.clone(),
            Offer::Corrected { preparation, program } if preparation.is_empty() => self.statement_with(program),
            Offer::Corrected { preparation, program } => format!("{preparation} && {}", self.statement_with(program)),
        })
    }

    /// Runs a line in a copy of the console and the cluster. The other terminals give the copy no further input.
    /// The trial is still [`Trial::Running`] at the end unless the line has failed.
    fn try_line(&self, line: &str) -> Option<Trial> {
        let mut copy = self.console.clone();
        let mut cluster = self.cluster.fork();
        let id = self.terminal;

        copy.terminals = Default::default();
        copy.terminals[id].clone_from(&self.console.terminals[id]);
        copy.terminals[id].typed_ahead.clear();
        copy.terminals[id].trial = Some(Trial::Running);

        copy.enter_line(&mut *cluster, id, line.to_owned(), self.event);
        let end = cluster.now() + DURATION_MAX;
        for _ in 0..EVENTS_MAX {
            let is_undecided = matches!(copy.terminals[id], Terminal { job: Some(_), trial: Some(Trial::Running), .. });
            if !is_undecided {
                break;
            }
            let Some(stepped) = cluster.step_until(end) else { break };
            copy.follow(&mut *cluster, &stepped);
        }
        copy.terminals[id].trial.take()
    }
}
