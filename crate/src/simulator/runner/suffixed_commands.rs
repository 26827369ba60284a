//! Adds a run's [`Suffix`] to the topics, group ids and transactional ids that a command names.
//!
//! The matches have no wildcard, so a new command cannot reach a shared cluster with a plain name by accident.

use crate::node::{
    AdminCommand, Command, ConfigResource, ExtendedAdminCommand, ExtendedCommand, SubscribeTo, TopicPartition,
    TransactionCommand,
};
use crate::script::suffix::Suffix;

impl Suffix {
    pub(super) fn command(&self, mut command: Command) -> Command {
        if !self.0.is_empty() {
            self.add_to_command(&mut command);
        }
        command
    }

    fn add_to_command(&self, command: &mut Command) {
        match command {
            Command::PartitionsFor { topic } => self.add_to_topic(topic),
            Command::Send(record) => self.add_to_topic(&mut record.topic),
            Command::ProduceRaw(raw) => self.add_to_topic(&mut raw.partition.topic),
            Command::Seek { partition, .. }
            | Command::Position { partition }
            | Command::Acknowledge { partition, .. } => {
                self.add_to_topic(&mut partition.topic);
            }
            Command::Assign { partitions }
            | Command::EndOffsets { partitions }
            | Command::BeginningOffsets { partitions }
            | Command::Committed { partitions } => self.add_to_partitions(partitions),
            Command::CommitSync { offsets: Some(offsets) }
            | Command::CommitAsync { offsets: Some(offsets) }
            | Command::OffsetsForTimes { timestamps: offsets } => self.add_to_keys(offsets),
            Command::Subscribe { to: SubscribeTo::Topics(topics), .. } => self.add_to_topics(topics),
            Command::Subscribe { to: SubscribeTo::Pattern(pattern) | SubscribeTo::ClientPattern(pattern), .. } => {
                *pattern = self.pattern(pattern);
            }
            Command::Transaction(TransactionCommand::SendOffsets { offsets, group }) => {
                self.add_to_keys(offsets);
                self.add_to_id(&mut group.group_id);
            }
            Command::Admin(admin) => self.add_to_admin(admin),
            Command::Extended(extended) => self.add_to_extended(extended),
            Command::CommitSync { offsets: None }
            | Command::CommitAsync { offsets: None }
            | Command::Transaction(
                TransactionCommand::Init
                | TransactionCommand::Begin
                | TransactionCommand::Commit
                | TransactionCommand::Abort,
            )
            | Command::Shutdown
            | Command::Flush
            | Command::Close { .. }
            | Command::Poll { .. }
            | Command::Configure { .. }
            | Command::Unsubscribe
            | Command::ListenerReturned
            | Command::Assignment
            | Command::GroupMetadata
            | Command::Crash
            | Command::Restart
            | Command::Console(_) => {}
        }
    }

    fn add_to_extended(&self, command: &mut ExtendedCommand) {
        match command {
            ExtendedCommand::WithTimeout { command, .. } => self.add_to_command(command),
            ExtendedCommand::TopicMetadata { topic: Some(topic) } | ExtendedCommand::PrepareSend { topic, .. } => {
                self.add_to_topic(topic);
            }
            ExtendedCommand::Seek { partition, .. } | ExtendedCommand::CurrentLag { partition } => {
                self.add_to_topic(&mut partition.topic);
            }
            ExtendedCommand::SetPaused { partitions, .. } | ExtendedCommand::Committed { partitions } => {
                self.add_to_partitions(partitions);
            }
            // The batches of `Unread` come from the client, and so have the suffix already.
            ExtendedCommand::Unread { positions: offsets, .. } | ExtendedCommand::Commit { offsets, .. } => {
                self.add_to_keys(offsets);
            }
            ExtendedCommand::OffsetsForTimes { timestamps } => self.add_to_keys(timestamps),
            ExtendedCommand::SendOffsets { offsets, group } => {
                self.add_to_keys(offsets);
                self.add_to_id(&mut group.group_id);
            }
            ExtendedCommand::TopicMetadata { topic: None }
            | ExtendedCommand::Wakeup { .. }
            | ExtendedCommand::Paused
            | ExtendedCommand::Subscription
            | ExtendedCommand::Positions
            | ExtendedCommand::WatchCommits
            | ExtendedCommand::WatchSkips
            | ExtendedCommand::WatchLog
            | ExtendedCommand::SuspendNetwork(_)
            | ExtendedCommand::EnforceRebalance { .. }
            | ExtendedCommand::ExpireAutoCommit
            | ExtendedCommand::InvalidOffsets => {}
        }
    }

    fn add_to_admin(&self, command: &mut AdminCommand) {
        match command {
            AdminCommand::CreateTopics { topics } => {
                for topic in topics {
                    self.add_to_topic(&mut topic.name);
                }
            }
            AdminCommand::DeleteTopics { topics } => self.add_to_topics(topics),
            AdminCommand::CreatePartitions { topic, .. } | AdminCommand::CountPartitions { topic } => {
                self.add_to_topic(topic);
            }
            AdminCommand::DescribeConfigs { resource } | AdminCommand::AlterConfigs { resource, .. } => {
                self.add_to_resource(resource);
            }
            AdminCommand::ElectLeaders { partition, .. }
            | AdminCommand::DeleteRecords { partition, .. }
            | AdminCommand::Reassign { partition, .. }
            | AdminCommand::DescribePartition { partition }
            | AdminCommand::ListOffset { partition, .. }
            | AdminCommand::FetchReplica { partition, .. }
            | AdminCommand::LastStableOffset { partition } => self.add_to_topic(&mut partition.topic),
            AdminCommand::DescribeGroup { group: id }
            | AdminCommand::ListGroupOffsets { group: id, .. }
            | AdminCommand::DescribeTransaction { transactional_id: id } => self.add_to_id(id),
            AdminCommand::AlterGroupOffsets { group, offsets } => {
                self.add_to_id(group);
                self.add_to_keys(offsets);
            }
            AdminCommand::Extended(extended) => self.add_to_extended_admin(extended),
            AdminCommand::DescribeCluster | AdminCommand::DescribeQuorum => {}
        }
    }

    fn add_to_extended_admin(&self, command: &mut ExtendedAdminCommand) {
        match command {
            ExtendedAdminCommand::CreateTopic { topic, .. } => self.add_to_topic(&mut topic.name),
            ExtendedAdminCommand::DescribeTopic { topic } | ExtendedAdminCommand::CreatePartitions { topic, .. } => {
                self.add_to_topic(topic);
            }
            ExtendedAdminCommand::DescribeConfigs { resource }
            | ExtendedAdminCommand::AlterConfigs { resource, .. } => {
                self.add_to_resource(resource);
            }
            ExtendedAdminCommand::ListOffset { partition, .. }
            | ExtendedAdminCommand::Reassign { partition, .. }
            | ExtendedAdminCommand::DescribeProducers { partition } => self.add_to_topic(&mut partition.topic),
            ExtendedAdminCommand::ListReassignments { partitions: Some(partitions) } => {
                self.add_to_partitions(partitions)
            }
            ExtendedAdminCommand::DeleteGroup { group } | ExtendedAdminCommand::ListGroupOffsets { group } => {
                self.add_to_id(group);
            }
            ExtendedAdminCommand::FetchGroupOffsets { group, partitions, .. } => {
                self.add_to_id(group);
                self.add_to_partitions(partitions.as_deref_mut().unwrap_or_default());
            }
            ExtendedAdminCommand::AlterGroupOffsets { group, offsets }
            | ExtendedAdminCommand::CommitGroupOffsets { group, offsets } => {
                self.add_to_id(group);
                self.add_to_keys(offsets);
            }
            ExtendedAdminCommand::ListReassignments { partitions: None }
            | ExtendedAdminCommand::ListTopics
            | ExtendedAdminCommand::DescribeCluster
            | ExtendedAdminCommand::ListGroups => {}
        }
    }

    fn add_to_resource(&self, resource: &mut ConfigResource) {
        match resource {
            ConfigResource::Topic(topic) => self.add_to_topic(topic),
            ConfigResource::Group(id) => self.add_to_id(id),
            ConfigResource::Broker(_) | ConfigResource::ClusterDefault => {}
        }
    }

    fn add_to_id(&self, id: &mut String) {
        *id = self.id(id);
    }

    fn add_to_topic(&self, topic: &mut String) {
        *topic = self.topic(topic);
    }

    fn add_to_topics(&self, topics: &mut [String]) {
        for topic in topics {
            self.add_to_topic(topic);
        }
    }

    fn add_to_partitions(&self, partitions: &mut [TopicPartition]) {
        for partition in partitions {
            self.add_to_topic(&mut partition.topic);
        }
    }

    fn add_to_keys<T>(&self, entries: &mut [(TopicPartition, T)]) {
        for (partition, _) in entries {
            self.add_to_topic(&mut partition.topic);
        }
    }
}
