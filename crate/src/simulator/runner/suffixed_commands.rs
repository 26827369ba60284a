//! Adds a run's [`Suffix`] to the topics, group ids and transactional ids that a command names.
//!
//! The matches have no wildcard, so a new command cannot reach a shared cluster with a plain name by accident.

use crate::protocol::node::{AdminCommand, Command, ConfigResource, SubscribeTo, TopicPartition, TransactionCommand};
use crate::simulator::script::suffix::Suffix;

impl Suffix {
    pub(super) fn command(&self, mut command: Command) -> Command {
        if !self.0.is_empty() {
            self.add_to_command(&mut command);
        }
        command
    }

    fn add_to_command(&self, command: &mut Command) {
        match command {
            Command::WithTimeout { command, .. } => self.add_to_command(command),
            Command::PartitionsFor { topic }
            | Command::TopicMetadata { topic: Some(topic) }
            | Command::PrepareSend { topic, .. } => self.add_to_topic(topic),
            Command::Send(record) => self.add_to_topic(&mut record.topic),
            Command::ProduceRaw(raw) => self.add_to_topic(&mut raw.partition.topic),
            Command::Seek { partition, .. }
            | Command::Position { partition }
            | Command::CurrentLag { partition }
            | Command::Acknowledge { partition, .. } => {
                self.add_to_topic(&mut partition.topic);
            }
            Command::Assign { partitions }
            | Command::EndOffsets { partitions }
            | Command::BeginningOffsets { partitions }
            | Command::SetPaused { partitions, .. }
            | Command::Committed { partitions } => self.add_to_partitions(partitions),
            // The batches of `Unread` come from the client, and so have the suffix already.
            Command::CommitSync { offsets: Some(offsets) }
            | Command::CommitAsync { offsets: Some(offsets) }
            | Command::Unread { positions: offsets, .. } => self.add_to_keys(offsets),
            Command::OffsetsForTimes { timestamps } => self.add_to_keys(timestamps),
            Command::Subscribe { to: SubscribeTo::Topics(topics), .. } => self.add_to_topics(topics),
            Command::Subscribe { to: SubscribeTo::Pattern(pattern) | SubscribeTo::ClientPattern(pattern), .. } => {
                *pattern = self.pattern(pattern);
            }
            Command::Transaction(TransactionCommand::SendOffsets { offsets, group }) => {
                self.add_to_keys(offsets);
                self.add_to_id(&mut group.group_id);
            }
            Command::Admin(admin) => self.add_to_admin(admin),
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
            | Command::TopicMetadata { topic: None }
            | Command::Wakeup { .. }
            | Command::Paused
            | Command::Subscription
            | Command::Positions
            | Command::WatchCommits
            | Command::WatchSkips
            | Command::WatchLog
            | Command::SuspendNetwork(_)
            | Command::EnforceRebalance { .. }
            | Command::ExpireAutoCommit
            | Command::InvalidOffsets
            | Command::Console(_) => {}
        }
    }

    fn add_to_admin(&self, command: &mut AdminCommand) {
        match command {
            AdminCommand::CreateTopics { topics, .. } => {
                for topic in topics {
                    self.add_to_topic(&mut topic.name);
                }
            }
            AdminCommand::DeleteTopics { topics } => self.add_to_topics(topics),
            AdminCommand::CreatePartitions { topic, .. }
            | AdminCommand::DescribeTopic { topic }
            | AdminCommand::CountPartitions { topic } => self.add_to_topic(topic),
            AdminCommand::DescribeConfigs { resource } | AdminCommand::AlterConfigs { resource, .. } => {
                self.add_to_resource(resource);
            }
            AdminCommand::ElectLeaders { partition, .. }
            | AdminCommand::DeleteRecords { partition, .. }
            | AdminCommand::Reassign { partition, .. }
            | AdminCommand::DescribePartition { partition }
            | AdminCommand::ListOffset { partition, .. }
            | AdminCommand::FetchReplica { partition, .. }
            | AdminCommand::DescribeProducers { partition } => self.add_to_topic(&mut partition.topic),
            AdminCommand::ListReassignments { partitions } => {
                self.add_to_partitions(partitions.as_deref_mut().unwrap_or_default());
            }
            AdminCommand::DescribeGroup { group: id }
            | AdminCommand::DeleteGroup { group: id }
            | AdminCommand::DescribeTransaction { transactional_id: id } => self.add_to_id(id),
            AdminCommand::ListGroupOffsets { group, partitions, .. } => {
                self.add_to_id(group);
                self.add_to_partitions(partitions.as_deref_mut().unwrap_or_default());
            }
            AdminCommand::AlterGroupOffsets { group, offsets } => {
                self.add_to_id(group);
                self.add_to_keys(offsets);
            }
            AdminCommand::ListTopics
            | AdminCommand::DescribeCluster
            | AdminCommand::DescribeQuorum
            | AdminCommand::ListGroups => {}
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
