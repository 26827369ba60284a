//! `auto.offset.reset`, `seek()` and `offsetsForTimes()`.

use steplog::internals::sim::ProcessId;
use steplog::node::{Command, ProducerRecord, Reply, SeekTo};

use super::cluster::*;

/// Ten records aged 7200 to 0 seconds, and the time from which the ages count.
fn aged_records() -> (Cluster, i64) {
    let mut cluster = Cluster::new(1);
    let producer = cluster.producer(&[]);
    let now_ms = cluster.world.clock(producer).wall_ms;
    for age in recorded("/offsets/record_ages_s").as_array().unwrap() {
        let timestamp = Some(now_ms - 1000 * age.as_i64().unwrap());
        cluster.ok(producer, Command::Send(ProducerRecord { timestamp, ..record(0) }));
    }
    (cluster, now_ms)
}

fn read(cluster: &mut Cluster, consumer: ProcessId) -> serde_json::Value {
    let records = match cluster.call(consumer, poll(3000)) {
        Reply::Polled { records, .. } => records,
        other => return failure(other).to_string().into(),
    };
    let first = records.first().map(|record| record.offset);
    match cluster.call(consumer, Command::Position { partition: t(0) }) {
        Reply::Offset(position) => serde_json::json!({ "first": first, "count": records.len(), "position": position }),
        other => failure(other).to_string().into(),
    }
}

#[test]
fn every_reset_strategy_starts_where_kafkas_does() {
    let (mut cluster, _) = aged_records();
    for strategy in ["earliest", "latest", "none", "by_duration:PT1H", "by_duration:P1D", "by_duration:PT0S"] {
        let consumer = cluster.assigned(&[MANUAL, ("auto.offset.reset", strategy)]);
        assert_eq!(read(&mut cluster, consumer), recorded(&format!("/offsets/reset_{strategy}")), "{strategy}");
    }
}

#[test]
fn a_seek_beyond_the_end_falls_back_to_the_reset_strategy() {
    let (mut cluster, _) = aged_records();
    for strategy in ["earliest", "latest", "none"] {
        for offset in [4, 10, 11] {
            let consumer = cluster.assigned(&[MANUAL, ("auto.offset.reset", strategy)]);
            cluster.ok(consumer, Command::Seek { partition: t(0), to: SeekTo::Offset(offset) });
            assert_eq!(read(&mut cluster, consumer), recorded(&format!("/offsets/seek_{offset}_reset_{strategy}")));
        }
    }
}

#[test]
fn offsets_for_times_finds_the_first_record_at_or_after_a_timestamp() {
    let (mut cluster, now_ms) = aged_records();
    let consumer = cluster.consumer(&[]);
    let at = |time| Command::OffsetsForTimes { timestamps: vec![(t(0), time)] };
    for (ago, found) in recorded("/offsets/offsetsForTimes").as_object().unwrap() {
        let seconds: i64 = ago.trim_end_matches("s ago").parse().unwrap();
        let reply = cluster.call(consumer, at(now_ms - 1000 * seconds));
        let Reply::Timestamps(ours) = reply else { panic!("{reply:?}") };
        assert_eq!(ours[0].1.offset, found["offset"].as_i64().unwrap_or(-1), "{ago}");
    }
    assert_eq!(cluster.fails(consumer, at(-1)).to_string(), recorded("/offsets/offsetsForTimes_negative"));
    assert_eq!(
        cluster.call(consumer, Command::BeginningOffsets { partitions: vec![t(0)] }),
        Reply::Offsets(vec![(t(0), 0)])
    );
    assert_eq!(
        cluster
            .fails(consumer, Command::Position { partition: t(0) })
            .to_string(),
        recorded("/offsets/position_unassigned")
    );
}
