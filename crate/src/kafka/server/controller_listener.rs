//! Receives requests on the controller listener, and routes the responses of the controller and the quorum back to
//! their requesters (`kafka.server.ControllerServer`, `EnvelopeUtils`).
//!
//! Each request gets a *token*, a number that the controller or the quorum returns with its response. The listener
//! keeps the [`Requester`] of each token until then.

use bytes::Bytes;

use crate::basics::ordered::BTreeMap;
use crate::kafka::broker::api::api_versions::handle_api_versions;
use crate::kafka::broker::api::describe_cluster::describe_controllers;
use crate::kafka::controller::{Controller, not_controller};
use crate::kafka::metadata::MetadataImage;
use crate::kafka::network::Context;
use crate::kafka::network::connections::{Connections, RequestId};
use crate::kafka::network::controller_channel::{ControllerResponse, Role};
use crate::protocol::config::ServerConfig;
use crate::protocol::node::EventId;
use crate::protocol::wire::api::ListenerKind;
use crate::protocol::wire::messages::envelope::{EnvelopeRequest, EnvelopeResponse};
use crate::protocol::wire::{ApiKey, ErrorCode, RequestFrame};

/// The origin of the request that a token identifies.
#[derive(Debug, Clone)]
pub(crate) enum Requester {
    /// A role in this process, with its request number.
    Local(Role, u64),
    /// Another node or a client. The request is kept in case it must be rejected with NOT_CONTROLLER.
    Peer(RequestId, RequestFrame),
    /// A broker that forwards a client's request.
    Envelope(RequestId),
}

#[derive(Debug, Clone)]
pub(crate) struct ControllerListener {
    pub connections: Connections,
    next_token: u64,
    requesters: BTreeMap<u64, Requester>,
}

impl ControllerListener {
    pub(crate) fn new(connections: Connections) -> ControllerListener {
        ControllerListener { connections, next_token: 0, requesters: BTreeMap::new() }
    }

    /// Registers a requester and returns the token for its response.
    pub(crate) fn token(&mut self, requester: Requester) -> u64 {
        let token = self.next_token;
        self.next_token += 1;
        self.requesters.insert(token, requester);
        token
    }

    /// The next request for the controller or the quorum, with its token and the event that delivered it. A forwarded
    /// request is unwrapped from its Envelope. Invalid requests are refused here, and skipped.
    pub(crate) fn next_request(&mut self, cx: &mut Context<'_>) -> Option<(u64, RequestFrame, EventId)> {
        while let Some((id, request)) = self.connections.next_request(cx) {
            if !is_served(&request) {
                self.connections.refuse(cx, id.conn);
            } else if request.api_key() != ApiKey::ENVELOPE {
                let token = self.token(Requester::Peer(id, request.clone()));
                return Some((token, request, id.cause));
            } else if let Some(forwarded) = self.open_envelope(cx, id, &request) {
                let token = self.token(Requester::Envelope(id));
                return Some((token, forwarded, id.cause));
            }
        }
        None
    }

    /// The request inside an Envelope. If that is malformed or may not be forwarded, refuses it and returns `None`.
    fn open_envelope(&mut self, cx: &mut Context<'_>, id: RequestId, request: &RequestFrame) -> Option<RequestFrame> {
        let envelope = request.read::<EnvelopeRequest>();
        let Some(forwarded) = envelope.and_then(|envelope| RequestFrame::new(envelope.request_data).ok()) else {
            self.connections.refuse(cx, id.conn);
            return None;
        };

        if !forwarded.api_key().is_forwardable() {
            self.refuse_envelope(cx, id, ErrorCode::INVALID_REQUEST);
            return None;
        }
        Some(forwarded)
    }

    /// Sends a response. If the requester is in this process, returns the response instead.
    pub(crate) fn respond(
        &mut self,
        cx: &mut Context<'_>,
        token: u64,
        frame: Option<Bytes>,
        cause: EventId,
    ) -> Option<(Role, ControllerResponse)> {
        match self.requesters.remove(&token)? {
            Requester::Local(role, number) => return Some((role, ControllerResponse { number, frame, cause })),
            Requester::Peer(id, _) => self.connections.respond_frame(cx, id, frame),
            Requester::Envelope(id) => {
                let error = if frame.is_some() { ErrorCode::NONE } else { ErrorCode::UNKNOWN_SERVER_ERROR };
                let response = EnvelopeResponse { response_data: frame, error_code: error.0, ..Default::default() };
                self.connections.respond(cx, id, &response);
            }
        }
        None
    }

    /// Responds to ApiVersions, whether or not this controller is active.
    pub(crate) fn api_versions(
        &mut self,
        cx: &mut Context<'_>,
        token: u64,
        request: &RequestFrame,
        image: &MetadataImage,
    ) {
        if let Some(Requester::Peer(id, _)) = self.requesters.remove(&token)
            && !handle_api_versions(&mut self.connections, cx, id, request, image, ListenerKind::Controller)
        {
            self.connections.refuse(cx, id.conn);
        }
    }

    /// Responds to DescribeCluster with the list of controllers, whether or not this one is active.
    pub(crate) fn describe_cluster(
        &mut self,
        cx: &mut Context<'_>,
        token: u64,
        request: &RequestFrame,
        config: &ServerConfig,
        controller: &Controller,
        leader: Option<i32>,
    ) {
        if let Some(Requester::Peer(id, _)) = self.requesters.remove(&token) {
            let frame = describe_controllers(request, config, controller, id.listener, leader);
            self.connections.respond_frame(cx, id, frame);
        }
    }

    /// Responds with NOT_CONTROLLER. For a requester in this process, returns its role and request number instead, so
    /// that the caller can retry the request.
    pub(crate) fn refuse(&mut self, cx: &mut Context<'_>, token: u64) -> Option<(Role, u64)> {
        match self.requesters.remove(&token)? {
            Requester::Local(role, number) => return Some((role, number)),
            Requester::Peer(id, request) => self.connections.respond_frame(cx, id, not_controller(&request)),
            Requester::Envelope(id) => self.refuse_envelope(cx, id, ErrorCode::NOT_CONTROLLER),
        }
        None
    }

    fn refuse_envelope(&mut self, cx: &mut Context<'_>, id: RequestId, error: ErrorCode) {
        self.connections
            .respond(cx, id, &EnvelopeResponse { error_code: error.0, ..Default::default() });
    }
}

/// Whether a controller serves the request's API in this version. ApiVersions gets a response in any version, since
/// that is how a client learns the supported ones.
fn is_served(request: &RequestFrame) -> bool {
    let api = request.api_key().api();
    let versions = api.and_then(|api| api.served(ListenerKind::Controller));
    request.api_key() == ApiKey::API_VERSIONS || versions.is_some_and(|versions| versions.contains(&request.version()))
}
