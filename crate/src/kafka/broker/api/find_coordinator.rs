//! FindCoordinator. A key's coordinator is the leader of its partition in an internal topic, which the first request
//! creates.

use super::INVALID_REQUEST_TEXT;
use crate::kafka::broker::controller_client::ControllerClient;
use crate::kafka::broker::coordinators::InternalTopic;
use crate::kafka::broker::metadata_cache::MetadataCache;
use crate::kafka::network::connections::RequestId;
use crate::protocol::node::Address;
use crate::protocol::wire::messages::find_coordinator::{Coordinator, FindCoordinatorRequest, FindCoordinatorResponse};
use crate::protocol::wire::{ErrorCode, Uuid};

/// The first version with several keys per request (KIP-699), and the first with share partition keys.
const FIRST_BATCHED: i16 = 4;
const FIRST_WITH_SHARE_KEYS: i16 = 6;

/// `FindCoordinatorRequest.CoordinatorType`.
const GROUP: i8 = 0;
const TRANSACTION: i8 = 1;
const SHARE: i8 = 2;

pub(crate) fn handle_find_coordinator(
    metadata: &MetadataCache,
    controller: &mut ControllerClient,
    request: RequestId,
    body: &FindCoordinatorRequest,
) -> FindCoordinatorResponse {
    let keys = if request.api_version < FIRST_BATCHED {
        std::slice::from_ref(&body.key)
    } else {
        body.coordinator_keys.as_slice()
    };
    let coordinator = |key: &String| {
        let no_node = Coordinator { key: key.clone(), node_id: -1, port: -1, ..Default::default() };
        match coordinator_address(metadata, controller, request, body.key_type, key) {
            Ok((node_id, Address { host, port })) => Coordinator { node_id, host, port: i32::from(port), ..no_node },
            Err(error) => Coordinator { error_code: error.0, ..no_node },
        }
    };
    let mut found: Vec<Coordinator> = keys.iter().map(coordinator).collect();

    let mut response = FindCoordinatorResponse::default();
    if request.api_version < FIRST_BATCHED {
        // These versions have the fields of their only coordinator at the top level of the response.
        let Some(only) = found.pop() else { return response };
        let text = match ErrorCode(only.error_code) {
            ErrorCode::NONE => "NONE",
            ErrorCode::COORDINATOR_NOT_AVAILABLE => "The coordinator is not available.",
            _ => INVALID_REQUEST_TEXT,
        };
        response.error_code = only.error_code;
        response.error_message = Some(text.to_string());
        response.node_id = only.node_id;
        response.host = only.host;
        response.port = only.port;
    } else {
        let is_unknown_key_type = !(GROUP..=SHARE).contains(&body.key_type);
        if is_unknown_key_type {
            for coordinator in &mut found {
                coordinator.error_message = Some(INVALID_REQUEST_TEXT.to_string());
            }
        }
        response.coordinators = found;
    }
    response
}

fn coordinator_address(
    metadata: &MetadataCache,
    controller: &mut ControllerClient,
    request: RequestId,
    key_type: i8,
    key: &str,
) -> Result<(i32, Address), ErrorCode> {
    let topic = match key_type {
        GROUP => InternalTopic::ConsumerOffsets,
        TRANSACTION => InternalTopic::TransactionState,
        SHARE if request.api_version >= FIRST_WITH_SHARE_KEYS && is_share_key(key) => InternalTopic::ShareGroupState,
        _ => return Err(ErrorCode::INVALID_REQUEST),
    };

    if metadata.image.topic(topic.name()).is_none() {
        controller.auto_create(topic.creatable(&metadata.config), request.cause);
    }

    let id = metadata.coordinator(topic, key)?;
    let address = metadata
        .image
        .brokers
        .get(&id)
        .and_then(|broker| metadata.endpoint(broker, request.listener));
    Ok((id, address.ok_or(ErrorCode::COORDINATOR_NOT_AVAILABLE)?))
}

/// Whether `key` has the form `group:topic id:partition`. The group may contain colons
/// (`SharePartitionKey.getInstance`).
fn is_share_key(key: &str) -> bool {
    let mut parts = key.rsplitn(3, ':');
    let partition = parts.next().is_some_and(|part| part.parse::<i32>().is_ok());
    let topic_id = parts.next().is_some_and(|part| part.parse::<Uuid>().is_ok());
    partition && topic_id && parts.next().is_some_and(|group| !group.trim().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_key_names_group_topic_id_and_partition() {
        assert!(is_share_key("a:group:9AbUFuMCTsmEjEvHk8IsxQ:0"));
        for wrong in
            ["bad", "g:9AbUFuMCTsmEjEvHk8IsxQ", "g:topic:0", "g:9AbUFuMCTsmEjEvHk8IsxQ:x", ":9AbUFuMCTsmEjEvHk8IsxQ:0"]
        {
            assert!(!is_share_key(wrong), "{wrong}");
        }
    }
}
