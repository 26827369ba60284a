//! The nodes, settings and network of an embedded cluster. docs/reference/javascript.md lists the defaults.

use crate::basics::message::message;
use crate::basics::ordered::BTreeMap;
use crate::lab::gateway::gateway_address;
use crate::lab::simulation::{FIXED_NODE_KEYS, Lab};
use crate::protocol::node::Duration;
use crate::simulator::experiment::reader::DEFAULT_APIS;
use crate::simulator::experiment::{
    BadConfig, Cluster, Experiment, Focus, Links, Opening, Role, ServerNode, Text, simulated_address,
};
use crate::simulator::runner::Programs;
use crate::simulator::sim::{LinkSpec, ProcessSpec, WorldSetup};

/// A cluster that is watched may run for hours. Small segments let compaction remove the old offset commits.
const LIVE_OFFSETS_SEGMENT_BYTES: u32 = 2 << 20;

/// The data of all brokers must fit into WebAssembly's 4 GiB, beside the engine and replication in progress.
/// Up to three brokers each keep the default of `steplog.memory.max.bytes`, which is 1 GiB.
const CLUSTER_MEMORY_BYTES: u32 = 3 << 30;

/// The keys that the cluster sets itself.
pub(crate) fn fixed_keys() -> impl Iterator<Item = &'static str> {
    const LISTENER_KEYS: [&str; 2] = ["inter.broker.listener.name", "listener.security.protocol.map"];
    FIXED_NODE_KEYS.into_iter().chain(LISTENER_KEYS)
}

/// The delays of disks and links are short, because a host that follows real time waits for them. They are not zero,
/// so that time passes in a retry loop.
const FLUSH_DELAY: Duration = Duration::from_us(10);
const LINK: LinkSpec = LinkSpec {
    delay: Duration::from_us(10),
    jitter: Duration::from_us(5),
    bytes_per_second: 0,
    send_buffer_bytes: 1 << 20,
    receive_window_bytes: 1 << 20,
};

#[derive(Debug, Clone, Default, serde::Serialize, serde::Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Setup {
    pub brokers: u8,
    /// Kafka's keys, for every node.
    #[cfg_attr(target_arch = "wasm32", tsify(type = "Record<string, string>"))]
    pub config: BTreeMap<String, String>,
    pub seed: u64,
    /// Milliseconds since the Unix epoch.
    pub start_time: i64,
    /// Keeps a journal, and looks for findings.
    #[serde(default)]
    pub record: bool,
    /// The mode of `steplog lab --listen`. It implies `record`.
    #[serde(default)]
    pub live: bool,
}

impl Setup {
    pub(crate) fn lab(&self) -> Result<Lab, BadConfig> {
        let world = WorldSetup { seed: self.seed, epoch_ms: self.start_time, link: LINK };
        let server_spec = |host: &str| ProcessSpec { flush_delay: FLUSH_DELAY, ..ProcessSpec::named(host) };
        Lab::with_world(Programs::new(self.experiment()?.into()), world, server_spec)
    }

    /// An experiment with only the nodes. The controller is a node of its own, so that any set of brokers can fail.
    pub(crate) fn experiment(&self) -> Result<Experiment, BadConfig> {
        if let Some(key) = fixed_keys().find(|key| self.config.contains_key(*key)) {
            return Err(BadConfig::new("config", message!("embedded-fixed-key", key)));
        }

        let mut config = self.defaults();
        config.extend(self.config.clone());
        let controller = ServerNode { id: 0, roles: vec![Role::Controller], config: config.clone() };
        let brokers = (1..=self.brokers).map(|id| {
            let mut node = ServerNode { id: id.into(), roles: vec![Role::Broker], config: config.clone() };
            let internal = simulated_address(&node, Role::Broker);
            let external = gateway_address(node.id);
            node.config
                .insert("listeners".to_owned(), format!("PLAINTEXT://{internal},EXTERNAL://{external}"));
            node
        });

        let nodes = std::iter::once(controller).chain(brokers).collect();

        Ok(Experiment {
            name: String::new(),
            title: Text::default(),
            about: Text::default(),
            seed: self.seed,
            focus: Focus { apis: DEFAULT_APIS.map(str::to_owned).into(), ..Focus::default() },
            opening: Opening::default(),
            cluster: Cluster { nodes, features: BTreeMap::new(), rules_off: Vec::new() },
            topics: Vec::new(),
            links: Links { delay: LINK.delay, jitter: LINK.jitter, bytes_per_second: LINK.bytes_per_second },
            clients: Vec::new(),
            programs: Vec::new(),
            faults: Vec::new(),
            facts: Vec::new(),
            places: Vec::new(),
            left_out: Vec::new(),
        })
    }

    /// The settings in which an embedded cluster differs from an experiment's nodes.
    fn defaults(&self) -> BTreeMap<String, String> {
        let mut numbers = vec![
            ("default.replication.factor", u32::from(self.brokers.min(3))),
            ("offsets.topic.num.partitions", 1),
            ("transaction.state.log.num.partitions", 1),
            ("share.coordinator.state.topic.num.partitions", 1),
            // With two brokers, a min ISR of 1 lets transactions and share groups survive the loss of one.
            ("transaction.state.log.min.isr", if self.brokers < 3 { 1 } else { 2 }),
            ("share.coordinator.state.topic.min.isr", if self.brokers < 3 { 1 } else { 2 }),
            ("broker.heartbeat.interval.ms", 500),
            ("broker.session.timeout.ms", 2_000),
            // Otherwise the metadata log of an idle cluster grows.
            ("metadata.max.idle.interval.ms", 0),
        ];
        if self.live {
            numbers.push(("offsets.topic.segment.bytes", LIVE_OFFSETS_SEGMENT_BYTES));
        }
        if self.brokers > 3 {
            numbers.push(("steplog.memory.max.bytes", CLUSTER_MEMORY_BYTES / u32::from(self.brokers)));
        }

        let numbers = numbers
            .into_iter()
            .map(|(key, number)| (key.to_owned(), number.to_string()));
        let mut config: BTreeMap<String, String> = numbers.collect();
        let protocols = "PLAINTEXT:PLAINTEXT,EXTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT";
        config.insert("listener.security.protocol.map".to_owned(), protocols.to_owned());
        config
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::config::BROKER_KEYS;

    #[test]
    fn the_live_view_has_kafkas_retention() {
        let defaults = Setup { brokers: 3, live: true, ..Setup::default() }.defaults();
        assert_eq!(defaults.keys().find(|key| key.contains("retention")), None);
    }

    #[test]
    fn the_default_memory_limits_of_any_cluster_add_up_to_at_most_3_gib() {
        const KEY: &str = "steplog.memory.max.bytes";
        let usual = BROKER_KEYS.find(KEY).unwrap().default.unwrap().to_owned();
        for brokers in 1..=u8::MAX {
            let defaults = Setup { brokers, ..Setup::default() }.defaults();
            let limit: u64 = defaults.get(KEY).unwrap_or(&usual).parse().unwrap();
            assert!(limit * u64::from(brokers) <= 3 << 30, "{brokers}");
        }
    }
}
