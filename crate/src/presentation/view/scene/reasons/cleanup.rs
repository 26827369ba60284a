//! Finds the sentence that tells a user why retention or compaction has not removed a partition's records yet. The
//! leader reports what its cleanup waits for, and this file adds the text and the progress bar ([`Level`]).

use super::Wait;
use crate::basics::message::message;
use crate::kafka::broker::replica::CleanupWait;
use crate::presentation::history::observer::Observer;
use crate::presentation::history::state::{latest_leader, servers};
use crate::presentation::history::status::ProcessStatus;
use crate::presentation::view::scene::gauges::Level;
use crate::protocol::node::TopicPartition;

/// A retention that is longer than this gets no reason, because no user would wait for it.
const RETENTION_MS_MAX: i64 = 3_600_000;

pub(super) fn cleanup_wait(
    observer: &Observer<'_>,
    TopicPartition { topic, partition }: &TopicPartition,
) -> Option<Wait> {
    let lab = observer.snapshot.lab;
    let (leader, _) = latest_leader(lab, topic, *partition)?;
    if observer.node_status(leader)? != ProcessStatus::Running {
        return None;
    }

    let (_, server) = servers(lab).find(|(node, _)| *node == leader)?;
    let clock = lab.world().clock(*lab.servers().get(&leader)?);

    Some(match server.cleanup_wait(topic, *partition, clock)? {
        CleanupWait::Check { setting, elapsed_ms, interval_ms } => {
            Wait::with_time(message!("reason-retention-check"), Level::new(setting, elapsed_ms, interval_ms))
        }
        CleanupWait::Age { retention_ms, .. } if retention_ms > RETENTION_MS_MAX => return None,
        CleanupWait::Age { age_ms, retention_ms } => {
            Wait::with_time(message!("reason-retention-age"), Level::new("retention.ms", age_ms, retention_ms))
        }
        CleanupWait::Size { bytes, excess_bytes } => {
            let retention_bytes = bytes - excess_bytes;
            let level = Level::new("retention.bytes", bytes.cast_signed(), retention_bytes.cast_signed());
            Wait { why: message!("reason-retention-size"), bytes: vec![level], ms: None }
        }
        CleanupWait::Roll => Wait::new(message!("reason-active-segment")),
    })
}
