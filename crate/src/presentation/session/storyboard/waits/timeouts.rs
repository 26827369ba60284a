//! Looks up the setting that bounds a wait, in the config of a client or a node, or else among Kafka's defaults.
//!
//! A client is identified by its lane, which is its column in the sequence diagram (see `history::diagram`).

use super::{StepContext, Wait, WaitKind};
use crate::presentation::session::{SettingKind, setting_keys};
use crate::simulator::experiment::Role;
use crate::simulator::script::{Client, ClientKind};

/// The setting that bounds a wait.
#[derive(Clone, Copy)]
pub(super) struct Timeout {
    pub key: &'static str,
    pub ms: i64,
}

impl Timeout {
    pub(super) fn us(self) -> i64 {
        self.ms.saturating_mul(1_000)
    }

    pub(super) fn wait_between(self, kind: WaitKind, subject: &str, from_us: i64, until_us: i64) -> Wait {
        Wait { kind, subject: subject.to_owned(), setting: Some((self.key, self.ms)), from_us, until_us }
    }

    /// A wait that has lasted the whole timeout.
    pub(super) fn full_wait_until(self, kind: WaitKind, subject: &str, until_us: i64) -> Wait {
        self.wait_between(kind, subject, until_us.saturating_sub(self.us()).max(0), until_us)
    }
}

impl StepContext<'_> {
    /// The lane's client, even if it is created only after the start of the step.
    pub(super) fn client(&self, lane: usize) -> Option<&Client> {
        self.run
            .latest_lab()
            .experiment()
            .clients
            .get(self.diagram.lanes.get(lane)?.client?)
    }

    /// Whether the experiment sets one of these keys for the lane's client.
    pub(super) fn configures(&self, lane: usize, keys: &[&str]) -> bool {
        self.client(lane)
            .is_some_and(|client| keys.iter().any(|key| client.config.contains_key(*key)))
    }

    /// The value that a client's key has at the start of the step. It may differ in the run's latest state.
    pub(super) fn client_value(&self, lane: usize, key: &str) -> Option<String> {
        let lab = self.run.lab();
        let client = lab.experiment().clients.get(self.diagram.lanes.get(lane)?.client?)?;
        let kind = match client.kind {
            ClientKind::Consumer => SettingKind::Consumer,
            ClientKind::ShareConsumer => SettingKind::ShareConsumer,
            _ => SettingKind::Producer,
        };
        lab.config_of(client).remove(key).or_else(|| default_value(kind, key))
    }

    pub(super) fn client_timeout(&self, lane: usize, key: &'static str) -> Option<Timeout> {
        Some(Timeout { key, ms: self.client_value(lane, key)?.trim().parse().ok()? })
    }

    /// A setting of the first node with this role.
    pub(super) fn node_timeout(&self, role: Role, key: &'static str) -> Option<Timeout> {
        let nodes = &self.run.latest_lab().experiment().cluster.nodes;
        let node = nodes.iter().find(|node| node.roles.contains(&role))?;
        let value = node
            .config
            .get(key)
            .cloned()
            .or_else(|| default_value(SettingKind::Broker, key))?;
        Some(Timeout { key, ms: value.trim().parse().ok()? })
    }
}

fn default_value(kind: SettingKind, key: &str) -> Option<String> {
    setting_keys(kind).into_iter().find(|known| known.key == key)?.default
}
