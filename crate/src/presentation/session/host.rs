//! The methods of [`Session`] for a *host*, which is the process that embeds the engine. A host has two kinds of
//! session:
//!
//! - With *native nodes*, the brokers are processes that the host runs. The host moves the session forward in real
//!   time, and cannot rewind it. In names, these nodes are called `real`.
//! - A *recording* replays a cluster that real clients have used (see `recorded`). It can be rewound, but not changed.
//!   In this file, the *journal* is the recording's bytes, and not the list of a reader's actions.

use bytes::Bytes;
use serde::Serialize;

use super::recorded::{Recorded, RecordingInfo};
use super::replay::Replay;
use super::{Session, SessionError};
use crate::basics::message::{Argument, Message, message};
use crate::basics::ordered::BTreeMap;
use crate::lab::simulation::Lab;
use crate::lab::simulation::real::{ReadChangedFiles, RealEffect, RealInput, node_addresses, why_not_native};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::WarmUp;
use crate::protocol::node::Duration;
use crate::simulator::experiment::ControlError;

#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RealProgress {
    /// The time since t = 0, or `None` during the warm-up, in which the cluster starts.
    us: Option<i64>,
    /// What the host must do, each effect with its node.
    effects: Vec<(i32, RealEffect)>,
    /// The time until the next event, unless an input arrives first. It is `None` if no event is scheduled.
    idle_us: Option<u64>,
}

impl Session {
    // --- native nodes ---

    /// Why the session's nodes cannot be native processes, or `None` if they can.
    pub fn why_not_native(&self) -> Option<Message> {
        // The actions of a share link cannot be replayed on native nodes. `translation` is an old link being opened.
        let has_actions = self.translation.is_some() || !self.journal().timed.is_empty();
        if has_actions {
            return Some(message!("real-link-actions"));
        }
        why_not_native(self.replay.experiment())
    }

    /// Starts over, with native nodes. Returns the addresses for which the host needs a port.
    pub fn use_real_nodes(&mut self, epoch_ms: i64, files: ReadChangedFiles) -> Result<Vec<String>, Message> {
        if let Some(obstacle) = self.why_not_native() {
            return Err(obstacle);
        }

        let warm_up = |experiment| {
            Lab::with_real_nodes(experiment, self.seed, epoch_ms, files.clone())
                .map(WarmUp::of)
                .map_err(RunError::Config)
        };
        self.replay = Replay::after(&self.lesson, self.journal(), &warm_up).map_err(|error| error.to_message())?;
        self.run_until(0);
        Ok(node_addresses(self.replay.experiment()))
    }

    /// Lets `span_us` pass. The inputs, each with its node id, arrive at the end of that time.
    pub fn advance_real(&mut self, span_us: u64, inputs: Vec<(i32, RealInput)>) -> Result<RealProgress, Message> {
        // At least 1 µs must pass, because the events at the position have already been computed.
        let span = Duration::from_us(span_us.max(1));
        // `target_us` and `until` are the same time. The first counts from t = 0, and the second includes the warm-up.
        let target_us = self
            .run()
            .map_or(0, |run| run.position_us().saturating_add_unsigned(span.0));
        let (lab, reached) = self.replay.latest_lab_mut();
        let until = reached + span;

        for (node, input) in inputs {
            lab.give_real_input(until, node, input);
        }

        let is_warm_up_over = self.replay.warm_up_until(until);
        if is_warm_up_over {
            self.run_until(target_us);
            let progress = self.work(&mut || false).map_err(|error| error.to_message())?;
            if let Some(why) = progress.stopped {
                return Err(why);
            }
            self.seek(target_us).map_err(|error| error.to_message())?;
        }

        let us = self.run().ok().map(|run| run.position_us());
        let (lab, reached) = self.replay.latest_lab_mut();
        let effects = lab
            .take_real_effects()
            .ok_or_else(|| SessionError::NotReady.to_message())?;
        let idle_us = lab.world().next_at().map(|at| at.since(reached).0);
        Ok(RealProgress { us, effects, idle_us })
    }

    pub fn is_real_group_rebalancing(&self, group: &str) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().is_real_group_rebalancing(group))
    }

    // --- recordings ---

    /// Starts to replay a host's journal. `bytes` are its start, with at least the header.
    pub fn of_recording(bytes: &[u8]) -> Result<Session, SessionError> {
        let recorded = Recorded::new(bytes).ok_or_else(unreadable_journal)?;
        let mut session = Session::new(recorded.lesson()?, None, &BTreeMap::new())?;
        session.replay = recorded.replay()?;
        session.is_live = true;
        session.recorded = Some(recorded);
        // `bytes` may already contain entries after the header.
        session.append_recording(&[])?;
        Ok(session)
    }

    /// Adds the next bytes of the journal. Nothing is simulated yet.
    pub fn append_recording(&mut self, bytes: &[u8]) -> Result<(), SessionError> {
        let recorded = self.recorded.as_mut().ok_or_else(no_recording)?;
        recorded.append(bytes).ok_or_else(unreadable_journal)
    }

    pub fn recording(&self) -> Result<&RecordingInfo, SessionError> {
        Ok(&self.recorded.as_ref().ok_or_else(no_recording)?.info)
    }

    /// Some of the journal's bytes, starting at byte `from`. There are none at the journal's end.
    pub fn recording_bytes(&self, from: usize) -> Result<Bytes, SessionError> {
        let recorded = self.recorded.as_ref().ok_or_else(no_recording)?;
        Ok(recorded.read(from))
    }

    /// Prepares a recording to be computed up to `us`, and returns that time, limited to the journal's end. If the run
    /// has already discarded that instant, the replay starts again from the beginning. Returns `None` without a
    /// recording.
    pub(super) fn prepare_recorded_horizon(&mut self, us: i64) -> Option<i64> {
        let recorded = self.recorded.as_ref()?;
        if self.replay.run().is_some_and(|run| us.max(0) < run.start_us()) {
            self.replay = recorded.replay().ok()?;
        }
        Some(us.min(recorded.info.end_us))
    }

    /// Fails if the replay of a host's journal has diverged from what the host recorded.
    pub(super) fn check_not_diverged(&self) -> Result<(), SessionError> {
        if self.run().is_ok_and(|run| run.latest_lab().has_diverged()) { Err(unreadable_journal()) } else { Ok(()) }
    }

    /// Fails if the session is a recording, which is read-only.
    pub(super) fn check_not_read_only(&self) -> Result<(), SessionError> {
        if self.recorded.is_some() {
            return Err(error(message!("session-recording-read-only")));
        }
        Ok(())
    }
}

fn error(message: Message) -> SessionError {
    ControlError::from(message).into()
}

fn no_recording() -> SessionError {
    error(message!("session-no-recording"))
}

/// The error for a journal that is damaged, or that another version of steplog has written.
fn unreadable_journal() -> SessionError {
    error(message!("session-recording-damaged"))
}
