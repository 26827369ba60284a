//! The gauge that shows who commits a consumer's offsets, and when. With `enable.auto.commit`, it is a bar that fills
//! over `auto.commit.interval.ms`, until `poll()` or `close()` has committed the last received record.

use super::{Gauge, GaugeKind, Level};
use crate::presentation::history::accumulated::ClientRef;
use crate::presentation::history::observer::Observer;

/// Returns `None` unless the client with this index is a running consumer whose group is known.
pub(super) fn commit_gauge(observer: &Observer<'_>, client: usize) -> Option<Gauge> {
    let consumer = observer
        .running_client(ClientRef::Declared(client))?
        .consumer_state()?;
    let history = observer.history.clients.get(client)?;
    let now = observer.snapshot.lab.world().now();

    // A record from before the consumer's last restart does not count.
    let last_record = history
        .records
        .received
        .last()
        .filter(|record| record.restarts == history.restarts);
    let mut offsets = observer.group_of(client)?.offsets.iter();
    let is_last_record_committed = last_record.is_some_and(|record| {
        offsets.any(|offset| offset.partition == record.partition && offset.committed > Some(record.offset))
    });

    let auto_commit_timer = consumer
        .auto_commit
        .map(|timer| Level::of_timer("auto.commit.interval.ms", timer, now));
    let (kind, timer_level) = match auto_commit_timer {
        None => (GaugeKind::ManualCommit, None),
        Some(timer) if !is_last_record_committed => (GaugeKind::AutoCommit, Some(timer)),
        Some(_) if history.is_closing() => (GaugeKind::CommittedByClose, None),
        // The timer is drawn full, because its expiry has caused the commit.
        Some(timer) => (GaugeKind::CommittedByPoll, Some(Level { value: timer.limit, ..timer })),
    };
    Some(Gauge { kind, partition: None, bytes: Vec::new(), ms: timer_level })
}
