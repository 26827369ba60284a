//! Routes the output of this node's member of the metadata quorum: committed metadata goes to the controller and the
//! broker, and requests go to the other voters.

use crate::kafka::broker::lifecycle::BrokerState;
use crate::kafka::broker::log_manager::in_metadata_dir;
use crate::kafka::controller::Controller;
use crate::kafka::network::Context;
use crate::kafka::network::peers::Channel;
use crate::kafka::raft::{QuorumEvent, QuorumRequest, QuorumSend};
use crate::protocol::node::{ExitReason, Note};

use super::router::{Router, last_version, storage_failure};

impl Router {
    pub(super) fn handle_quorum_event(&mut self, cx: &mut Context<'_>, event: QuorumEvent) -> Result<(), ExitReason> {
        match event {
            QuorumEvent::Committed { records, mut causes } => {
                // The controller holds back each response until the records that its request wrote are committed.
                let mut answers = Vec::new();
                if let Some(controller) = &mut self.controller {
                    controller.take_committed(&records);
                    answers = controller.answers_up_to(self.quorum.high_watermark());
                }
                if let Some(broker) = &mut self.broker {
                    causes.extend(answers.iter().map(|answer| answer.cause));
                    broker.apply_committed(&mut cx.because(causes), records);
                }

                self.check_no_acls()?;
                for answer in answers {
                    self.respond(cx, answer);
                }
                self.register_controller(cx);
                self.load_logs_if_caught_up(cx)?;
            }
            QuorumEvent::Snapshot { end_offset, records } => {
                if let Some(controller) = &mut self.controller {
                    controller.load_snapshot(end_offset, &records);
                }
                if let Some(broker) = &mut self.broker {
                    broker.apply_snapshot(cx, end_offset, &records);
                }
                self.check_no_acls()?;
                self.register_controller(cx);
                self.load_logs_if_caught_up(cx)?;
            }
            QuorumEvent::Active { .. } => {
                if let Some(controller) = &mut self.controller {
                    controller
                        .activate(cx.disk, &mut self.quorum, &mut cx.out)
                        .map_err(storage_failure)?;
                }
            }
            QuorumEvent::Resigned => {
                let waiting = self.controller.as_mut().map(Controller::resign).unwrap_or_default();
                for answer in waiting {
                    self.reject_not_controller(cx, answer.token);
                }
            }
            QuorumEvent::Leader { leader, epoch } => {
                cx.out.note(Note::QuorumLeader { leader, epoch });
                // Keep a connection to a controller if that is the leader, or while no leader is known. Keep a quorum
                // connection if its node is a voter.
                let voters = &self.config.voters;
                self.peers.disconnect_unless(&mut cx.out, |channel| match channel {
                    Channel::Controller(_, node) => Some(node) == leader || leader.is_none(),
                    Channel::Quorum(node) => voters.contains_key(&node),
                    _ => true,
                });
            }
        }
        Ok(())
    }

    /// Fails if the metadata has ACLs, which an Apache Kafka controller can replicate to this node. The check waits
    /// until the node has caught up, so ACLs that a later record deletes are ignored.
    fn check_no_acls(&self) -> Result<(), ExitReason> {
        if !self.quorum.is_caught_up() {
            return Ok(());
        }

        let of_broker = self.broker.as_ref().map(|broker| &broker.metadata.image);
        let image = of_broker.or(self.controller.as_ref().map(Controller::committed_image));
        match image.and_then(|image| image.acls.refusal()) {
            Some(why) => Err(ExitReason::BadDirectory(in_metadata_dir(&self.config, &why))),
            None => Ok(()),
        }
    }

    fn register_controller(&mut self, cx: &Context<'_>) {
        if let (Some(registration), Some(controller)) = (&mut self.registration, &self.controller) {
            registration.on_metadata_update(&self.config, controller.image(), cx.event());
        }
    }

    /// Starts loading the logs once the metadata has caught up, so that the broker knows their topics.
    fn load_logs_if_caught_up(&mut self, cx: &mut Context<'_>) -> Result<(), ExitReason> {
        let Some(broker) = &mut self.broker else { return Ok(()) };
        let is_caught_up = !broker.metadata.image.features.is_empty() && self.quorum.is_caught_up();
        if broker.lifecycle.stage != BrokerState::Starting || !is_caught_up {
            return Ok(());
        }

        broker
            .begin_loading(cx)
            .map_err(|error| error.exit_reason(&self.config))
    }

    pub(super) fn send_to_voter(&mut self, cx: &mut Context<'_>, send: QuorumSend) {
        let QuorumSend { number, to, request } = send;
        let Some(address) = self.config.voters.get(&to) else { return };
        let channel = Channel::Quorum(to);
        let timeout = self.config.quorum_request_timeout;

        macro_rules! send {
            ($body:expr) => {{
                self.peers
                    .send(&mut cx.out, channel, address, last_version($body), $body, timeout)
            }};
        }

        let peer_request_number = match &request {
            QuorumRequest::Vote(body) => send!(body),
            QuorumRequest::BeginQuorumEpoch(body) => send!(body),
            QuorumRequest::EndQuorumEpoch(body) => send!(body),
            QuorumRequest::Fetch(body) => send!(body),
            QuorumRequest::FetchSnapshot(body) => send!(body),
            QuorumRequest::UpdateRaftVoter(body) => send!(body),
        };
        self.quorum_numbers.insert(peer_request_number, number);
    }
}
