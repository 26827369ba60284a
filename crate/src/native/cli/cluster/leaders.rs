//! The commands `leader` and `move-leader`, which read the brokers' metadata over the network.

use std::collections::BTreeMap;

use tokio::runtime::Runtime;

use crate::native::client::NativeClient;
use crate::native::nodes::leadership::{self, Brokers, PartitionView};
use crate::native::nodes::wait::TIMEOUT;
use crate::native::shell::Routes;
use crate::native::{probe, runtime};
use crate::protocol::node::TopicPartition;

pub(crate) struct LeaderCommand {
    pub partition: TopicPartition,
    /// The broker that `move-leader` makes the leader. `None` for `leader`, which only reports the current one.
    pub move_to: Option<i32>,
}

impl LeaderCommand {
    /// Blocks until it is done, and returns the response. `addresses` are those of the brokers that are not paused.
    pub(crate) fn execute(self, addresses: BTreeMap<i32, String>, routes: Routes) -> Result<String, String> {
        let brokers = BrokerProcesses { addresses, routes, runtime: runtime().map_err(|error| error.to_string())? };
        let leader = match self.move_to {
            Some(broker) => leadership::move_leader(&brokers, &self.partition, broker).map(|()| broker)?,
            None => leadership::leader(&brokers, &self.partition)?.leader,
        };
        Ok(format!("leader {} {} {leader}", self.partition.topic, self.partition.partition))
    }
}

struct BrokerProcesses {
    addresses: BTreeMap<i32, String>,
    routes: Routes,
    runtime: Runtime,
}

impl Brokers for BrokerProcesses {
    fn views(&self, partition: &TopicPartition) -> BTreeMap<i32, Option<PartitionView>> {
        let views = self.addresses.iter().filter_map(|(id, address)| {
            let found = self.runtime.block_on(probe::partition(address, partition)).ok()?;
            let view = found.map(|found| PartitionView {
                leader: found.leader_id,
                replicas: found.replica_nodes,
                isr: found.isr_nodes,
            });
            Some((*id, view))
        });
        views.collect()
    }

    fn admin(&self) -> Result<NativeClient, String> {
        NativeClient::admin(self.addresses.values().cloned().collect::<Vec<_>>().join(","), self.routes.clone())
    }

    fn timeout_message(&self, what: &str) -> String {
        format!(
            "timed out after {} s waiting for {what}. It needs a majority of the controllers and a replica that is in sync; \
             see `nodes`",
            TIMEOUT.as_secs()
        )
    }
}
