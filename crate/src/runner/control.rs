//! Control flow: loops, `if` and `else`, and exceptions.

use super::Programs;
use super::running::{EndlessLoop, Running, State};
use crate::node::{Duration, Exception, Instant};
use crate::script::expression::Expr;
use crate::script::program::{Program, StatementKind};

impl Running {
    /// Continues at `target`, leaving the loops that do not contain it.
    pub(super) fn jump(&mut self, program: &Program, target: usize) {
        let depth = program.blocks_around(target).filter(|(_, head)| head.is_loop()).count();
        self.iterations.truncate(depth);
        self.for_each = self.for_each.filter(|level| *level < depth);
        self.endless_loop = self.endless_loop.filter(|endless| endless.level < depth);
        self.next_step = target;
    }
}

impl Programs {
    /// Whether a condition of a client's program holds.
    pub(super) fn holds(&self, client: usize, condition: &Expr) -> bool {
        self.tally.holds(condition, &self.measures, self.current_delivery(client))
    }

    /// Runs the first line of a block: enters the block or skips it.
    pub(super) fn enter_block(&mut self, client: usize, head: &StatementKind) -> State {
        let holds = head.condition().map(|condition| self.holds(client, condition));
        let Some(running) = self.clients.get_mut(client) else { return State::Ended };
        let enters = match head {
            StatementKind::ForEachRecord { .. } => !running.records.is_empty(),
            StatementKind::RepeatUntil { .. } => holds == Some(false),
            // Only an exception enters it.
            StatementKind::Catch { .. } => false,
            _ => holds.unwrap_or(true),
        };
        if !enters {
            running.next_step = head.block_end().map_or(running.next_step, |end| end + 1);
        } else if head.is_loop() {
            if matches!(head, StatementKind::ForEachRecord { .. }) {
                running.for_each = Some(running.iterations.len());
            }
            if head.is_endless() && running.endless_loop.is_none() {
                self.may_be_endless = true;
                running.endless_loop =
                    Some(EndlessLoop { head: running.current_step(), level: running.iterations.len() });
            }
            running.iterations.push(0);
        }
        State::Ready
    }

    /// Runs the end of a block: starts the next iteration or leaves the block.
    pub(super) fn end_block(&mut self, now: Instant, client: usize, program: &Program, head: usize) -> State {
        let what = program.steps.get(head).map(|step| &step.what);
        let is_done =
            matches!(what, Some(StatementKind::RepeatUntil { condition, .. }) if self.holds(client, condition));
        let Some(running) = self.clients.get_mut(client) else { return State::Ended };
        if let Some(StatementKind::If { .. } | StatementKind::Else { .. }) = what {
            running.next_step = program.statement_end(head) + 1;
        }
        let Some(iteration) = running.iterations.last_mut() else { return State::Ready };
        let (repeats, pause) = match what {
            Some(StatementKind::Repeat { times, every, .. }) => (*iteration + 1 < *times, *every),
            Some(StatementKind::RepeatUntil { every, .. }) => (!is_done, *every),
            Some(StatementKind::ForEachRecord { .. }) => {
                (*iteration + 1 < running.records.len() as u64, Duration::ZERO)
            }
            _ => return State::Ready,
        };
        if !repeats {
            running.jump(program, running.next_step);
            return State::Ready;
        }
        *iteration += 1;
        running.next_step = head + 1;
        if pause == Duration::ZERO { State::Ready } else { State::Waiting { until: now + pause } }
    }

    /// Throws from the current statement: continues in the innermost `catch`, or fails the run.
    pub(super) fn throw(&mut self, client: usize, exception: Exception) -> State {
        self.throw_with_cause(client, &exception, self.cause_of(&exception))
    }

    /// As [`Programs::throw`], with the text of `{cause}`.
    pub(super) fn throw_with_cause(&mut self, client: usize, exception: &Exception, cause: String) -> State {
        let words = self.words_with_cause(exception, cause);
        if let Some(running) = self.clients.get_mut(client)
            && let Some(program) = running.program.and_then(|program| self.experiment.programs.get(program))
            && let Some(body) = program.catch_body(running.current_step())
        {
            running.jump(program, body);
            running.caught = words;
            return State::Ready;
        }
        self.fail(client, format!("{}: {}", exception.class, self.text_of(exception)));
        State::Ended
    }

    /// The values of `{class}`, `{message}` and `{cause}`.
    pub(super) fn exception_words(&self, exception: &Exception) -> Vec<(&'static str, String)> {
        self.words_with_cause(exception, self.cause_of(exception))
    }

    fn cause_of(&self, exception: &Exception) -> String {
        exception.cause.as_ref().map_or_else(String::new, |cause| self.plain(cause.to_string()))
    }

    fn words_with_cause(&self, exception: &Exception, cause: String) -> Vec<(&'static str, String)> {
        vec![("class", exception.class.to_string()), ("message", self.text_of(exception)), ("cause", cause)]
    }
}
