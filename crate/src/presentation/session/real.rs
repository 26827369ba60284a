//! A session whose nodes are native processes. The host, which runs those processes, moves the session forward in real
//! time. Such a session cannot be rewound.

use serde::Serialize;

use super::replay::Replay;
use super::{Session, SessionError};
use crate::basics::message::{Argument, Message, message};
use crate::lab::simulation::Lab;
use crate::lab::simulation::real::{ReadChangedFiles, RealEffect, RealInput, node_addresses, real_obstacle};
use crate::presentation::history::error::RunError;
use crate::presentation::history::run::WarmUp;
use crate::protocol::node::Duration;

#[derive(Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RealProgress {
    /// The position, or `None` during the warm-up.
    us: Option<i64>,
    /// What the host must do, each effect with its node.
    effects: Vec<(i32, RealEffect)>,
    /// The time during which nothing happens without an input.
    idle_us: Option<u64>,
}

impl Session {
    /// Why the session's nodes cannot be native processes, or `None` if they can.
    pub fn real_obstacle(&self) -> Option<Message> {
        let has_actions = self.translation.is_some() || !self.journal().timed.is_empty();
        if has_actions {
            return Some(message!("real-link-actions"));
        }
        real_obstacle(self.replay.experiment())
    }

    /// Starts over, with native nodes. Returns the addresses for which the host needs a port.
    pub fn use_real_nodes(&mut self, epoch_ms: i64, files: ReadChangedFiles) -> Result<Vec<String>, Message> {
        if let Some(obstacle) = self.real_obstacle() {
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
        let target_us = self.run().map_or(0, |run| run.at().saturating_add_unsigned(span.0));
        let (lab, reached) = self.replay.frontier_mut();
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

        let us = self.run().ok().map(|run| run.at());
        let (lab, reached) = self.replay.frontier_mut();
        let effects = lab
            .take_real_effects()
            .ok_or_else(|| SessionError::NotReady.to_message())?;
        let idle_us = lab.world().next_at().map(|at| at.since(reached).0);
        Ok(RealProgress { us, effects, idle_us })
    }

    pub fn is_real_group_rebalancing(&self, group: &str) -> Result<bool, SessionError> {
        Ok(self.run()?.lab().is_real_group_rebalancing(group))
    }
}
