//! Executes a script's database statements, such as `db.insert` and `db.save_offset`.

use super::Source;
use super::scope::Scope;
use crate::basics::message::Message;
use crate::protocol::node::{ConsumerRecord, TopicPartition};
use crate::simulator::runner::context::Context;
use crate::simulator::script::program::{DatabaseCall, Insert, Row};

pub(super) fn insert(row: &Row, source: &Source, scope: &Scope, cx: &mut Context<'_>) {
    cx.database()
        .write(source.table(row.table), scope.fill(&row.key), Some(scope.fill(&row.value)), row.how);
}

pub(super) fn run(
    call: &DatabaseCall,
    source: &Source,
    scope: &mut Scope,
    cx: &mut Context<'_>,
) -> Result<(), Message> {
    match call {
        DatabaseCall::Begin => cx.database().begin()?,
        DatabaseCall::Commit => cx.database().commit()?,
        DatabaseCall::Rollback => cx.database().rollback(),
        DatabaseCall::Delete { table, key } => {
            cx.database()
                .write(source.table(*table), scope.fill(key), None, Insert::Upsert);
        }
        DatabaseCall::Select { table } => scope.set_records(select(source.table(*table), cx), cx),
        DatabaseCall::SaveOffset { table } => {
            if let Some(record) = scope.current_record() {
                let key = offset_key(&record.partition, cx);
                let next = record.offset.saturating_add(1);
                cx.database()
                    .write(source.table(*table), key, Some(next.to_string()), Insert::Upsert);
            }
        }
    }
    Ok(())
}

/// The offset that `db.save_offset` stored for a partition.
pub(super) fn saved_offset(table: &str, partition: &TopicPartition, cx: &mut Context<'_>) -> Option<i64> {
    let key = offset_key(partition, cx);
    let database = cx.database();
    let (_, offset) = database.rows(table).iter().find(|row| row.0 == key)?;
    offset.parse().ok()
}

fn offset_key(partition: &TopicPartition, cx: &Context<'_>) -> String {
    format!("{}-{}", cx.suffix.strip(&partition.topic), partition.partition)
}

/// A table's rows as records, with the row number as the offset.
fn select(table: &str, cx: &mut Context<'_>) -> Vec<ConsumerRecord> {
    let record = |(offset, (key, value)): (i64, &(String, String))| ConsumerRecord {
        partition: TopicPartition { topic: table.to_string(), partition: 0 },
        offset,
        timestamp: -1,
        leader_epoch: -1,
        key: Some(key.clone().into()),
        value: Some(value.clone().into()),
        headers: Vec::new(),
    };
    (0..).zip(cx.database().rows(table)).map(record).collect()
}
