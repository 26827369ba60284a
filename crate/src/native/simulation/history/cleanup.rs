//! Checks that compaction keeps the latest committed value of every key, and that retention deletes a record only once
//! it has expired.
//! Aborted records that reappear are found by [`super::transactions`].

use bytes::Bytes;

use super::{Call, Check, violation};
use crate::basics::ordered::BTreeMap;
use crate::kafka::log::LOG_SUFFIX;
use crate::native::simulation::scenario::{EXPIRING_TOPIC, TABLE_READER, TABLE_TOPIC, TABLE_WRITER};
use crate::protocol::disk::MemoryDisk;
use crate::protocol::node::{Command, Invariant, Reply, TopicPartition, TransactionCommand};
use crate::protocol::record::Batches;

#[derive(Clone)]
struct Write {
    key: Bytes,
    offset: i64,
    is_tombstone: bool,
}

/// The compacted topic, which has one writer.
#[derive(Default)]
pub(super) struct Table {
    /// The acknowledged writes of the writer's transaction, if it uses transactions.
    pending: Option<Vec<Write>>,
    /// The latest committed write of each key.
    latest: BTreeMap<Bytes, Write>,
    /// The offset of each key's latest tombstone whose transaction may have committed.
    possibly_deleted: BTreeMap<Bytes, i64>,
    /// The last offset of each key that the final reader saw.
    read: BTreeMap<Bytes, i64>,
}

impl Table {
    pub(crate) fn on_call(&mut self, call: Call<'_>) {
        if call.client.name == TABLE_READER
            && let Some(Reply::Polled { records, .. }) = call.reply
        {
            for record in records {
                if let Some(key) = &record.key {
                    self.read.insert(key.clone(), record.offset);
                }
            }
        }

        if call.client.name != TABLE_WRITER {
            return;
        }
        match (call.command, call.reply) {
            (Command::Transaction(TransactionCommand::Begin), None) => self.pending = Some(Vec::new()),
            (Command::Send(record), Some(Reply::Acked(metadata))) => {
                let key = record.key.clone().unwrap_or_default();
                let write = Write { key, offset: metadata.offset, is_tombstone: record.value.is_none() };
                match &mut self.pending {
                    Some(pending) => pending.push(write),
                    None => self.commit(write),
                }
            }
            // Once the commit has begun, its tombstones may take effect even if the writer never gets a result.
            (Command::Transaction(TransactionCommand::Commit), None) => {
                let tombstones = self.pending.iter().flatten().filter(|write| write.is_tombstone);
                self.possibly_deleted
                    .extend(tombstones.map(|write| (write.key.clone(), write.offset)));
            }
            (Command::Transaction(TransactionCommand::Commit), Some(Reply::Done)) => {
                for write in self.pending.replace(Vec::new()).unwrap_or_default() {
                    self.commit(write);
                }
            }
            _ => {}
        }
    }

    fn commit(&mut self, write: Write) {
        let is_newest = self
            .latest
            .get(&write.key)
            .is_none_or(|latest| latest.offset < write.offset);
        if is_newest {
            self.latest.insert(write.key.clone(), write);
        }
    }

    pub(crate) fn check_reader(&self) -> Check {
        self.check(TABLE_READER, &self.read)
    }

    pub(crate) fn check_replica(&self, node_id: i32, disk: &MemoryDisk, log_dirs: &[String]) -> Check {
        let files = log_dirs
            .iter()
            .flat_map(|dir| disk.lengths_in(&format!("{dir}/{TABLE_TOPIC}-0"), LOG_SUFFIX));

        let mut stored = BTreeMap::new();
        for batch in files.flat_map(|(path, len)| Batches::new(disk.peek(path, 0, len)).flatten()) {
            for record in batch.records().into_iter().flatten().flatten() {
                stored.insert(Bytes::copy_from_slice(record.key.unwrap_or_default()), record.offset);
            }
        }

        self.check(&format!("broker {node_id}"), &stored)
    }

    /// Checks that an observer has the latest write of every key. `last_offsets` has the observer's last offset of each
    /// key.
    fn check(&self, observer: &str, last_offsets: &BTreeMap<Bytes, i64>) -> Check {
        for Write { key, offset, is_tombstone } in self.latest.values() {
            // Compaction removes a key altogether after a tombstone, including one whose commit had no result.
            let may_be_absent = *is_tombstone || self.possibly_deleted.get(key).is_some_and(|at| at > offset);
            let seen = last_offsets.get(key);
            let is_kept = match seen {
                Some(seen) => seen >= offset,
                None => may_be_absent,
            };
            if !is_kept {
                let name = key.escape_ascii();
                let description =
                    format!("the latest write of key {name} is at offset {offset}, but {observer} has {seen:?}");
                return violation(Invariant::AcknowledgedIsKept, &partition(TABLE_TOPIC), description);
            }
        }
        Ok(())
    }
}

/// The topic with a retention time.
pub(super) struct Expiry {
    retention_ms: i64,
    /// The timestamps of the acknowledged records that no replica has deleted, by offset.
    retained: BTreeMap<i64, i64>,
    log_start_offset: i64,
}

impl Expiry {
    pub(crate) fn new(retention_ms: i64) -> Expiry {
        Expiry { retention_ms, retained: BTreeMap::new(), log_start_offset: 0 }
    }

    pub(crate) fn on_call(&mut self, call: Call<'_>) {
        if let Some(Reply::Acked(record)) = call.reply
            && record.partition.topic == EXPIRING_TOPIC
            && record.offset >= self.log_start_offset
        {
            self.retained.insert(record.offset, record.timestamp);
        }
    }

    /// Checks that every record below a replica's new log start offset had expired.
    pub(crate) fn on_log_start(&mut self, log_start: i64, now_ms: i64) -> Check {
        self.log_start_offset = self.log_start_offset.max(log_start);
        while let Some(record) = self.retained.first_entry().filter(|record| *record.key() < log_start) {
            let (offset, timestamp) = record.remove_entry();
            if now_ms - timestamp <= self.retention_ms {
                let description = format!("offset {offset} was deleted after only {} ms", now_ms - timestamp);
                return violation(Invariant::AcknowledgedIsKept, &partition(EXPIRING_TOPIC), description);
            }
        }
        Ok(())
    }
}

fn partition(topic: &str) -> TopicPartition {
    TopicPartition { topic: topic.to_owned(), partition: 0 }
}
