//! Lets one membership implementation serve both consumer groups and share groups. ShareGroupHeartbeat has a subset of
//! the fields of ConsumerGroupHeartbeat, so for a share group these functions convert between the two.

use super::{Context, GroupRequest};
use crate::kafka::client::config::GroupProtocol;
use crate::kafka::client::network::{Completion, SendOptions};
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::consumer_group_heartbeat::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse,
};
use crate::protocol::wire::messages::share::heartbeat::{ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse};

const CONSUMER_DISABLED: &str = "The cluster does not support the new CONSUMER group protocol. Set \
                                 group.protocol=classic on the consumer configs to revert to the CLASSIC protocol \
                                 until the cluster is upgraded.";
const SHARE_DISABLED: &str = "The cluster does not support the share group protocol. To use share groups, the cluster \
                              must have the share group protocol enabled.";
const SHARE_API_MISSING: &str = "The cluster does not support the share group protocol using ShareGroupHeartbeat API \
                                 version 1 or later. This version of the API was introduced in Apache Kafka v4.1.";

pub(super) fn send(
    options: SendOptions<'_>,
    request: GroupRequest,
    body: ConsumerGroupHeartbeatRequest,
    cx: &mut Context<'_, '_>,
) {
    if cx.config.protocol != GroupProtocol::Share {
        return cx.send(options, request, body);
    }

    let body = ShareGroupHeartbeatRequest {
        group_id: body.group_id,
        member_id: body.member_id,
        member_epoch: body.member_epoch,
        rack_id: body.rack_id,
        subscribed_topic_names: body.subscribed_topic_names,
        ..Default::default()
    };
    cx.send(options, request, body);
}

pub(super) fn response(done: &Completion, cx: &Context<'_, '_>) -> Result<ConsumerGroupHeartbeatResponse, ErrorCode> {
    let unsupported = |message: &str| ConsumerGroupHeartbeatResponse {
        error_code: ErrorCode::UNSUPPORTED_VERSION.0,
        error_message: Some(message.to_owned()),
        ..Default::default()
    };
    if cx.config.protocol != GroupProtocol::Share {
        return match done.response::<ConsumerGroupHeartbeatResponse>() {
            Err(ErrorCode::UNSUPPORTED_VERSION) => Ok(unsupported(CONSUMER_DISABLED)),
            Ok(response) if response.error_code == ErrorCode::UNSUPPORTED_VERSION.0 => {
                Ok(unsupported(CONSUMER_DISABLED))
            }
            response => response,
        };
    }

    match done.response::<ShareGroupHeartbeatResponse>() {
        Err(ErrorCode::UNSUPPORTED_VERSION) => Ok(unsupported(SHARE_API_MISSING)),
        Ok(response) if response.error_code == ErrorCode::UNSUPPORTED_VERSION.0 => Ok(unsupported(SHARE_DISABLED)),
        response => response.map(|response| ConsumerGroupHeartbeatResponse {
            error_code: response.error_code,
            error_message: response.error_message,
            member_epoch: response.member_epoch,
            heartbeat_interval_ms: response.heartbeat_interval_ms,
            assignment: response.assignment,
            ..Default::default()
        }),
    }
}
