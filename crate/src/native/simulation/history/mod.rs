//! Checks the guarantees of consumers, groups and transactions against the history of client calls.
//!
//! [`History`] gets each event together with the cluster after it, and returns [`Violation`]s. It pairs the clients'
//! replies with their commands and passes them to the checkers, which are plain models that know nothing of the
//! simulator.
//!
//! Two kinds of checks run: some at each event ([`History::observe`]), and some once at the end ([`History::finish`]).
//! The *auditor* is a read_committed consumer that reads all transactional topics at the end, and the *pipeline* copies
//! one topic to another exactly once. `logs` is the simulator's own checker of the replicas' logs. It knows each
//! partition's leader, and `covers` the partitions of topics that were never deleted.

mod cleanup;
mod commits;
mod exactly_once;
mod markers;
mod ownership;
mod polls;
mod share;
#[cfg(test)]
mod tests;
mod transactions;

use super::scenario::{AUDITOR, EXPIRING_TOPIC, OUTPUT_TOPIC};
use crate::basics::ordered::{BTreeMap, BTreeSet};
use crate::kafka::coordinator::partition_for;
use crate::kafka::server::Server;
use crate::lab::simulation::Lab;
use crate::protocol::config::broker_key;
use crate::protocol::disk::MemoryDisk;
use crate::protocol::node::{
    CallId, Command, Duration, EffectKind, GroupState, Input, Instant, Invariant, Note, Reply, TopicPartition,
};
use crate::simulator::sim::{EPOCH_MS, Event, EventKind, Invariants, ProcessId, Replayable};

/// A guarantee to clients that does not hold.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Violation {
    pub invariant: Invariant,
    pub partition: TopicPartition,
    pub description: String,
}

type Check = Result<(), Violation>;

fn violation(invariant: Invariant, partition: &TopicPartition, description: String) -> Check {
    Err(Violation { invariant, partition: partition.clone(), description })
}

/// A client, from its start to its crash.
#[derive(Debug, Default)]
struct Client {
    name: String,
    group: Option<String>,
    is_read_committed: bool,
    acknowledges_explicitly: bool,
}

/// A client's call. A checker sees it once at its start, when `reply` is `None`, and again with each of its replies.
#[derive(Clone, Copy)]
struct Call<'a> {
    client: &'a Client,
    /// The ordinal of the event in which the call started, which identifies it.
    started: u64,
    command: &'a Command,
    reply: Option<&'a Reply>,
}

/// Selects the partitions to which the guarantees apply: those of topics that were never deleted.
type Scope<'a> = &'a dyn Fn(&TopicPartition) -> bool;

type AbortedOffsets<'a> = BTreeMap<&'a TopicPartition, BTreeSet<i64>>;

#[derive(Default)]
struct Checkers {
    commits: commits::Commits,
    /// Checks retention, if the scenario has an expiring topic.
    expiry: Option<cleanup::Expiry>,
    /// Checks the compacted topic.
    table: cleanup::Table,
    /// Checks the pipeline, if the scenario has one.
    exactly_once: Option<exactly_once::ExactlyOnce>,
    ownership: ownership::Ownership,
    polls: polls::Polls,
    share: share::ShareGroups,
    transactions: transactions::Transactions,
}

impl Checkers {
    fn on_start(&mut self, client: &Client) {
        self.ownership.on_start(client);
        self.polls.on_start(client);
        if let Some(id) = &client.group {
            self.share.group(id).on_start(client);
        }
    }

    fn on_call(&mut self, call: Call<'_>, scope: Scope<'_>) -> impl Iterator<Item = Violation> + use<> {
        self.table.on_call(call);
        if let Some(expiry) = &mut self.expiry {
            expiry.on_call(call);
        }

        let results = [
            self.polls.on_call(call, scope),
            self.ownership.on_call(call, scope),
            self.commits.on_call(call, scope),
            self.share.on_call(call, scope),
            self.transactions.on_call(call, scope),
            self.exactly_once
                .as_mut()
                .map_or(Ok(()), |pipeline| pipeline.on_call(call)),
        ];
        results.into_iter().filter_map(Result::err)
    }

    /// The checks at the end of a run. `aborted` has the offsets that each partition's leader has marked as aborted.
    fn audit(&self, aborted: &AbortedOffsets<'_>, scope: Scope<'_>) -> impl Iterator<Item = Violation> + use<> {
        let pipeline = self.exactly_once.as_ref().and_then(|pipeline| pipeline.audit().err());
        self.transactions
            .audit(aborted, scope)
            .err()
            .into_iter()
            .chain(pipeline)
    }
}

#[derive(Default)]
pub(super) struct History {
    checkers: Checkers,
    clients: BTreeMap<ProcessId, Client>,
    /// Each call's command, with the ordinal of the event in which it started.
    calls: BTreeMap<(ProcessId, CallId), (u64, Command)>,
}

impl History {
    pub(crate) fn new(lab: &Lab) -> History {
        let experiment = lab.experiment();
        let has_auditor = experiment.clients.iter().any(|client| client.name == AUDITOR);
        let has_pipeline = has_auditor && experiment.topics.iter().any(|topic| topic.name == OUTPUT_TOPIC);

        let expiring = experiment.topics.iter().find(|topic| topic.name == EXPIRING_TOPIC);
        let expiry = expiring
            .and_then(|topic| topic.config.get("retention.ms")?.parse().ok())
            .map(cleanup::Expiry::new);

        let checkers = Checkers { expiry, exactly_once: has_pipeline.then(Default::default), ..Checkers::default() };
        History { checkers, ..History::default() }
    }

    /// Takes the next event, which `logs` has already observed.
    pub(crate) fn observe(&mut self, event: &Event, lab: &Lab, logs: &Invariants) -> Vec<Violation> {
        match &event.what {
            EventKind::Booted { process } => self.start_client(*process, lab),
            EventKind::Handled { process, input, .. } if self.clients.contains_key(process) => {
                return self.observe_client(*process, input, event, &|partition| logs.covers(partition));
            }
            EventKind::Handled { process, .. } => {
                let results = event
                    .notes()
                    .map(|note| self.observe_server(*process, event, note, lab, logs));
                return results.filter_map(Result::err).collect();
            }
            _ => {}
        }
        Vec::new()
    }

    /// The checks after every program has ended.
    pub(crate) fn finish(&self, lab: &Lab, logs: &Invariants) -> Vec<Violation> {
        let mut found = Vec::new();
        for process in lab.servers().values() {
            found.extend(self.check_groups(*process, lab, logs).err());
            if let Some(server) = server(*process, lab).filter(|server| server.config().process_roles.broker) {
                let config = server.config();
                let replica = self
                    .checkers
                    .table
                    .check_replica(config.node_id, server.disk(), &config.log_dirs);
                found.extend(replica.err());
                let delivery_limit = config.get(broker_key!("group.share.delivery.count.limit" as i32));
                found.extend(self.checkers.share.audit(delivery_limit).err());
            }
        }

        found.extend(self.checkers.table.check_reader().err());

        let aborted = self
            .checkers
            .transactions
            .partitions()
            .into_iter()
            .filter_map(|partition| {
                let leader = server(logs.latest_leader(partition)?, lab)?;
                Some((partition, markers::aborted_offsets(leader, partition)?))
            });
        found.extend(
            self.checkers
                .audit(&aborted.collect(), &|partition| logs.covers(partition)),
        );
        found
    }

    fn start_client(&mut self, process: ProcessId, lab: &Lab) {
        let mut clients = lab.clients().iter().zip(&lab.experiment().clients);
        let Some((_, client)) = clients.find(|(id, _)| **id == process) else { return };

        let config = lab.config_of(client);
        let client = Client {
            name: client.name.clone(),
            group: config.get("group.id").cloned(),
            is_read_committed: config
                .get("isolation.level")
                .is_some_and(|level| level == "read_committed"),
            acknowledges_explicitly: config
                .get("share.acknowledgement.mode")
                .is_some_and(|mode| mode == "explicit"),
        };
        self.checkers.on_start(&client);
        self.clients.insert(process, client);
    }

    fn observe_client(&mut self, process: ProcessId, input: &Input, event: &Event, scope: Scope<'_>) -> Vec<Violation> {
        let mut found = Vec::new();
        let Some(client) = self.clients.get(&process) else { return found };

        if let Input::Command(id, command) = input {
            let started = event.id.ordinal;
            self.calls.insert((process, *id), (started, command.clone()));
            let call = Call { client, started, command, reply: None };
            found.extend(self.checkers.on_call(call, scope));
        }

        for effect in event.effects() {
            if let EffectKind::Reply(id, reply) = &effect.kind
                && let Some((started, command)) = self.calls.get(&(process, *id))
            {
                let call = Call { client, started: *started, command, reply: Some(reply) };
                found.extend(self.checkers.on_call(call, scope));
            }
        }

        found
    }

    fn observe_server(
        &mut self,
        process: ProcessId,
        event: &Event,
        note: &Note,
        lab: &Lab,
        logs: &Invariants,
    ) -> Check {
        match note {
            Note::OffsetCommitted { group, partition, offset, .. } => {
                self.checkers
                    .commits
                    .on_append(event.id.ordinal, group, partition, *offset);
            }
            Note::OffsetDeleted { group, partition } if offsets_may_expire(process, lab) => {
                self.checkers.commits.on_expiry(group, partition);
            }
            // A coordinator also reports the state of each group that it loads.
            Note::GroupStateChanged { group, state, .. } => {
                if matches!(state, GroupState::Empty | GroupState::Dead) {
                    self.checkers.ownership.on_empty(group);
                }
                return self.check_groups(process, lab, logs);
            }
            Note::LogStart { partition, offset } if partition.topic == EXPIRING_TOPIC => {
                let now_ms = EPOCH_MS + event.at.since(Instant::ZERO).as_ms() as i64;
                if let Some(expiry) = &mut self.checkers.expiry {
                    expiry.on_log_start(*offset, now_ms)?;
                }
            }
            Note::SharePartitionLoaded { group, partition, leader_epoch, .. } => {
                let group = self.checkers.share.group(group);
                group.on_load(process, partition, *leader_epoch);
            }
            Note::ShareTransition(change) if logs.covers(&change.partition) => {
                let group = self.checkers.share.group(&change.group);
                return group.on_transition(process, event.at, change);
            }
            Note::MemberAssigned { .. } => return self.check_groups(process, lab, logs),
            _ => {}
        }
        Ok(())
    }

    /// Checks the assignments and the stored offsets of the groups that a server coordinates.
    fn check_groups(&self, process: ProcessId, lab: &Lab, logs: &Invariants) -> Check {
        let Some(server) = server(process, lab) else { return Ok(()) };
        let partitions = server
            .config()
            .get(broker_key!("offsets.topic.num.partitions" as i32));

        for group in server
            .groups()
            .into_iter()
            .filter(|group| group.group_type != "share")
        {
            let members = group
                .members
                .iter()
                .map(|member| (member.member_id.as_str(), member.assignment.as_slice()));
            ownership::check_assignment(members)?;

            let partition = partition_for(&group.group_id, partitions);
            // A deposed coordinator does not have the commits that its successor acknowledged.
            if logs.latest_leader(&TopicPartition { topic: "__consumer_offsets".into(), partition }) == Some(process) {
                // A transaction is acknowledged before its markers are written, so its offsets may still be pending.
                let stored = [group.offsets, group.pending_offsets].concat();
                self.checkers
                    .commits
                    .check_stored(&group.group_id, &stored, &|partition| logs.covers(partition))?;
            }
        }
        Ok(())
    }
}

fn server(process: ProcessId, lab: &Lab) -> Option<&Server<MemoryDisk>> {
    lab.world().machine(process)?.as_server()
}

/// Whether the run has lasted long enough for `offsets.retention.minutes` to expire an offset. Before that, a deleted
/// offset is still expected to be stored.
fn offsets_may_expire(process: ProcessId, lab: &Lab) -> bool {
    server(process, lab).is_some_and(|server| {
        let minutes = server.config().get(broker_key!("offsets.retention.minutes" as i32));
        lab.now() >= Instant::ZERO + Duration::from_ms(60_000 * u64::from(minutes.unsigned_abs()))
    })
}
