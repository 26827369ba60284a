//! Evaluates the functions that a lesson's narration can call, such as `leader(t-0)`, from the simulator's state.
//!
//! The expression language reads a run through its [`Context`] trait, which this file implements for [`Observer`].
//! `observe` dispatches each function to a method below. `None` always means that the function has no value at this
//! point of the run. `docs/reference/narration.md` describes each function.
//!
//! This file uses these terms:
//!
//! - An *id* is the number of a send. A record has *landed* if it is in a log.
//! - A partition's *reference log* is the replica that decides which records count. It is usually the leader's.
//! - A *summarized* history is that of a long live run. It keeps only the recent sends, and counts the older ones.
//! - In the sequence view, each process has a *lane*, and a *mark* is an event on a lane. A [`RecordStatus`] is something
//!   else: the state of a record, such as lost or duplicate.

use bytes::Bytes;

use crate::basics::ordered::BTreeSet;
use crate::presentation::history::accumulated::{ClientRef, SendState, TrackedSend};
use crate::presentation::history::diagram::FrameKind;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::consumption::Consumed;
use crate::presentation::history::observer::logs::{CommittedPartition, LogTotals, Presence, ReplicaLog};
use crate::presentation::history::state;
use crate::presentation::history::status::RecordStatus;
use crate::protocol::node::{FetchedBatch, TopicPartition};
use crate::protocol::record::Batch;
use crate::protocol::record::payload::display_text;
use crate::simulator::experiment::Role;
use crate::simulator::script::Party;
use crate::simulator::script::expression::{
    Argument, ClientObservation, Context, GroupObservation, Ids, LogObservation, Observation, SendObservation,
    ShareObservation, Texts, TotalObservation, TransactionObservation, Value,
};
use crate::simulator::script::{ClusterField, Measures};

impl Context for Observer<'_> {
    fn measures(&self) -> &Measures {
        self.snapshot.lab.programs().measures()
    }

    fn ids(&self, ids: Ids) -> Option<Vec<i64>> {
        Some(match ids {
            // These lists need every send, and a summarized history (a long live run) has only counted the older ones.
            Ids::Log | Ids::Landed | Ids::FailedButLanded if self.history.is_summarized => return None,
            Ids::Log => self.ids_in_logs().collect(),
            Ids::Landed => self.distinct_ids_in_logs(),
            Ids::LandedTwice => padded(self.duplicate_ids(), self.log_totals().duplicates),
            Ids::Lost => padded(self.ids_of_sends(&|send| self.logs().is_lost(send.id)), self.log_totals().lost),
            Ids::FailedButLanded => {
                self.ids_of_sends(&|send| send.state == SendState::Failed && self.logs().is_in_log(send.id))
            }
            // The programs record the other lists themselves.
            _ => return Context::ids(self.measures(), ids),
        })
    }

    fn texts(&self, texts: Texts) -> Option<Vec<String>> {
        let records = || {
            let logs = self.whole_logs()?.partitions.values();
            Some(logs.flat_map(|log| log.reference_replica().records()))
        };
        match texts {
            Texts::Printed => Context::texts(self.measures(), texts),
            Texts::LandedKeys => Some(records()?.map(|record| text(&record.key)).collect()),
            Texts::LandedValues => Some(records()?.map(|record| text(&record.value)).collect()),
        }
    }

    fn batches(&self) -> Option<&[FetchedBatch]> {
        self.leader_batches()
    }

    fn observe(&self, observation: Observation, arguments: &[Argument]) -> Option<Value> {
        use Argument::{ApiKey, MarkKind, Name, Partition};
        // The partition and the party (a node or a client) that the call names, wherever they are among its arguments.
        let partition = arguments.iter().find_map(|argument| match argument {
            Partition(partition) => Some(partition),
            _ => None,
        });
        let party = arguments.iter().find_map(|argument| match argument {
            Argument::Party(party) => Some(party),
            _ => None,
        });

        match (observation, arguments) {
            (Observation::Now, _) => number(self.snapshot.lab.elapsed().as_ms()),
            (Observation::Status, _) => self.status_value(party?),
            // A field without an argument is one of the metadata quorum, and any other is one of a partition.
            (Observation::Cluster(field), []) => self.quorum_field(field),
            (Observation::Cluster(field), _) => self.partition_field(field, partition?),
            // A second argument selects the replica on that node, instead of the reference log.
            (Observation::Log(wanted), [_, Argument::Value(node)]) => {
                let log = self.logs().partitions.get(partition?)?;
                let node = node.node_id(self)?;
                log_value(wanted, log.replicas.iter().find(|replica| replica.node == node)?)
            }
            (Observation::Log(wanted), _) => {
                log_value(wanted, self.logs().partitions.get(partition?)?.reference_replica())
            }
            (Observation::Files(wanted), _) => {
                crate::presentation::view::files::narration::observe(self, wanted, arguments)
            }
            (Observation::Group(wanted), [Name(id), ..]) => self.group_value(wanted, id, partition),
            (Observation::Share(wanted), [Name(id), .., last_argument]) => {
                self.share_value(wanted, id, partition?, last_argument)
            }
            (Observation::Transaction(wanted), [Name(id)]) => self.transaction_value(wanted, id),
            (Observation::Client(ClientObservation::Restarts), [Argument::Party(Party::Node(node))]) => {
                // Each start of a node's process is one run, and the first is no restart.
                let lab = self.snapshot.lab;
                let runs = lab.world().runs(*lab.servers().get(node)?);
                number(runs.len().saturating_sub(1))
            }
            (Observation::Setting, [_, Name(key)]) => self.setting_value(party?, key),
            (Observation::Total(wanted), [Name(group)]) => self.total(wanted, Some(group)),
            (Observation::Total(wanted), _) => self.total(wanted, None),
            (Observation::Client(wanted), _) => self.client_value(wanted, self.client_index(party?)?, partition),
            (Observation::Sends(wanted), []) => self.sends_value(wanted, &[]),
            (Observation::Sends(wanted), [Argument::Value(ids)]) => match ids.evaluate(self)? {
                Value::List(ids) => self.sends_value(wanted, &ids),
                _ => None,
            },
            (Observation::RowValues, [Name(table)]) => {
                let rows = self.measures().tables.get(table)?;
                Some(Value::Texts(rows.iter().map(|(_, value)| value.clone()).collect()))
            }
            (Observation::Events, [MarkKind(kind), ..]) => self.count_marks(*kind, party),
            (Observation::Requests, [ApiKey(api), ..]) => self.count_frames(FrameKind::Request, *api, party),
            (Observation::Responses, [ApiKey(api), ..]) => self.count_frames(FrameKind::Response, *api, party),
            _ => None,
        }
    }
}

impl Observer<'_> {
    /// The id of each record's send, in the order of the logs.
    fn ids_in_logs(&self) -> impl Iterator<Item = i64> {
        self.logs().entries().filter_map(|entry| Some(entry.send? as i64))
    }

    /// The ids in the order of the logs, without the later copies of a record.
    fn distinct_ids_in_logs(&self) -> Vec<i64> {
        let mut listed = BTreeSet::new();
        self.ids_in_logs().filter(|id| listed.insert(*id)).collect()
    }

    /// The id of each duplicate in the logs. A record that the application sent again counts as its first send.
    fn duplicate_ids(&self) -> Vec<i64> {
        let duplicates = self
            .logs()
            .entries()
            .filter(|entry| entry.mark == Some(RecordStatus::Duplicate));
        let sends = duplicates.filter_map(|entry| self.history.sends.get(entry.send?));
        sends.map(|send| send.original_id as i64).collect()
    }

    fn ids_of_sends(&self, is_wanted: &dyn Fn(&TrackedSend) -> bool) -> Vec<i64> {
        let sends = self.history.sends.retained().iter();
        sends
            .filter(|send| is_wanted(send))
            .map(|send| send.id as i64)
            .collect()
    }

    fn log_totals(&self) -> LogTotals {
        self.logs().totals(self.snapshot.lab)
    }

    fn client_index(&self, party: &Party) -> Option<usize> {
        let clients = &self.snapshot.lab.experiment().clients;
        clients
            .iter()
            .position(|client| matches!(party, Party::Client(name) if *name == client.name))
    }

    /// The value of a key in a client's configuration, which is empty if the key is not set.
    fn setting_value(&self, party: &Party, key: &str) -> Option<Value> {
        let mut config = self.config(self.client_index(party)?);
        Some(Value::Text(config.remove(key).unwrap_or_default()))
    }

    fn status_value(&self, party: &Party) -> Option<Value> {
        let status = match party {
            Party::Node(node) => self.node_status(*node)?,
            Party::Client(_) => self.client_status(self.client_index(party)?),
        };
        Some(Value::Text(status.name().to_string()))
    }

    /// One of the run's totals. With a `group`, the counts of consumption cover only that group's consumers.
    fn total(&self, wanted: TotalObservation, group: Option<&String>) -> Option<Value> {
        let is_counted = |client: &usize| group.is_none() || self.config(*client).get("group.id") == group;
        let clients: Vec<usize> = (0..self.history.clients.len()).filter(is_counted).collect();
        let totals = self.totals(&clients);
        number(match wanted {
            TotalObservation::Sent => totals.sent,
            TotalObservation::Acknowledged => totals.acknowledged,
            TotalObservation::Failed => totals.failed,
            TotalObservation::LostWithAcksAll => totals.lost_with_acks_all,
            TotalObservation::Processed => totals.processed,
            TotalObservation::Repeated => totals.repeated,
            TotalObservation::Missed => totals.missed,
        })
    }

    fn quorum_field(&self, field: ClusterField) -> Option<Value> {
        let nodes = &self.snapshot.lab.experiment().cluster.nodes;
        let voters = nodes.iter().filter(|node| node.roles.contains(&Role::Controller));
        let observers = nodes.iter().filter(|node| !node.roles.contains(&Role::Controller));
        match field {
            ClusterField::Controller => number(self.active_controller().unwrap_or(-1)),
            ClusterField::ControllerEpoch => number(self.history.quorum_epoch),
            ClusterField::Voters => list(voters.map(|node| node.id)),
            ClusterField::Observers => list(observers.map(|node| node.id).filter(|node| self.is_up(*node))),
            _ => None,
        }
    }

    fn partition_field(&self, field: ClusterField, partition: &TopicPartition) -> Option<Value> {
        let metadata = || CommittedPartition::read(self.snapshot.lab, self.history, partition);
        let log = || self.logs().partitions.get(partition);
        match field {
            ClusterField::Leader => number(metadata()?.leadership.leader.unwrap_or(-1)),
            ClusterField::LeaderEpoch => number(metadata()?.leadership.leader_epoch),
            ClusterField::Replicas => list(metadata()?.replicas),
            ClusterField::Isr => list(metadata()?.leadership.isr),
            ClusterField::Elr => list(metadata()?.leadership.elr),
            ClusterField::LastKnownElr => list(metadata()?.last_known_elr),
            ClusterField::Earliest => number(log()?.reference_replica().start),
            ClusterField::Latest => number(log()?.reference_replica().high_watermark),
            ClusterField::LogStart => list(log()?.replicas.iter().map(|replica| replica.start)),
            ClusterField::LogEnd => list(log()?.replicas.iter().map(|replica| replica.end)),
            ClusterField::HighWatermark => list(log()?.replicas.iter().map(|replica| replica.high_watermark)),
            ClusterField::Epochs => Some(Value::Texts(log()?.replicas.iter().map(epochs).collect())),
            _ => None,
        }
    }

    fn group_value(&self, wanted: GroupObservation, id: &str, partition: Option<&TopicPartition>) -> Option<Value> {
        let group = self.group(id)?;
        let mut offsets = group
            .offsets
            .iter()
            .filter(|offset| partition.is_none_or(|wanted| offset.partition == *wanted));
        match wanted {
            GroupObservation::Committed => number(offsets.next()?.committed?),
            GroupObservation::Pending => number(offsets.next()?.pending?),
            GroupObservation::Lag if partition.is_some() => number(offsets.next()?.lag?),
            GroupObservation::Lag => number(group.lag()?),
            GroupObservation::PeakLag => number(self.snapshot.peak_lag(id)?),
            GroupObservation::State => Some(Value::Text(group.state.to_string())),
            GroupObservation::Generation => number(group.generation),
            GroupObservation::Members => {
                Some(Value::Texts(group.members.iter().map(|member| member.client_id.clone()).collect()))
            }
            GroupObservation::Coordinator => number(group.coordinator.node),
        }
    }

    /// A value of a share group in one partition. The lists are empty until the group has fetched from that partition.
    /// `last_argument` matters only to `delivery_count`, where it is the record's offset.
    fn share_value(
        &self,
        wanted: ShareObservation,
        id: &str,
        partition: &TopicPartition,
        last_argument: &Argument,
    ) -> Option<Value> {
        let share = self.history.shares.partition(id, partition);
        let log = self.logs().partitions.get(partition)?;
        let mut states = share
            .map(|share| share.states(log.reference_replica().high_watermark))
            .unwrap_or_default()
            .into_iter();
        match (wanted, last_argument) {
            (ShareObservation::StartOffset, _) => number(share?.start_offset),
            (ShareObservation::Offsets(state), _) => {
                let ranges = states.filter(|(_, delivery)| delivery.state == state);
                list(ranges.flat_map(|(offsets, _)| offsets))
            }
            (ShareObservation::DeliveryCount, Argument::Value(offset)) => {
                let Value::Int(offset) = offset.evaluate(self)? else { return None };
                let found = states.find(|(offsets, _)| offsets.contains(&offset));
                number(found.map_or(0, |(_, delivery)| delivery.delivery_count))
            }
            _ => None,
        }
    }

    fn transaction_value(&self, wanted: TransactionObservation, id: &str) -> Option<Value> {
        let transaction = state::transactions(self.snapshot.lab)
            .into_iter()
            .find(|found| found.id == id)?;
        match wanted {
            TransactionObservation::State => Some(Value::Text(transaction.state.to_string())),
            TransactionObservation::ProducerId => number(transaction.producer_id),
            TransactionObservation::ProducerEpoch => number(transaction.producer_epoch),
        }
    }

    fn client_value(
        &self,
        wanted: ClientObservation,
        client: usize,
        partition: Option<&TopicPartition>,
    ) -> Option<Value> {
        let history = self.history.clients.get(client)?;

        // `recent` has every send, except those that a summarized history has only counted.
        let values_in_state = |state: SendState| {
            let recent = self.history.sends.retained().iter();
            let matching =
                recent.filter(|send| send.sender == Some(ClientRef::Declared(client)) && send.state == state);
            matching.map(|send| text(&send.value)).collect()
        };

        Some(Value::Texts(match wanted {
            ClientObservation::Buffered => values_in_state(SendState::Buffered),
            ClientObservation::InFlight => values_in_state(SendState::InFlight),
            ClientObservation::Received => history
                .records
                .received
                .iter()
                .map(|record| text(&record.value))
                .collect(),
            ClientObservation::Processed | ClientObservation::Skipped | ClientObservation::Repeated => self
                .consumed(client)?
                .into_iter()
                .filter_map(|record| consumed_value(wanted, record))
                .collect(),
            ClientObservation::Assigned => {
                let assignment = self.assignment(client);
                assignment
                    .iter()
                    .map(|name| format!("{}-{}", name.topic, name.partition))
                    .collect()
            }
            ClientObservation::Position => return number(*history.positions.get(partition?)?),
            ClientObservation::Restarts => return number(history.restarts),
            ClientObservation::Error => return Some(Value::Text(history.error.unwrap_or_default().to_string())),
        }))
    }

    /// A property of each of the sends with these ids. `reordered()`, `aborted()` and `open()` take no ids, and list
    /// the ids of the records with that [`RecordStatus`].
    fn sends_value(&self, wanted: SendObservation, ids: &[i64]) -> Option<Value> {
        // This drops each −1 that `padded` has added for a send that is only counted.
        let known_ids = || ids.iter().filter_map(|id| usize::try_from(*id).ok());
        let sends = known_ids().filter_map(|id| self.history.sends.get(id));

        let ids_with_mark = |mark| {
            let entries = self.logs().entries().filter(|entry| entry.mark == Some(mark));
            list(entries.filter_map(|entry| Some(entry.send? as i64)))
        };
        match wanted {
            SendObservation::Values => Some(Value::Texts(known_ids().filter_map(|id| self.sent_value(id)).collect())),
            SendObservation::Keys => Some(Value::Texts(sends.map(|send| text(&send.key)).collect())),
            SendObservation::Partitions => list(sends.filter_map(|send| Some(send.partition.as_ref()?.partition))),
            SendObservation::Offsets => list(known_ids().filter_map(|id| match self.logs().presence(id)? {
                Presence::InLog(offset) => Some(offset),
                _ => None,
            })),
            SendObservation::Reordered => ids_with_mark(RecordStatus::Reordered),
            SendObservation::Aborted => ids_with_mark(RecordStatus::Aborted),
            SendObservation::Open => ids_with_mark(RecordStatus::Open),
        }
    }

    /// The value of the record that was sent with this id.
    fn sent_value(&self, id: usize) -> Option<String> {
        if let Some(send) = self.history.sends.get(id) {
            return Some(text(&send.value));
        }

        // A program lists a send a few events before its producer receives the call. Until then, the value comes from
        // the program's own list.
        let listed = self.measures().sends.get(id)?;
        Some(display_text(listed.value.as_bytes()))
    }

    /// The lane of a node or a client, if it has one.
    pub(crate) fn lane_of_party(&self, party: &Party) -> Option<usize> {
        let lab = self.snapshot.lab;
        let process = match party {
            Party::Node(node) => lab.servers().get(node)?,
            Party::Client(_) => lab.clients().get(self.client_index(party)?)?,
        };
        self.snapshot
            .diagram
            .lanes
            .iter()
            .position(|lane| lane.process == *process)
    }

    /// Whether the event with this ordinal lies between t = 0 and the observer's position.
    fn has_happened_since_start(&self, event: u64) -> bool {
        (self.history.warm_up_events..self.snapshot.event_count).contains(&event)
    }

    /// Counts the marks of one kind since t = 0, on a party's lane or on all lanes.
    fn count_marks(&self, kind: crate::simulator::script::MarkKind, party: Option<&Party>) -> Option<Value> {
        let lane = match party {
            Some(party) => Some(self.lane_of_party(party)?),
            None => None,
        };

        let marks = self.snapshot.diagram.marks.iter().filter(|mark| {
            mark.what.kind() == kind
                && self.has_happened_since_start(mark.event)
                && lane.is_none_or(|lane| mark.lane == lane)
        });
        number(marks.count())
    }

    /// Counts the requests or the responses of an API since t = 0. A request counts when it is sent, and a response
    /// when it arrives.
    fn count_frames(&self, kind: FrameKind, api_key: i16, party: Option<&Party>) -> Option<Value> {
        let lane = match party {
            Some(party) => Some(self.lane_of_party(party)?),
            None => None,
        };

        let frames = self.snapshot.diagram.frames.iter().filter(|frame| {
            let event = if kind == FrameKind::Request { Some(frame.sent_in) } else { frame.delivered_in() };
            frame.api_key == api_key
                && frame.kind == kind
                && event.is_some_and(|event| self.has_happened_since_start(event))
                && lane.is_none_or(|lane| frame.from == lane || frame.to == lane)
        });
        number(frames.count())
    }
}

/// Pads a list of ids at the front with −1 until it has `total` items. Each −1 stands for an older send that a
/// summarized history has only counted.
fn padded(ids: Vec<i64>, total: usize) -> Vec<i64> {
    let older = total.saturating_sub(ids.len());
    std::iter::repeat_n(-1, older).chain(ids).collect()
}

/// The value of a consumed record, if it is of the kind that is wanted.
fn consumed_value(wanted: ClientObservation, record: Consumed<'_>) -> Option<String> {
    let value = match (wanted, record) {
        (ClientObservation::Processed, Consumed::Processed(processed)) => &processed.record.value,
        (ClientObservation::Repeated, Consumed::Processed(processed)) if processed.is_repeated => {
            &processed.record.value
        }
        (ClientObservation::Skipped, Consumed::Skipped(record)) => &record.value,
        _ => return None,
    };
    Some(text(value))
}

fn log_value(wanted: LogObservation, log: &ReplicaLog) -> Option<Value> {
    match wanted {
        LogObservation::Start => number(log.start),
        LogObservation::End => number(log.end),
        LogObservation::HighWatermark => number(log.high_watermark),
        // The other values need the whole log, of which a summarized run has read only the end.
        _ if log.read_from > log.start => None,
        LogObservation::LastStableOffset => number(log.last_stable_offset()),
        LogObservation::Bytes => number(log.batches.iter().map(Batch::size_in_bytes).sum::<u64>()),
        LogObservation::BatchCount => number(log.batches.len()),
        LogObservation::Values => Some(Value::Texts(log.records().map(|record| text(&record.value)).collect())),
        LogObservation::Keys => Some(Value::Texts(log.records().map(|record| text(&record.key)).collect())),
    }
}

/// Each leader epoch with its first offset: `0@0 1@5`.
fn epochs(log: &ReplicaLog) -> String {
    let runs = log
        .batches
        .chunk_by(|a, b| a.partition_leader_epoch() == b.partition_leader_epoch());
    let firsts = runs.filter_map(|run| run.first());
    firsts
        .map(|batch| format!("{}@{}", batch.partition_leader_epoch(), batch.base_offset()))
        .collect::<Vec<_>>()
        .join(" ")
}

fn number(number: impl TryInto<i64>) -> Option<Value> {
    number.try_into().ok().map(Value::Int)
}

fn list(numbers: impl IntoIterator<Item: Into<i64>>) -> Option<Value> {
    Some(Value::List(numbers.into_iter().map(Into::into).collect()))
}

fn text(bytes: &Option<Bytes>) -> String {
    display_text(bytes.as_deref().unwrap_or(b"null"))
}
