//! Finds the voters and the cluster id for a broker that has only `controller.quorum.bootstrap.servers` (KIP-853).
//!
//! This happens once, before the server starts. The quorum is static from then on.

use std::collections::BTreeMap;
use std::io;
use std::time::Duration;

use tracing::{info, warn};

use super::logging::CONTROLLER;
use super::os::StopSignals;
use super::probe;
use crate::kafka::raft::METADATA_TOPIC;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::node::Address;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::describe_cluster::{DescribeClusterRequest, DescribeClusterResponse};
use crate::protocol::wire::messages::describe_quorum::{
    AskedPartition, AskedTopic, DescribeQuorumRequest, DescribeQuorumResponse,
};

const RETRY_BACKOFF: Duration = Duration::from_millis(200);
/// The attempt at which a warning is logged. It is late enough that a controller which is started together with the
/// broker causes no warning.
const WARN_AFTER_ATTEMPTS: u32 = 10;

/// `EndpointType.CONTROLLER`
const CONTROLLERS: i8 = 2;
/// The first version with an endpoint type.
const DESCRIBE_CLUSTER_VERSION: i16 = 1;
/// The first version with the voters' endpoints.
const DESCRIBE_QUORUM_VERSION: i16 = 2;

pub(super) enum Discovery {
    Found,
    Interrupted,
}

struct Quorum {
    cluster_id: String,
    voters: BTreeMap<i32, Address>,
}

/// Waits for an active controller, and sets `voters` and `cluster_id`. The error is a message for the user.
pub(super) fn discover_quorum(config: &mut ServerConfig) -> Result<Discovery, String> {
    let servers = config.get(broker_key!("controller.quorum.bootstrap.servers" as Vec<String>));
    let found = super::runtime().and_then(|runtime| {
        runtime.block_on(async {
            let mut signals = StopSignals::install()?;
            Ok(tokio::select! {
                quorum = wait_for_quorum(&servers) => Some(quorum),
                _ = signals.next() => None,
            })
        })
    });
    let found = found.map_err(|error| format!("cannot start the runtime: {error}"))?;
    let Some(Quorum { cluster_id, voters }) = found else { return Ok(Discovery::Interrupted) };

    if voters.contains_key(&config.node_id) {
        return Err(format!("node.id={} is the id of a controller. Give this broker another one.", config.node_id));
    }
    if let Some(given) = config.cluster_id.as_ref().filter(|given| **given != cluster_id) {
        return Err(format!("the controllers have the cluster id {cluster_id}, not {given}. Omit it, or give theirs."));
    }

    info!(target: CONTROLLER, cluster_id, voters = ?voters.keys(), "Found the controller quorum");
    config.cluster_id = Some(cluster_id);
    config.voters = voters;
    Ok(Discovery::Found)
}

async fn wait_for_quorum(servers: &[String]) -> Quorum {
    let mut attempts = 0u32;
    loop {
        attempts = attempts.saturating_add(1);
        for server in servers {
            match describe_quorum(server).await {
                Ok(quorum) => return quorum,
                Err(error) if attempts == WARN_AFTER_ATTEMPTS => warn!(
                    target: CONTROLLER, server, error = error.to_string(),
                    "Waiting for a controller at controller.quorum.bootstrap.servers"
                ),
                Err(_) => {}
            }
        }
        tokio::time::sleep(RETRY_BACKOFF).await;
    }
}

/// Asks `server` which controller is active, and then asks that controller for the voters. Only the active controller
/// describes the quorum.
async fn describe_quorum(server: &str) -> io::Result<Quorum> {
    let request = DescribeClusterRequest { endpoint_type: CONTROLLERS, ..Default::default() };
    let cluster: DescribeClusterResponse = probe::send_request(server, DESCRIBE_CLUSTER_VERSION, &request).await?;
    if cluster.error_code != ErrorCode::NONE.0 {
        let message = cluster
            .error_message
            .unwrap_or_else(|| ErrorCode(cluster.error_code).name().to_owned());
        return Err(io::Error::other(message));
    }

    let active = cluster
        .brokers
        .into_iter()
        .find(|controller| controller.broker_id == cluster.controller_id);
    let active = active.and_then(|active| Some(Address { host: active.host, port: active.port.try_into().ok()? }));
    let active = active.ok_or_else(|| io::Error::other("there is no active controller"))?;

    let partitions = vec![AskedPartition::default()];
    let topic = AskedTopic { topic_name: METADATA_TOPIC.to_owned(), partitions, ..Default::default() };
    let request = DescribeQuorumRequest { topics: vec![topic], ..Default::default() };
    let quorum = probe::send_request(&active.to_string(), DESCRIBE_QUORUM_VERSION, &request).await;
    let quorum: DescribeQuorumResponse =
        quorum.map_err(|error| io::Error::other(format!("the active controller advertises {active}: {error}")))?;

    let voters = quorum.nodes.into_iter().filter_map(|node| {
        let listener = node.listeners.into_iter().next()?;
        Some((node.node_id, Address { host: listener.host, port: listener.port }))
    });
    let voters: BTreeMap<_, _> = voters.collect();
    if voters.is_empty() {
        return Err(io::Error::other(format!("{active} is no longer the active controller")));
    }
    Ok(Quorum { cluster_id: cluster.cluster_id, voters })
}
