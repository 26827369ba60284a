//! Evaluates narration expressions from the simulator. `docs/reference/narration.md` describes each function.

use bytes::Bytes;

use crate::experiment::{Party, Role};
use crate::history::accumulated::{Send, SendState, Sender};
use crate::history::observer::Observer;
use crate::history::observer::consumption::Consumed;
use crate::history::observer::logs::{LogTotals, Metadata, Presence, ReplicaLog};
use crate::history::state;
use crate::history::status::RecordMark;
use crate::history::story::FrameKind;
use crate::node::{FetchedBatch, TopicPartition};
use crate::ordered::BTreeSet;
use crate::record::Batch;
use crate::record::payload::display_text;
use crate::script::expression::{
    Argument, ClientObservation, Context, GroupObservation, Ids, LogObservation, Observation, SendObservation,
    ShareObservation, Texts, TotalObservation, TransactionObservation, Value,
};
use crate::script::{Field, Measures};

impl Context for Observer<'_> {
    fn measures(&self) -> &Measures {
        self.snapshot.lab.programs().measures()
    }

    fn ids(&self, ids: Ids) -> Option<Vec<i64>> {
        let sends = &self.history.sends;
        let copies = || self.logs().entries().filter_map(|entry| Some(entry.send? as i64));
        // A record that the application sent again counts as its first send.
        let duplicates = || {
            let entries = self
                .logs()
                .entries()
                .filter(|entry| entry.mark == Some(RecordMark::Duplicate));
            entries.filter_map(|entry| Some(sends.get(entry.send?)?.original as i64))
        };
        let sends_where = |wanted: &dyn Fn(&Send) -> bool| {
            sends
                .recent()
                .iter()
                .filter(|send| wanted(send))
                .map(|send| send.id as i64)
                .collect()
        };
        // A send that is only counted has the id −1.
        let padded = |ids: Vec<i64>, count: fn(LogTotals) -> usize| {
            let older = count(self.logs().totals(self.snapshot.lab)).saturating_sub(ids.len());
            std::iter::repeat_n(-1, older).chain(ids).collect()
        };
        Some(match ids {
            Ids::Log | Ids::Landed | Ids::FailedButLanded if self.history.is_summarized => return None,
            Ids::Log => copies().collect(),
            Ids::Landed => {
                let mut seen = BTreeSet::new();
                copies().filter(|id| seen.insert(*id)).collect()
            }
            Ids::LandedTwice => padded(duplicates().collect(), |totals| totals.duplicates),
            Ids::Lost => padded(sends_where(&|send| self.logs().is_lost(send.id)), |totals| totals.lost),
            Ids::FailedButLanded => {
                sends_where(&|send| send.state == SendState::Failed && self.logs().is_in_log(send.id))
            }
            _ => return Context::ids(self.measures(), ids),
        })
    }

    fn texts(&self, texts: Texts) -> Option<Vec<String>> {
        let records = || {
            Some(
                self.whole_logs()?
                    .partitions
                    .values()
                    .flat_map(|log| log.reference().records()),
            )
        };
        match texts {
            Texts::Printed => Context::texts(self.measures(), texts),
            Texts::LandedKeys => Some(records()?.map(|(_, key, _)| text(&key)).collect()),
            Texts::LandedValues => Some(records()?.map(|(.., value)| text(&value)).collect()),
        }
    }

    fn batches(&self) -> Option<&[FetchedBatch]> {
        self.leader_batches()
    }

    fn observe(&self, observation: Observation, arguments: &[Argument]) -> Option<Value> {
        use Argument::{ApiKey, MarkKind, Name, Partition};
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
            (Observation::Status, _) => {
                let status = match party? {
                    Party::Node(node) => self.node_status(*node)?,
                    client => self.client_status(self.client(client)?),
                };
                Some(Value::Text(status.name().to_string()))
            }
            (Observation::Cluster(field), []) => self.quorum_field(field),
            (Observation::Cluster(field), _) => self.partition_field(field, partition?),
            (Observation::Log(wanted), [_, Argument::Value(node)]) => {
                let log = self.logs().partitions.get(partition?)?;
                let node = node.node_id(self)?;
                log_value(wanted, log.replicas.iter().find(|replica| replica.node == node)?)
            }
            (Observation::Log(wanted), _) => log_value(wanted, self.logs().partitions.get(partition?)?.reference()),
            (Observation::Files(wanted), _) => crate::view::files::narration::observe(self, wanted, arguments),
            (Observation::Group(wanted), [Name(id), ..]) => self.group_value(wanted, id, partition),
            (Observation::Share(wanted), [Name(id), .., last]) => self.share_value(wanted, id, partition?, last),
            (Observation::Transaction(wanted), [Name(id)]) => self.transaction_value(wanted, id),
            (Observation::Client(ClientObservation::Restarts), [Argument::Party(Party::Node(node))]) => {
                let lab = self.snapshot.lab;
                number(lab.world().runs(*lab.servers().get(node)?).len().saturating_sub(1))
            }
            (Observation::Setting, [_, Name(key)]) => {
                Some(Value::Text(self.config(self.client(party?)?).remove(key).unwrap_or_default()))
            }
            (Observation::Total(wanted), [Name(group)]) => self.total(wanted, Some(group)),
            (Observation::Total(wanted), _) => self.total(wanted, None),
            (Observation::Client(wanted), _) => self.client_value(wanted, self.client(party?)?, partition),
            (Observation::Sends(wanted), []) => self.sends_value(wanted, &[]),
            (Observation::Sends(wanted), [Argument::Value(ids)]) => match ids.evaluate(self)? {
                Value::List(ids) => self.sends_value(wanted, &ids),
                _ => None,
            },
            (Observation::RowValues, [Name(table)]) => Some(Value::Texts(
                self.measures()
                    .tables
                    .get(table)?
                    .iter()
                    .map(|(_, value)| value.clone())
                    .collect(),
            )),
            (Observation::Events, [MarkKind(kind), ..]) => self.count_marks(*kind, party),
            (Observation::Requests, [ApiKey(api), ..]) => self.count_frames(FrameKind::Request, *api, party),
            (Observation::Responses, [ApiKey(api), ..]) => self.count_frames(FrameKind::Response, *api, party),
            _ => None,
        }
    }
}

impl Observer<'_> {
    fn client(&self, party: &Party) -> Option<usize> {
        let clients = &self.snapshot.lab.experiment().clients;
        clients
            .iter()
            .position(|client| matches!(party, Party::Client(name) if *name == client.name))
    }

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

    fn quorum_field(&self, field: Field) -> Option<Value> {
        let nodes = |voters: bool| {
            let nodes = self.snapshot.lab.experiment().cluster.nodes.iter();
            nodes
                .filter(move |node| node.roles.contains(&Role::Controller) == voters)
                .map(|node| node.id)
        };
        match field {
            Field::Controller => number(self.active_controller().unwrap_or(-1)),
            Field::ControllerEpoch => number(self.history.quorum.0),
            Field::Voters => list(nodes(true)),
            Field::Observers => list(nodes(false).filter(|node| self.is_up(*node))),
            _ => None,
        }
    }

    fn partition_field(&self, field: Field, partition: &TopicPartition) -> Option<Value> {
        let metadata = || Metadata::read(self.snapshot.lab, self.history, partition);
        let log = || self.logs().partitions.get(partition);
        match field {
            Field::Leader => number(metadata()?.leadership.leader.unwrap_or(-1)),
            Field::LeaderEpoch => number(metadata()?.leadership.leader_epoch),
            Field::Replicas => list(metadata()?.replicas),
            Field::Isr => list(metadata()?.leadership.isr),
            Field::Elr => list(metadata()?.leadership.elr),
            Field::LastKnownElr => list(metadata()?.last_known_elr),
            Field::Earliest => number(log()?.reference().start),
            Field::Latest => number(log()?.reference().high_watermark),
            Field::LogStart => list(log()?.replicas.iter().map(|replica| replica.start)),
            Field::LogEnd => list(log()?.replicas.iter().map(|replica| replica.end)),
            Field::HighWatermark => list(log()?.replicas.iter().map(|replica| replica.high_watermark)),
            Field::Epochs => Some(Value::Texts(log()?.replicas.iter().map(epochs).collect())),
            _ => None,
        }
    }

    fn group_value(&self, wanted: GroupObservation, id: &str, partition: Option<&TopicPartition>) -> Option<Value> {
        let group = self.group(id)?;
        let mut offsets = group
            .offsets
            .iter()
            .filter(|offset| partition.is_none_or(|of| offset.partition == *of));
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

    /// The lists are empty until the group has fetched from the partition.
    fn share_value(
        &self,
        wanted: ShareObservation,
        id: &str,
        partition: &TopicPartition,
        last: &Argument,
    ) -> Option<Value> {
        let share = self.history.shares.partition(id, partition);
        let log = self.logs().partitions.get(partition)?;
        let mut states = share
            .map(|share| share.states(log.reference().high_watermark))
            .unwrap_or_default()
            .into_iter();
        match (wanted, last) {
            (ShareObservation::StartOffset, _) => number(share?.start_offset),
            (ShareObservation::Offsets(state), _) => list(
                states
                    .filter(|(_, of)| of.state == state)
                    .flat_map(|(offsets, _)| offsets),
            ),
            (ShareObservation::DeliveryCount, Argument::Value(offset)) => {
                let Value::Int(offset) = offset.evaluate(self)? else { return None };
                number(
                    states
                        .find(|(offsets, _)| offsets.contains(&offset))
                        .map_or(0, |(_, of)| of.delivery_count),
                )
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

    fn client_value(&self, wanted: ClientObservation, client: usize, of: Option<&TopicPartition>) -> Option<Value> {
        let history = self.history.clients.get(client)?;
        let sends = |state: SendState| {
            let sends = self
                .history
                .sends
                .recent()
                .iter()
                .filter(|send| send.sender == Some(Sender::Client(client)) && send.state == state);
            sends.map(|send| text(&send.value)).collect()
        };
        let consumed = || {
            let values = self
                .consumed(client)?
                .into_iter()
                .filter_map(|record| match (wanted, record) {
                    (ClientObservation::Processed, Consumed::Processed(of)) => Some(text(&of.record.value)),
                    (ClientObservation::Repeated, Consumed::Processed(of)) if of.is_repeated => {
                        Some(text(&of.record.value))
                    }
                    (ClientObservation::Skipped, Consumed::Skipped(record)) => Some(text(&record.value)),
                    _ => None,
                });
            Some(values.collect())
        };
        Some(Value::Texts(match wanted {
            ClientObservation::Buffered => sends(SendState::Buffered),
            ClientObservation::InFlight => sends(SendState::InFlight),
            ClientObservation::Received => history
                .records
                .received
                .iter()
                .map(|record| text(&record.value))
                .collect(),
            ClientObservation::Processed | ClientObservation::Skipped | ClientObservation::Repeated => consumed()?,
            ClientObservation::Assigned => self
                .assignment(client)
                .iter()
                .map(|of| format!("{}-{}", of.topic, of.partition))
                .collect(),
            ClientObservation::Position => return number(*history.positions.get(of?)?),
            ClientObservation::Restarts => return number(history.restarts),
            ClientObservation::Error => return Some(Value::Text(history.error.unwrap_or_default().to_string())),
        }))
    }

    fn sends_value(&self, wanted: SendObservation, ids: &[i64]) -> Option<Value> {
        let ids = || ids.iter().filter_map(|id| usize::try_from(*id).ok());
        let sends = ids().filter_map(|id| self.history.sends.get(id));
        let marked = |mark| {
            let entries = self.logs().entries().filter(|entry| entry.mark == Some(mark));
            list(entries.filter_map(|entry| Some(entry.send? as i64)))
        };
        match wanted {
            SendObservation::Values => {
                // A send is in `sent` a few events before its producer has it.
                let before_the_call = |id| Some(display_text(self.measures().sends.get::<usize>(id)?.value.as_bytes()));
                let value = |id| self.history.sends.get(id).map(|send| text(&send.value));
                Some(Value::Texts(
                    ids()
                        .filter_map(|id| value(id).or_else(|| before_the_call(id)))
                        .collect(),
                ))
            }
            SendObservation::Keys => Some(Value::Texts(sends.map(|send| text(&send.key)).collect())),
            SendObservation::Partitions => list(sends.filter_map(|send| Some(send.partition.as_ref()?.partition))),
            SendObservation::Offsets => list(ids().filter_map(|id| match self.logs().presence(id)? {
                Presence::InLog(offset) => Some(offset),
                _ => None,
            })),
            SendObservation::Reordered => marked(RecordMark::Reordered),
            SendObservation::Aborted => marked(RecordMark::Aborted),
            SendObservation::Open => marked(RecordMark::Open),
        }
    }

    /// `Some(None)` without a party; `None` if the party has no lane.
    pub(crate) fn lane(&self, party: Option<&Party>) -> Option<Option<usize>> {
        let (lab, Some(party)) = (self.snapshot.lab, party) else { return Some(None) };
        let process = match party {
            Party::Node(node) => lab.servers().get(node)?,
            client => lab.clients().get(self.client(client)?)?,
        };
        self.snapshot
            .story
            .lanes
            .iter()
            .position(|lane| lane.process == *process)
            .map(Some)
    }

    fn count_marks(&self, kind: u8, party: Option<&Party>) -> Option<Value> {
        let lane = self.lane(party)?;
        let marks = self.snapshot.story.mark_rows.iter().filter(|mark| {
            mark.what.kind() as u8 == kind
                && (self.history.first_event..self.snapshot.ordinal).contains(&mark.event)
                && lane.is_none_or(|lane| mark.lane == lane)
        });
        number(marks.count())
    }

    /// A request counts when it is sent, a response when it arrives.
    fn count_frames(&self, kind: FrameKind, api_key: i16, party: Option<&Party>) -> Option<Value> {
        let lane = self.lane(party)?;
        let frames = self.snapshot.story.frames.iter().filter(|frame| {
            let event = if kind == FrameKind::Request { Some(frame.event) } else { frame.delivered_in() };
            frame.api_key == api_key
                && frame.kind == kind
                && event.is_some_and(|event| (self.history.first_event..self.snapshot.ordinal).contains(&event))
                && lane.is_none_or(|lane| frame.from == lane || frame.to == lane)
        });
        number(frames.count())
    }
}

fn log_value(wanted: LogObservation, log: &ReplicaLog) -> Option<Value> {
    match wanted {
        LogObservation::Start => number(log.start),
        LogObservation::End => number(log.end),
        LogObservation::HighWatermark => number(log.high_watermark),
        _ if log.read_from > log.start => None,
        LogObservation::LastStableOffset => number(log.last_stable_offset()),
        LogObservation::Bytes => number(log.batches.iter().map(Batch::size_in_bytes).sum::<u64>()),
        LogObservation::BatchCount => number(log.batches.len()),
        LogObservation::Values => Some(Value::Texts(log.records().map(|(.., value)| text(&value)).collect())),
        LogObservation::Keys => Some(Value::Texts(log.records().map(|(_, key, _)| text(&key)).collect())),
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
