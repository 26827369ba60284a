//! Builds a client [`Command`] from the name and the arguments that the library's Java classes pass to `order`.
//!
//! Each `args.take()` consumes the next argument, so the fields are listed in the order in which Java passes them.

use crate::node::{
    AdminCommand, Command, ExtendedAdminCommand, ExtendedCommand, FetchedBatch, SeekTo, SubscribeTo, TransactionCommand,
};
use crate::runner::java::data::Arguments;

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
        _ => Command::Extended(extended(name, args, batches)?),
    })
}

fn extended(name: &str, args: &mut Arguments, batches: &[FetchedBatch]) -> Option<ExtendedCommand> {
    Some(match name {
        "wakeup" => ExtendedCommand::Wakeup { call: args.take()? },
        "setPaused" => ExtendedCommand::SetPaused { partitions: args.take()?, paused: args.take()? },
        "suspendNetwork" => ExtendedCommand::SuspendNetwork(args.take()?),
        "currentLag" => ExtendedCommand::CurrentLag { partition: args.take()? },
        "enforceRebalance" => ExtendedCommand::EnforceRebalance { reason: args.take()? },
        "paused" => ExtendedCommand::Paused,
        "subscription" => ExtendedCommand::Subscription,
        "positions" => ExtendedCommand::Positions,
        "invalidOffsets" => ExtendedCommand::InvalidOffsets,
        "seekWithEpoch" => ExtendedCommand::Seek { partition: args.take()?, to: args.take()? },
        "unread" => {
            ExtendedCommand::Unread { positions: args.take()?, returned: args.take()?, batches: batches.to_vec() }
        }
        "commit" => ExtendedCommand::Commit { offsets: args.take()?, is_async: args.take()? },
        "committed" => ExtendedCommand::Committed { partitions: args.take()? },
        "watchSkips" => ExtendedCommand::WatchSkips,
        "watchCommits" => ExtendedCommand::WatchCommits,
        "offsetsForTimes" => ExtendedCommand::OffsetsForTimes { timestamps: args.take()? },
        "topicMetadata" => ExtendedCommand::TopicMetadata { topic: args.take()? },
        "prepareSend" => {
            ExtendedCommand::PrepareSend { topic: args.take()?, partition: args.take()?, known_version: args.take()? }
        }
        "sendOffsets" => ExtendedCommand::SendOffsets { offsets: args.take()?, group: args.take()? },
        _ => return None,
    })
}

fn admin(name: &str, args: &mut Arguments) -> Option<AdminCommand> {
    Some(match name {
        "deleteTopic" => AdminCommand::DeleteTopics { topics: vec![args.take()?] },
        "deleteRecords" => AdminCommand::DeleteRecords { partition: args.take()?, offset: args.take()? },
        "describeGroup" => AdminCommand::DescribeGroup { group: args.take()? },
        "describeTransaction" => AdminCommand::DescribeTransaction { transactional_id: args.take()? },
        _ => AdminCommand::Extended(extended_admin(name, args)?),
    })
}

fn extended_admin(name: &str, args: &mut Arguments) -> Option<ExtendedAdminCommand> {
    Some(match name {
        "listTopics" => ExtendedAdminCommand::ListTopics,
        "describeCluster" => ExtendedAdminCommand::DescribeCluster,
        "describeTopic" => ExtendedAdminCommand::DescribeTopic { topic: args.take()? },
        "describeConfigs" => ExtendedAdminCommand::DescribeConfigs { resource: args.take()? },
        "listOffset" => ExtendedAdminCommand::ListOffset {
            partition: args.take()?,
            timestamp: args.take()?,
            read_committed: args.take()?,
        },
        "reassign" => ExtendedAdminCommand::Reassign { partition: args.take()?, replicas: args.take()? },
        "listReassignments" => ExtendedAdminCommand::ListReassignments { partitions: args.take()? },
        "describeProducers" => ExtendedAdminCommand::DescribeProducers { partition: args.take()? },
        "listGroups" => ExtendedAdminCommand::ListGroups,
        "deleteGroup" => ExtendedAdminCommand::DeleteGroup { group: args.take()? },
        "listGroupOffsets" => ExtendedAdminCommand::FetchGroupOffsets {
            group: args.take()?,
            partitions: args.take()?,
            require_stable: args.take()?,
        },
        "alterGroupOffsets" => ExtendedAdminCommand::CommitGroupOffsets { group: args.take()?, offsets: args.take()? },
        "createTopic" => ExtendedAdminCommand::CreateTopic { topic: args.take()?, validate_only: args.take()? },
        "createPartitions" => ExtendedAdminCommand::CreatePartitions {
            topic: args.take()?,
            total: args.take()?,
            assignments: args.take()?,
            validate_only: args.take()?,
        },
        "alterConfigs" => ExtendedAdminCommand::AlterConfigs {
            resource: args.take()?,
            changes: args.take()?,
            operations: args.take()?,
            validate_only: args.take()?,
        },
        _ => return None,
    })
}
