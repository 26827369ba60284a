//! Builds a client [`Command`] from the name and the arguments that the library's Java classes pass to `order`.
//!
//! Each `args.take()` consumes the next argument, so the fields are listed in the order in which Java passes them.

use crate::protocol::node::{
    AdminCommand, Command, FetchedBatch, OffsetSource, SeekTo, SubscribeTo, TransactionCommand,
};
use crate::simulator::runner::java::data::Arguments;

/// The command with this name and these arguments. `batches` are those of the client's last poll.
pub(super) fn parse(name: &str, args: &mut Arguments, batches: &[FetchedBatch]) -> Option<Command> {
    if let Some(name) = name.strip_prefix("admin.") {
        return admin(name, args).map(Command::Admin);
    }

    Some(match name {
        "close" => Command::Close { timeout: args.take()? },
        "send" => Command::Send(args.take()?),
        "flush" => Command::Flush,
        "initTransactions" => Command::Transaction(TransactionCommand::Init),
        "beginTransaction" => Command::Transaction(TransactionCommand::Begin),
        "commitTransaction" => Command::Transaction(TransactionCommand::Commit),
        "abortTransaction" => Command::Transaction(TransactionCommand::Abort),
        "subscribe" => Command::Subscribe { to: SubscribeTo::Topics(args.take()?), listener: args.take()? },
        "subscribePattern" => {
            Command::Subscribe { to: SubscribeTo::ClientPattern(args.take()?), listener: args.take()? }
        }
        "subscribeOnBroker" => Command::Subscribe { to: SubscribeTo::Pattern(args.take()?), listener: args.take()? },
        "unsubscribe" => Command::Unsubscribe,
        "listenerReturned" => Command::ListenerReturned,
        "assign" => Command::Assign { partitions: args.take()? },
        "assignment" => Command::Assignment,
        "groupMetadata" => Command::GroupMetadata,
        "poll" => Command::Poll { timeout: args.take()? },
        "seek" => Command::Seek { partition: args.take()?, to: SeekTo::Offset(args.take()?) },
        "seekToBeginning" => Command::Seek { partition: args.take()?, to: SeekTo::Beginning },
        "seekToEnd" => Command::Seek { partition: args.take()?, to: SeekTo::End },
        "position" => Command::Position { partition: args.take()? },
        "beginningOffsets" => Command::BeginningOffsets { partitions: args.take()? },
        "endOffsets" => Command::EndOffsets { partitions: args.take()? },
        "commitSync" => Command::CommitSync { offsets: None },
        "commitAsync" => Command::CommitAsync { offsets: None },
        "acknowledge" => Command::Acknowledge { partition: args.take()?, offset: args.take()?, kind: args.take()? },
        "wakeup" => Command::Wakeup { call: args.take()? },
        "setPaused" => Command::SetPaused { partitions: args.take()?, paused: args.take()? },
        "suspendNetwork" => Command::SuspendNetwork(args.take()?),
        "currentLag" => Command::CurrentLag { partition: args.take()? },
        "enforceRebalance" => Command::EnforceRebalance { reason: args.take()? },
        "paused" => Command::Paused,
        "subscription" => Command::Subscription,
        "positions" => Command::Positions,
        "invalidOffsets" => Command::InvalidOffsets,
        "seekWithEpoch" => Command::Seek { partition: args.take()?, to: SeekTo::Committed(args.take()?) },
        "unread" => Command::Unread { positions: args.take()?, returned: args.take()?, batches: batches.to_vec() },
        "commit" => {
            let offsets = Some(args.take()?);
            let is_async: bool = args.take()?;
            if is_async { Command::CommitAsync { offsets } } else { Command::CommitSync { offsets } }
        }
        "committed" => Command::Committed { partitions: args.take()? },
        "watchSkips" => Command::WatchSkips,
        "watchCommits" => Command::WatchCommits,
        "offsetsForTimes" => Command::OffsetsForTimes { timestamps: args.take()? },
        "topicMetadata" => Command::TopicMetadata { topic: args.take()? },
        "prepareSend" => {
            Command::PrepareSend { topic: args.take()?, partition: args.take()?, known_version: args.take()? }
        }
        "sendOffsets" => {
            Command::Transaction(TransactionCommand::SendOffsets { offsets: args.take()?, group: args.take()? })
        }
        _ => return None,
    })
}

fn admin(name: &str, args: &mut Arguments) -> Option<AdminCommand> {
    Some(match name {
        "deleteTopic" => AdminCommand::DeleteTopics { topics: vec![args.take()?] },
        "deleteRecords" => AdminCommand::DeleteRecords { partition: args.take()?, offset: args.take()? },
        "describeGroup" => AdminCommand::DescribeGroup { group: args.take()? },
        "describeTransaction" => AdminCommand::DescribeTransaction { transactional_id: args.take()? },
        "listTopics" => AdminCommand::ListTopics,
        "describeCluster" => AdminCommand::DescribeCluster,
        "describeTopic" => AdminCommand::DescribeTopic { topic: args.take()? },
        "describeConfigs" => AdminCommand::DescribeConfigs { resource: args.take()? },
        "listOffset" => AdminCommand::ListOffset {
            partition: args.take()?,
            timestamp: args.take()?,
            read_committed: args.take()?,
            from: OffsetSource::LeaderOfExistingTopic,
        },
        "reassign" => AdminCommand::Reassign { partition: args.take()?, replicas: args.take()? },
        "listReassignments" => AdminCommand::ListReassignments { partitions: args.take()? },
        "describeProducers" => AdminCommand::DescribeProducers { partition: args.take()? },
        "listGroups" => AdminCommand::ListGroups,
        "deleteGroup" => AdminCommand::DeleteGroup { group: args.take()? },
        "listGroupOffsets" => AdminCommand::ListGroupOffsets {
            group: args.take()?,
            partitions: args.take()?,
            require_stable: args.take()?,
        },
        "alterGroupOffsets" => AdminCommand::AlterGroupOffsets { group: args.take()?, offsets: args.take()? },
        "createTopic" => AdminCommand::CreateTopics { topics: vec![args.take()?], validate_only: args.take()? },
        "createPartitions" => AdminCommand::CreatePartitions {
            topic: args.take()?,
            total: args.take()?,
            assignments: args.take()?,
            validate_only: args.take()?,
        },
        "alterConfigs" => AdminCommand::AlterConfigs {
            resource: args.take()?,
            changes: args.take()?,
            operations: args.take()?,
            validate_only: args.take()?,
        },
        _ => return None,
    })
}
