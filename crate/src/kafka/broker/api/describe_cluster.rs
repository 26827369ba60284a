//! DescribeCluster: lists the brokers or controllers (KIP-700, KIP-919; `AuthHelper.computeDescribeClusterResponse`).

use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::controller::Controller;
use crate::kafka::network::connections::RequestId;
use crate::protocol::config::ServerConfig;
use crate::protocol::node::ListenerId;
use crate::protocol::wire::messages::describe_cluster::{
    DescribeClusterBroker, DescribeClusterRequest, DescribeClusterResponse,
};
use crate::protocol::wire::{ErrorCode, RequestFrame};

use super::metadata::ALL_CLUSTER_OPERATIONS;

/// `EndpointType`.
const BROKERS: i8 = 1;
const CONTROLLERS: i8 = 2;

/// Builds the response of an endpoint of type `local_type`. `nodes` returns the controller id and the nodes to list.
fn describe(
    body: &DescribeClusterRequest,
    version: i16,
    local_type: i8,
    cluster_id: &str,
    nodes: impl FnOnce() -> (i32, Vec<DescribeClusterBroker>),
) -> DescribeClusterResponse {
    let error_response = |error: ErrorCode, text: String| DescribeClusterResponse {
        // Version 0 predates these error codes.
        error_code: if version == 0 { ErrorCode::INVALID_REQUEST.0 } else { error.0 },
        error_message: Some(text),
        ..Default::default()
    };

    let name = |endpoint_type: i8| if endpoint_type == BROKERS { "BROKER" } else { "CONTROLLER" };
    match body.endpoint_type {
        requested if requested == local_type => {}
        requested @ (BROKERS | CONTROLLERS) => {
            let text = format!(
                "The request was sent to an endpoint of type {}, but we wanted an endpoint of type {}",
                name(local_type),
                name(requested)
            );
            return error_response(ErrorCode::MISMATCHED_ENDPOINT_TYPE, text);
        }
        other => {
            return error_response(ErrorCode::UNSUPPORTED_ENDPOINT_TYPE, format!("Unsupported endpoint type {other}"));
        }
    }

    let (controller_id, brokers) = nodes();
    let mut response = DescribeClusterResponse {
        endpoint_type: local_type,
        cluster_id: cluster_id.to_owned(),
        controller_id,
        brokers,
        ..Default::default()
    };
    if body.include_cluster_authorized_operations {
        response.cluster_authorized_operations = ALL_CLUSTER_OPERATIONS;
    }
    response
}

pub(crate) fn handle_describe_cluster(
    metadata: &MetadataCache,
    request: RequestId,
    body: &DescribeClusterRequest,
) -> DescribeClusterResponse {
    describe(body, request.api_version, BROKERS, &metadata.cluster_id, || {
        let known = metadata
            .image
            .brokers
            .values()
            .filter(|broker| !broker.fenced || body.include_fenced_brokers);
        let brokers = known.filter_map(|broker| {
            let address = metadata.endpoint(broker, request.listener)?;
            Some(DescribeClusterBroker {
                broker_id: broker.broker_id,
                host: address.host,
                port: i32::from(address.port),
                rack: broker.rack.clone(),
                is_fenced: broker.fenced,
                ..Default::default()
            })
        });
        let brokers: Vec<DescribeClusterBroker> = brokers.collect();

        // As in Kafka, any live broker is reported as the controller, since all of them forward requests to it.
        let controller = brokers.iter().find(|broker| !broker.is_fenced);
        (controller.map_or(-1, |broker| broker.broker_id), brokers)
    })
}

/// Lists the registered controllers with their addresses on the request's listener
/// (`ControllerApis.handleDescribeCluster`).
pub(crate) fn describe_controllers(
    request: &RequestFrame,
    config: &ServerConfig,
    controller: &Controller,
    listener: ListenerId,
    leader: Option<i32>,
) -> Option<bytes::Bytes> {
    // Controller listeners are numbered after the broker listeners.
    let listener_index = usize::try_from(listener.0)
        .ok()?
        .checked_sub(config.listeners.len())?;
    let name = &config.controller_listeners.get(listener_index)?.name;

    let response = describe(&request.read()?, request.version(), CONTROLLERS, controller.cluster_id(), || {
        let controllers = controller
            .image()
            .controllers
            .iter()
            .filter_map(|(id, registration)| {
                let end_point = registration
                    .end_points
                    .iter()
                    .find(|end_point| end_point.name == *name)?;
                Some(DescribeClusterBroker {
                    broker_id: *id,
                    host: end_point.host.clone(),
                    port: i32::from(end_point.port),
                    ..Default::default()
                })
            });
        let controllers: Vec<DescribeClusterBroker> = controllers.collect();

        let listed_leader = leader.filter(|id| controllers.iter().any(|node| node.broker_id == *id));
        (listed_leader.unwrap_or(-1), controllers)
    });

    request.response(&response)
}
