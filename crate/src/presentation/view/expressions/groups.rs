//! The expression functions that read a consumer group (`lag(group)`), a share group (`acquired(group, t-0)`) or a
//! transaction (`transaction_state(id)`). Each returns `None` if it has no value at this point of the run.

use super::{list, number};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state;
use crate::protocol::node::TopicPartition;
use crate::simulator::script::expression::{
    Argument, GroupObservation, ShareObservation, TransactionObservation, Value,
};

/// A value of a consumer group. With a `partition`, offsets and lag are those of that partition alone.
pub(super) fn group_value(
    observer: &Observer<'_>,
    wanted: GroupObservation,
    id: &str,
    partition: Option<&TopicPartition>,
) -> Option<Value> {
    let group = observer.group(id)?;
    let mut offsets = group
        .offsets
        .iter()
        .filter(|offset| partition.is_none_or(|partition| offset.partition == *partition));
    match wanted {
        GroupObservation::Committed => number(offsets.next()?.committed?),
        GroupObservation::Pending => number(offsets.next()?.pending?),
        GroupObservation::Lag if partition.is_some() => number(offsets.next()?.lag?),
        GroupObservation::Lag => number(group.lag()?),
        GroupObservation::PeakLag => number(observer.snapshot.peak_lag(id)?),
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
pub(super) fn share_value(
    observer: &Observer<'_>,
    wanted: ShareObservation,
    id: &str,
    partition: &TopicPartition,
    last_argument: &Argument,
) -> Option<Value> {
    let share = observer.history.shares.partition(id, partition);
    let log = observer.logs().partitions.get(partition)?;
    let high_watermark = log.reference_replica().high_watermark;
    // Each item is a range of offsets, with the delivery state that they have in common.
    let mut states = share
        .map(|share| share.states(high_watermark))
        .unwrap_or_default()
        .into_iter();

    match (wanted, last_argument) {
        (ShareObservation::StartOffset, _) => number(share?.start_offset),
        (ShareObservation::Offsets(state), _) => {
            let ranges = states.filter(|(_, delivery)| delivery.state == state);
            list(ranges.flat_map(|(offsets, _)| offsets))
        }
        (ShareObservation::DeliveryCount, Argument::Value(offset)) => {
            let Value::Int(offset) = offset.evaluate(observer)? else { return None };
            let found = states.find(|(offsets, _)| offsets.contains(&offset));
            number(found.map_or(0, |(_, delivery)| delivery.delivery_count))
        }
        _ => None,
    }
}

pub(super) fn transaction_value(observer: &Observer<'_>, wanted: TransactionObservation, id: &str) -> Option<Value> {
    let transaction = state::transactions(observer.snapshot.lab)
        .into_iter()
        .find(|found| found.id == id)?;
    match wanted {
        TransactionObservation::State => Some(Value::Text(transaction.state.to_string())),
        TransactionObservation::ProducerId => number(transaction.producer_id),
        TransactionObservation::ProducerEpoch => number(transaction.producer_epoch),
    }
}
