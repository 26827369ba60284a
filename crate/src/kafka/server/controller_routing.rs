//! Routes requests to a controller, and their responses.
//!
//! Outbound: each [`Role`] of this process has a channel, which queues its requests for the active controller, the
//! leader of the quorum. If that controller is on this node, a request is handed over without the network.
//!
//! Inbound: the controller listener gives each local or remote request a *token*, by which the response finds its way
//! back. The listener sends a remote response itself, and returns a local one, which this file passes to its channel.

use crate::kafka::broker::Broker;
use crate::kafka::broker::api::administration::handle_as_controller;
use crate::kafka::controller::{Answer, Controller};
use crate::kafka::network::Context;
use crate::kafka::network::controller_channel::{
    ControllerChannel, ControllerRequest, ControllerResponse, REQUEST_TIMEOUT, Role,
};
use crate::kafka::network::peers::Channel;
use crate::kafka::raft::Quorum;
use crate::protocol::node::{ExitReason, Instant};
use crate::protocol::wire::messages::envelope::EnvelopeRequest;
use crate::protocol::wire::{ApiKey, RequestFrame};

use super::controller_listener::Requester;
use super::router::{Router, last_version, storage_failure};

/// The serialized principal in an Envelope (`DefaultPrincipalData` v0). There is no authentication, so every client is
/// anonymous.
const ANONYMOUS: &[u8] = b"\0\0\x05User\x0aANONYMOUS\0\0";
/// The client address in an Envelope. It is a placeholder, because only an authorizer would use it.
const LOOPBACK: &[u8] = &[127, 0, 0, 1];

impl Router {
    /// The channel from one role to the active controller.
    pub(super) fn channel(&mut self, role: Role) -> Option<&mut ControllerChannel> {
        match role {
            Role::Broker => self.broker.as_mut().map(Broker::controller_channel),
            Role::Controller => self
                .registration
                .as_mut()
                .map(|registration| &mut registration.channel),
        }
    }

    pub(super) fn next_controller_response(&mut self) -> Option<(Role, ControllerResponse)> {
        Role::ALL
            .into_iter()
            .find_map(|role| Some((role, self.channel(role)?.next_response()?)))
    }

    pub(super) fn handle_controller_response(
        &mut self,
        cx: &mut Context<'_>,
        role: Role,
        response: ControllerResponse,
    ) {
        // A controller ignores the response: it sees its registration in the metadata log.
        if let (Role::Broker, Some(broker)) = (role, &mut self.broker) {
            broker.handle_controller_response(cx, response);
        }
    }

    /// The next request for the active controller. `None` while the quorum has no leader, or this node is the leader
    /// and its controller is not active yet.
    pub(super) fn next_request_to_controller(&mut self, now: Instant) -> Option<(Role, ControllerRequest)> {
        let is_local_leader = self.quorum.leader()? == self.config.node_id;
        if is_local_leader && !self.controller.as_ref().is_some_and(Controller::is_active) {
            return None;
        }
        Role::ALL
            .into_iter()
            .find_map(|role| Some((role, self.channel(role)?.next_request(now)?)))
    }

    pub(super) fn send_to_controller(
        &mut self,
        cx: &mut Context<'_>,
        role: Role,
        request: ControllerRequest,
    ) -> Result<(), ExitReason> {
        // The request comes from `next_request_to_controller`, which has found a leader.
        let Some(leader) = self.quorum.leader() else { return Ok(()) };
        let Ok(frame) = RequestFrame::new(request.frame.clone()) else { return Ok(()) };
        let mut cx = cx.because([request.cause]);

        if leader == self.config.node_id {
            let token = self.controller_listener.token(Requester::Local(role, request.number));
            if let Some(channel) = self.channel(role) {
                channel.sent_locally(request);
            }
            return self.handle_controller_request(&mut cx, token, &frame);
        }

        // The quorum accepts only a configured voter as its leader, so the address is known.
        let Some(address) = self.config.voters.get(&leader) else { return Ok(()) };
        let channel = Channel::Controller(role, leader);
        // A client's request that the broker forwards is wrapped in an Envelope. The node's own is sent as it is.
        let number = if request.forwarded_at.is_some() {
            let envelope = EnvelopeRequest {
                request_data: request.frame.clone(),
                request_principal: Some(ANONYMOUS.into()),
                client_host_address: LOOPBACK.into(),
                ..Default::default()
            };
            self.peers
                .send(&mut cx.out, channel, address, last_version(&envelope), &envelope, REQUEST_TIMEOUT)
        } else {
            self.peers
                .pass(&mut cx.out, channel, address, &frame, REQUEST_TIMEOUT)
        };

        if let Some(channel) = self.channel(role) {
            channel.sent(number, request);
        }
        Ok(())
    }

    /// Dispatches a local or remote request to the quorum or the controller.
    pub(super) fn handle_controller_request(
        &mut self,
        cx: &mut Context<'_>,
        token: u64,
        request: &RequestFrame,
    ) -> Result<(), ExitReason> {
        match (request.api_key(), &mut self.controller) {
            (ApiKey::API_VERSIONS, Some(controller)) => {
                self.controller_listener
                    .api_versions(cx, token, request, controller.image());
            }
            (ApiKey::DESCRIBE_CLUSTER, Some(controller)) => {
                self.controller_listener.describe_cluster(
                    cx,
                    token,
                    request,
                    &self.config,
                    controller,
                    self.quorum.leader(),
                );
            }
            // Some admin requests, such as DescribeConfigs, are served whether or not the controller is active.
            (_, Some(controller))
                if let frame @ Some(_) = handle_as_controller(
                    request,
                    &self.config,
                    controller.image(),
                    self.broker.as_ref().map(|broker| broker.log_level.as_str()),
                ) =>
            {
                self.respond(cx, Answer { token, frame, cause: cx.event() });
            }
            (key, _) if Quorum::serves(key) => {
                self.quorum
                    .request(cx.disk, &mut cx.out, token, request)
                    .map_err(storage_failure)?;
            }
            (_, Some(controller)) if controller.is_active() => {
                controller
                    .handle(cx.disk, &mut self.quorum, &mut cx.out, token, request)
                    .map_err(storage_failure)?;
                for answer in controller.answers_up_to(self.quorum.high_watermark()) {
                    self.respond(cx, answer);
                }
            }
            _ => self.reject_not_controller(cx, token),
        }
        Ok(())
    }

    /// Delivers the response to an inbound request.
    pub(super) fn respond(&mut self, cx: &mut Context<'_>, answer: Answer) {
        let Answer { token, frame, cause } = answer;
        if let Some((role, response)) = self.controller_listener.respond(cx, token, frame, cause)
            && let Some(channel) = self.channel(role)
        {
            channel.complete(response);
        }
    }

    /// Rejects an inbound request because this node is not the active controller.
    pub(super) fn reject_not_controller(&mut self, cx: &mut Context<'_>, token: u64) {
        if let Some((role, number)) = self.controller_listener.refuse(cx, token)
            && let Some(channel) = self.channel(role)
        {
            channel.refused(number, cx.now());
        }
    }
}
