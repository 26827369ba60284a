//! A status line during a run in real time. It is drawn only if stderr is a terminal.

use std::cell::Cell;

use indicatif::{ProgressBar, ProgressFinish, ProgressStyle};

use crate::protocol::node::{Duration, Instant};
use crate::simulator::runner::Programs;

const REFRESH: Duration = Duration::from_ms(100);

/// The status line, which is removed when this value is dropped.
pub(super) struct Progress {
    bar: ProgressBar,
    next_update: Cell<Instant>,
}

impl Progress {
    pub(crate) fn start(phase: &'static str) -> Progress {
        let style = ProgressStyle::with_template("{spinner} {elapsed} {wide_msg}");
        let bar = ProgressBar::new_spinner().with_style(style.unwrap_or_else(|_| ProgressStyle::default_spinner()));
        let bar = bar.with_message(phase).with_finish(ProgressFinish::AndClear);
        if !bar.is_hidden() {
            bar.enable_steady_tick(std::time::Duration::from_millis(REFRESH.as_ms()));
        }
        Progress { bar, next_update: Cell::new(Instant::ZERO) }
    }

    /// Shows the sends and faults so far, and the line of each running program. Returns when to call it again.
    pub(crate) fn update(&self, programs: &Programs, now: Instant) -> Option<Instant> {
        if self.bar.is_hidden() {
            return None;
        }
        if now >= self.next_update.get() {
            self.next_update.set(now + REFRESH);
            self.bar.set_message(status(programs));
        }
        Some(self.next_update.get())
    }
}

fn status(programs: &Programs) -> String {
    if programs.begun().is_none() {
        return "creating the topics".to_string();
    }

    let measures = programs.measures();
    let faults = programs.experiment().faults.len();
    let mut parts = vec![format!("{} sent", measures.sends.len())];
    if faults > 0 {
        parts.push(format!("{} of {faults} faults", measures.fault_at.len()));
    }
    for program in programs.unfinished() {
        parts.push(format!("{} at line {}", program.client, program.line + 1));
    }
    parts.join(", ")
}
