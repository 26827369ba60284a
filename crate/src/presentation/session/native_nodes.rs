//! Runs a session's brokers as real, native processes instead of simulated ones.
//!
//! The engine does no I/O, so the *host*, the program that embeds it, runs those processes. The host calls
//! [`Session::advance_real`] in a loop: it passes in the elapsed time and what the processes have done, and gets back
//! what to do to them. Such a session moves in real time, and cannot be rewound.

use serde::Serialize;

use super::replay::Replay;
use super::{Session, SessionError};
use crate::basics::message::{Argument, Message, message};
use crate::lab::simulation::Lab;
use crate::lab::simulation::real::{ReadChangedFiles, RealEffect, RealInput, node_addresses, why_not_native};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::WarmUp;
use crate::protocol::node::Duration;

/// The result of [`Session::advance_real`].
#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RealProgress {
    /// The time since t = 0, or `None` during the warm-up, in which the cluster starts.
    us: Option<i64>,
    /// What the host must do, each effect with its node's id.
    effects: Vec<(i32, RealEffect)>,
    /// The time until the next event, unless an input arrives first. It is `None` if no event is scheduled.
    idle_us: Option<u64>,
}

impl Session {
    /// Why the session's nodes cannot be native processes, or `None` if they can.
    pub fn why_not_native(&self) -> Option<Message> {
        let has_actions_to_replay = self.link.is_being_translated() || !self.journal().timed.is_empty();
        if has_actions_to_replay {
            return Some(message!("real-link-actions"));
        }
        why_not_native(self.replay.experiment())
    }

    /// Starts over, with native nodes. Returns the addresses for which the host needs a port.
    ///
    /// `unix_time_ms` is the host's clock, which the nodes use too. `read_changed_files` lists the files that the nodes
    /// have changed, so that the views can show their logs.
    pub fn use_real_nodes(
        &mut self,
        unix_time_ms: i64,
        read_changed_files: ReadChangedFiles,
    ) -> Result<Vec<String>, Message> {
        if let Some(reason) = self.why_not_native() {
            return Err(reason);
        }

        let warm_up = |experiment| {
            Lab::with_real_nodes(experiment, self.seed, unix_time_ms, read_changed_files.clone())
                .map(WarmUp::of)
                .map_err(RunError::Config)
        };
        self.replay =
            Replay::with_warm_up(&self.lesson, self.journal(), &warm_up).map_err(|error| error.to_message())?;
        self.run_until(0);
        Ok(node_addresses(self.replay.experiment()))
    }

    /// Lets `span_us` pass. The inputs, each with its node id, arrive at the end of that time.
    pub fn advance_real(&mut self, span_us: u64, inputs: Vec<(i32, RealInput)>) -> Result<RealProgress, Message> {
        // At least 1 µs must pass, because the events of the current instant have already been computed.
        let span = Duration::from_us(span_us.max(1));
        // The run counts its time from t = 0, whereas the lab's instants include the warm-up.
        let run_target_us = self
            .run()
            .map_or(0, |run| run.position_us().saturating_add_unsigned(span.0));
        let (lab, lab_now) = self.replay.latest_lab_mut();
        let lab_target = lab_now + span;

        for (node, input) in inputs {
            lab.give_real_input(lab_target, node, input);
        }

        let is_warm_up_over = self.replay.warm_up_until(lab_target);
        if is_warm_up_over {
            self.compute_and_seek(run_target_us)?;
        }
        self.take_real_progress()
    }

    /// Computes the run up to `us` without a pause, and moves the view there.
    fn compute_and_seek(&mut self, us: i64) -> Result<(), Message> {
        self.run_until(us);
        let progress = self.work(&mut || false).map_err(|error| error.to_message())?;
        if let Some(reason) = progress.stopped {
            return Err(reason);
        }
        self.seek(us).map_err(|error| error.to_message())
    }

    fn take_real_progress(&mut self) -> Result<RealProgress, Message> {
        let us = self.run().ok().map(|run| run.position_us());
        let (lab, lab_now) = self.replay.latest_lab_mut();
        let effects = lab
            .take_real_effects()
            .ok_or_else(|| SessionError::NotReady.to_message())?;
        let idle_us = lab.world().next_at().map(|next_event| next_event.since(lab_now).0);
        Ok(RealProgress { us, effects, idle_us })
    }

    pub fn is_real_group_rebalancing(&self, group: &str) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().is_real_group_rebalancing(group))
    }
}
