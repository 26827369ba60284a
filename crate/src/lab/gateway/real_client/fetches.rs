//! Observes what a real consumer fetches.
//!
//! A Fetch request does not name its group member. So the first Fetch on a connection is attributed to the member that
//! is assigned its first partition, and later ones on that connection to the same member.
//!
//! A `client` is an index into the clients that share one `client.id`. An [`Exchange`] is a request with its response.
//! A method that returns `Option<()>` does so only to return early with `?`.

use super::{Exchange, FrameObserver, RealClient, batches, for_each_record, kept_prefix};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::{ConnId, ConsumerRecord, Note, Observation, Outbox, TopicPartition};
use crate::protocol::record::Record;
use crate::protocol::wire::messages::fetch::{FetchRequest, FetchResponse, PartitionData};
use crate::protocol::wire::messages::share::fetch::{self as share, ShareFetchResponse};
use crate::simulator::script::ClientKind;

/// How many of the newest records of each partition in a response are kept for the views. The others are only counted.
const NEWEST_RECORDS: i64 = 32;

/// The `isolation_level` of a Fetch that reads only committed records.
const READ_COMMITTED: i8 = 1;

/// The client to which the fetches on a connection are attributed.
#[derive(Clone, Copy)]
struct Fetcher {
    /// The client's index.
    client: usize,
    /// Whether the client is certain, because no member of another group could have opened the connection.
    is_certain: bool,
}

/// What is known about the fetches on one connection.
#[derive(Clone)]
pub(super) struct FetchState {
    fetcher: Fetcher,
    /// The latest fetch offsets. An incremental fetch repeats only those that have changed.
    offsets: BTreeMap<TopicPartition, i64>,
}

impl FrameObserver {
    /// Attributes a Fetch to a client, and returns that client's index.
    pub(super) fn on_fetch(&mut self, conn: ConnId, request: &FetchRequest) -> Option<usize> {
        let client = self.attribute_connection(conn, request)?;
        // A session epoch of 0 begins a fetch session, and -1 ends it or uses none.
        self.clients.all[client].has_fetch_session = request.session_epoch > 0;
        Some(client)
    }

    /// Returns the client that fetches on this connection. At the connection's first Fetch, it chooses that client.
    fn attribute_connection(&mut self, conn: ConnId, request: &FetchRequest) -> Option<usize> {
        if let Some(state) = &self.connections.get(&conn)?.fetch {
            return Some(state.fetcher.client);
        }

        let topic = request.topics.first()?;
        let partition = self
            .topics
            .partition(&topic.topic, topic.topic_id, topic.partitions.first()?.partition);
        let fetcher = match self.fetching_member(conn, &partition) {
            Some(member) => member,
            None => Fetcher { client: self.clients.standalone_consumer(conn), is_certain: false },
        };

        self.clients.all[fetcher.client].connect(conn);
        self.connections.get_mut(&conn)?.fetch = Some(FetchState { fetcher, offsets: BTreeMap::new() });
        Some(fetcher.client)
    }

    /// The group member that sends the first Fetch on `conn`.
    fn fetching_member(&self, conn: ConnId, partition: &TopicPartition) -> Option<Fetcher> {
        // A member that has already used this connection for its group's requests is certain.
        if let Some((client, _)) = self.members().find(|(_, member)| member.connections.contains(&conn)) {
            return Some(Fetcher { client, is_certain: true });
        }

        // Otherwise take an owner of the partition that has no fetch connection to this broker yet. Several groups can
        // own the partition, so that is certain only if there is one owner.
        let owners = self.owners_of(partition);
        let broker = &self.connections.get(&conn)?.broker;
        let (client, _) = owners
            .clone()
            .find(|(owner, _)| !self.has_fetch_connection(*owner, broker))?;
        Some(Fetcher { client, is_certain: owners.count() == 1 })
    }

    /// The members of consumer groups, each with its index.
    fn members(&self) -> impl Iterator<Item = (usize, &RealClient)> + Clone {
        let clients = self.clients.all.iter().enumerate();
        clients.filter(|(_, client)| client.kind == ClientKind::Consumer && client.member_id.is_some())
    }

    /// The running members that are assigned this partition. Each group has at most one.
    pub(crate) fn owners_of(&self, partition: &TopicPartition) -> impl Iterator<Item = (usize, &RealClient)> + Clone {
        self.members()
            .filter(move |(_, member)| !member.has_exited && member.assignment.contains(partition))
    }

    fn has_fetch_connection(&self, client: usize, broker: &str) -> bool {
        self.connections
            .values()
            .filter(|connection| connection.broker == broker)
            .filter_map(|connection| connection.fetch.as_ref())
            .any(|state| state.fetcher.client == client)
    }

    /// Notes what a Fetch has returned for each partition.
    pub(super) fn on_fetch_response(
        &mut self,
        request: &FetchRequest,
        exchange: &Exchange,
        out: &mut Outbox<'_>,
    ) -> Option<()> {
        let state = self.connections.get_mut(&exchange.conn)?.fetch.as_mut()?;
        let client = self.clients.all.get_mut(state.fetcher.client)?;
        client.is_read_committed = request.isolation_level == READ_COMMITTED;

        for topic in &request.topics {
            for wanted in &topic.partitions {
                let partition = self.topics.partition(&topic.topic, topic.topic_id, wanted.partition);
                // A consumer outside a group assigns itself whatever it fetches.
                if client.member_id.is_none() {
                    client.assignment.insert(partition.clone());
                }
                state.offsets.insert(partition, wanted.fetch_offset);
            }
        }

        for topic in exchange.response::<FetchResponse>()?.responses {
            for data in topic.partitions.iter().filter(|data| data.error_code == 0) {
                let partition = self
                    .topics
                    .partition(&topic.topic, topic.topic_id, data.partition_index);
                let Some(&fetch_offset) = state.offsets.get(&partition) else { continue };
                let Fetched { next_offset, records, newest } = read_fetched(&partition, data, fetch_offset);
                out.note(Note::Observed(Observation::Fetched {
                    client: state.fetcher.client,
                    // The group is named only if it is certain. Otherwise the findings infer it from later frames.
                    group: if state.fetcher.is_certain { client.group.clone() } else { None },
                    partition,
                    fetch_offset,
                    next_offset,
                    records,
                    newest,
                    high_watermark: data.high_watermark,
                    last_stable_offset: data.last_stable_offset,
                    is_read_committed: client.is_read_committed,
                }));
            }
        }
        Some(())
    }

    pub(super) fn on_share_fetch_response(
        &self,
        client: usize,
        exchange: &Exchange,
        out: &mut Outbox<'_>,
    ) -> Option<()> {
        for topic in exchange.response::<ShareFetchResponse>()?.responses {
            for data in topic
                .partitions
                .iter()
                .filter(|data| !data.acquired_records.is_empty())
            {
                let no_topic_name = "";
                let partition = self
                    .topics
                    .partition(no_topic_name, topic.topic_id, data.partition_index);
                let (records, newest) = read_acquired(&partition, data);
                out.note(Note::Observed(Observation::Acquired { client, partition, records, newest }));
            }
        }
        Some(())
    }
}

/// The number of acquired records, and the newest of them. The batches may have other members' records too.
fn read_acquired(partition: &TopicPartition, data: &share::PartitionData) -> (u32, Vec<ConsumerRecord>) {
    let last_offset = data.acquired_records.last().map_or(0, |range| range.last_offset);
    let is_acquired = |offset: i64| {
        data.acquired_records
            .iter()
            .any(|range| (range.first_offset..=range.last_offset).contains(&offset))
    };

    let mut count = 0;
    let mut newest = Vec::new();
    for batch in batches(Some(&data.records)).filter(|batch| !batch.is_control_batch()) {
        for_each_record(&batch, &mut |record| {
            if is_acquired(record.offset) {
                count += 1;
                if record.offset > last_offset - NEWEST_RECORDS {
                    newest.push(consumer_record(partition, batch.partition_leader_epoch(), &record));
                }
            }
        });
    }
    (count, newest)
}

/// What a Fetch response has for one partition.
struct Fetched {
    next_offset: i64,
    /// The number of records from the fetch offset on.
    records: u32,
    newest: Vec<ConsumerRecord>,
}

/// Reads the records from offset `from` on. The first batch may begin before that.
fn read_fetched(partition: &TopicPartition, data: &PartitionData, from: i64) -> Fetched {
    let end = batches(data.records.as_ref())
        .last()
        .map_or(from, |batch| batch.next_offset().max(from));
    let newest_from = end - NEWEST_RECORDS;

    let mut count = 0;
    let mut newest = Vec::new();
    for batch in batches(data.records.as_ref()).filter(|batch| !batch.is_control_batch()) {
        // A batch between `from` and the newest records is only counted, without decompressing it.
        if batch.base_offset() >= from && batch.next_offset() <= newest_from {
            count += batch.record_count().unsigned_abs();
            continue;
        }
        for_each_record(&batch, &mut |record| {
            if record.offset >= from {
                count += 1;
            }
            if record.offset >= from.max(newest_from) {
                newest.push(consumer_record(partition, batch.partition_leader_epoch(), &record));
            }
        });
    }

    Fetched { next_offset: end, records: count, newest }
}

fn consumer_record(partition: &TopicPartition, leader_epoch: i32, record: &Record<'_>) -> ConsumerRecord {
    ConsumerRecord {
        partition: partition.clone(),
        offset: record.offset,
        timestamp: record.timestamp,
        leader_epoch,
        key: kept_prefix(record.key),
        value: kept_prefix(record.value),
        headers: Vec::new(),
    }
}
