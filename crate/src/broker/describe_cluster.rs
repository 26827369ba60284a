//! DescribeCluster: which brokers, or controllers, are there (KIP-700, KIP-919; `AuthHelper.computeDescribeClusterResponse`).

use super::connections::RequestId;
use super::context::Context;
use super::metadata::ALL_CLUSTER_OPERATIONS;
use super::{Broker, ServerConfig};
use crate::controller::Controller;
use crate::node::ListenerId;
use crate::wire::messages::describe_cluster::{DescribeClusterBroker, DescribeClusterRequest, DescribeClusterResponse};
use crate::wire::{ErrorCode, RequestFrame};

/// `EndpointType`.
const BROKERS: i8 = 1;
const CONTROLLERS: i8 = 2;

/// `computeDescribeClusterResponse`: for nodes of the type `here`, of which `nodes` gives the controller's id and all.
fn describe(
    body: &DescribeClusterRequest,
    version: i16,
    here: i8,
    cluster_id: &str,
    nodes: impl FnOnce() -> (i32, Vec<DescribeClusterBroker>),
) -> DescribeClusterResponse {
    let refused = |error: ErrorCode, text: String| DescribeClusterResponse {
        // Version 0 is older than these codes.
        error_code: if version == 0 { ErrorCode::INVALID_REQUEST.0 } else { error.0 },
        error_message: Some(text),
        ..Default::default()
    };
    let name = |endpoint_type: i8| if endpoint_type == BROKERS { "BROKER" } else { "CONTROLLER" };
    match body.endpoint_type {
        asked if asked == here => {}
        asked @ (BROKERS | CONTROLLERS) => {
            let text = format!(
                "The request was sent to an endpoint of type {}, but we wanted an endpoint of type {}",
                name(here),
                name(asked)
            );
            return refused(ErrorCode::MISMATCHED_ENDPOINT_TYPE, text);
        }
        other => return refused(ErrorCode::UNSUPPORTED_ENDPOINT_TYPE, format!("Unsupported endpoint type {other}")),
    }
    let (controller_id, brokers) = nodes();
    let mut response = DescribeClusterResponse {
        endpoint_type: here,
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

impl Broker {
    pub(super) fn handle_describe_cluster(
        &mut self,
        cx: &mut Context<'_>,
        request: RequestId,
        body: &DescribeClusterRequest,
    ) {
        let response = describe(body, request.api_version, BROKERS, &self.identity.cluster_id, || {
            let known = self.image.brokers.values().filter(|broker| !broker.fenced || body.include_fenced_brokers);
            let brokers = known.filter_map(|broker| {
                let address = self.endpoint(broker, request.listener)?;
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
            // Kafka names any live broker: requests for the controller are forwarded by all of them.
            (brokers.iter().find(|broker| !broker.is_fenced).map_or(-1, |broker| broker.broker_id), brokers)
        });
        self.respond(cx, request, &response);
    }
}

/// The controllers that have registered, by their addresses of one listener (`ControllerApis.handleDescribeCluster`).
pub(super) fn describe_controllers(
    request: &RequestFrame,
    config: &ServerConfig,
    controller: &Controller,
    listener: ListenerId,
    leader: Option<i32>,
) -> Option<bytes::Bytes> {
    // Controllers' listeners are numbered behind the brokers'.
    let listener = usize::try_from(listener.0).ok()?.checked_sub(config.listeners.len())?;
    let name = &config.controller_listeners.get(listener)?.name;
    let response = describe(&request.read()?, request.version(), CONTROLLERS, controller.cluster_id(), || {
        let controllers = controller.image().controllers.iter().filter_map(|(id, controller)| {
            let at = controller.end_points.iter().find(|end_point| end_point.name == *name)?;
            Some(DescribeClusterBroker {
                broker_id: *id,
                host: at.host.clone(),
                port: i32::from(at.port),
                ..Default::default()
            })
        });
        let controllers: Vec<DescribeClusterBroker> = controllers.collect();
        (leader.filter(|id| controllers.iter().any(|node| node.broker_id == *id)).unwrap_or(-1), controllers)
    });
    request.response(&response)
}
