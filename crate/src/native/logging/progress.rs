//! Explains why a node has no controller, or does not become ready.

use tracing::{info, warn};

use super::{CONTROLLER, SERVER};
use crate::kafka::broker::lifecycle::BrokerState;
use crate::kafka::metadata::MetadataImage;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::node::{Duration, Instant, Note};

/// How long a node is without a controller before it warns.
const NO_CONTROLLER_AFTER: Duration = Duration::from_ms(10_000);
/// How long a broker tries to register before it logs that it waits for its previous session to expire. This is longer
/// than an ordinary registration takes.
const OLD_SESSION_AFTER: Duration = Duration::from_ms(3_000);
/// Added to two session timeouts, after which the session of a crashed process has certainly expired.
const DUPLICATE_MARGIN: Duration = Duration::from_ms(5_000);

/// What keeps a node from making progress.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Obstacle {
    NoController,
    /// The controller does not accept this broker's registration, because a session with the same broker id is still
    /// active. As in Kafka, a session outlasts even a controlled shutdown.
    SessionInUse,
}

#[derive(Debug, Default)]
pub(super) struct ProgressLog {
    pub is_serving: bool,
    controller: Option<i32>,
    obstacle: Option<Obstacle>,
    /// When the obstacle began, or a controller was last elected.
    since: Instant,
    /// How long the obstacle had lasted at the previous check.
    lasted: Duration,
}

impl ProgressLog {
    pub(crate) fn is_active_controller(&self, config: &ServerConfig) -> bool {
        self.controller == Some(config.node_id)
    }

    pub(crate) fn observe(&mut self, note: &Note, now: Instant) {
        match note {
            Note::Serving { .. } => self.is_serving = true,
            Note::QuorumLeader { leader, .. } => {
                self.controller = *leader;
                // A new controller restarts every session timeout.
                if leader.is_some() {
                    self.since = now;
                    self.lasted = Duration::ZERO;
                }
            }
            _ => {}
        }
    }

    /// Logs an obstacle once it has lasted long enough.
    pub(crate) fn check(
        &mut self,
        config: &ServerConfig,
        image: &MetadataImage,
        state: Option<BrokerState>,
        now: Instant,
    ) {
        let node_id = config.node_id;
        let obstacle = match self.controller {
            None => Some(Obstacle::NoController),
            Some(_) if state == Some(BrokerState::Registering) && image.brokers.contains_key(&node_id) => {
                Some(Obstacle::SessionInUse)
            }
            Some(_) => None,
        };

        if obstacle != self.obstacle {
            self.obstacle = obstacle;
            self.since = now;
            self.lasted = Duration::ZERO;
        }

        let lasted = now.since(self.since);
        let before = std::mem::replace(&mut self.lasted, lasted);
        let just_passed = |limit: Duration| before < limit && limit <= lasted;

        match obstacle {
            Some(Obstacle::NoController) if just_passed(NO_CONTROLLER_AFTER) => {
                let voters: Vec<_> = config
                    .voters
                    .iter()
                    .map(|(id, address)| format!("{id}@{address}"))
                    .collect();
                warn!(
                    target: CONTROLLER,
                    voters = voters.join(","),
                    "No active controller. A majority of controller.quorum.voters must be running, with the same \
                     cluster.id in meta.properties"
                );
            }
            Some(Obstacle::SessionInUse) => {
                let session = config.get(broker_key!("broker.session.timeout.ms" as Duration));
                if just_passed(OLD_SESSION_AFTER) {
                    info!(
                        target: SERVER,
                        session_timeout_ms = session.as_ms(),
                        "Waiting for the previous session of this broker to expire"
                    );
                }
                let surely_expired = Duration(session.0.saturating_mul(2).saturating_add(DUPLICATE_MARGIN.0));
                if just_passed(surely_expired) {
                    warn!(
                        target: SERVER,
                        "Cannot register: the session for this id is still active. Is another broker running with \
                         node.id={node_id}?"
                    );
                }
            }
            _ => {}
        }
    }
}
