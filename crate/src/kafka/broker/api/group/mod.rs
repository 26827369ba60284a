//! The group APIs. A handler converts old versions, checks topics against the metadata, and routes each group to its
//! shard: the part of the group coordinator that serves one partition of `__consumer_offsets`.

mod administration;
mod membership;
mod offset_commit;
mod offset_fetch;
mod share;

pub(super) use administration::{consumer_group_describe, delete_groups, describe_groups, list_groups};
pub(super) use membership::{consumer_group_heartbeat, heartbeat, join_group, leave_group, sync_group};
pub(super) use offset_commit::{offset_commit, offset_delete, txn_offset_commit};
pub(super) use offset_fetch::offset_fetch;
pub(super) use share::{
    alter_share_group_offsets, delete_share_group_offsets, describe_share_group_offsets, share_group_describe,
    share_group_heartbeat,
};

use crate::kafka::broker::coordinators::{Call, InternalTopic, Part};
use crate::kafka::coordinator::group::{GroupRequest, GroupSettings, GroupShard, Operation, validate};
use crate::kafka::metadata::MetadataImage;
use crate::protocol::config::{ServerConfig, broker_key};
use crate::protocol::wire::ErrorCode;

type GroupCall = Call<GroupShard>;

/// The context of a group request: everything that a handler needs apart from the request's body.
pub(crate) struct GroupApi<'a> {
    pub version: i16,
    pub client_id: &'a str,
    pub client_host: &'a str,
    pub config: &'a ServerConfig,
    pub settings: &'a GroupSettings,
    pub image: &'a MetadataImage,
}

impl GroupApi<'_> {
    fn request(&self, operation: Operation) -> GroupRequest {
        GroupRequest {
            api_version: self.version,
            client_id: self.client_id.to_owned(),
            client_host: format!("/{}", self.client_host),
            operation,
        }
    }

    fn shard_of(&self, group_id: &str) -> i32 {
        InternalTopic::ConsumerOffsets.partition_for(group_id, self.image, self.config)
    }

    /// Validates an operation, and addresses it to `shard`.
    fn part(&self, shard: i32, operation: Operation) -> Part<GroupShard> {
        let request = self.request(operation);
        validate(&request, self.settings).map_err(|(error, _)| error)?;
        Ok((shard, request))
    }

    /// Checks that the cluster has the KIP-848 protocol enabled.
    fn check_consumer_protocol(&self) -> Result<(), ErrorCode> {
        let protocols = self
            .config
            .get(broker_key!("group.coordinator.rebalance.protocols" as Vec<String>));
        let is_listed = protocols
            .iter()
            .any(|protocol| protocol.eq_ignore_ascii_case("consumer"));
        if is_listed && self.image.feature_level("group.version") > 0 {
            Ok(())
        } else {
            Err(ErrorCode::UNSUPPORTED_VERSION)
        }
    }
}
