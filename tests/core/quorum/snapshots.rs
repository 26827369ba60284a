//! Metadata snapshots: loading at startup, fetching by a lagging voter, and deleting the log before them.

use steplog::disk::{Disk, MemoryDisk, read_file};
use steplog::internals::raft::{QuorumConfig, QuorumEvent, QuorumRequest};
use steplog::record::{Batches, ControlRecordType};

use super::cluster::{Cluster, ms};

/// A record of the tests takes 88 bytes in the log.
fn often(config: &mut QuorumConfig) {
    config.snapshots.bytes_between = 1000;
    config.fetch_snapshot_max_bytes = 100;
}

/// Frequent snapshots and short retention.
pub fn often_and_clean(config: &mut QuorumConfig) {
    often(config);
    config.log.segment_bytes = 2000;
    config.snapshots.retention_bytes = 5000;
}

fn append_slowly(cluster: &mut Cluster, count: u32) {
    for _ in 0..count {
        let leader = cluster.wait_for_leader();
        cluster.append(leader);
        cluster.run_for(ms(20));
    }
    cluster.run_until("agreement", Cluster::agrees);
}

fn files(cluster: &mut Cluster, id: i32, suffix: &str) -> Vec<String> {
    let names = cluster.disk(id).list("__cluster_metadata-0").unwrap();
    names.into_iter().filter(|name| name.ends_with(suffix)).collect()
}

#[test]
fn every_node_writes_snapshots_and_restarts_from_the_latest() {
    let mut cluster = Cluster::configured(3, 1, 1, often);
    append_slowly(&mut cluster, 50);
    for id in 1..=4 {
        let snapshots = files(&mut cluster, id, ".checkpoint");
        assert!((3..=5).contains(&snapshots.len()), "{snapshots:?}");
        cluster.kill(id, true);
        cluster.start(id);
        assert!(matches!(cluster.nodes[&id].events[0], QuorumEvent::Snapshot { end_offset, .. } if end_offset > 30));
        cluster.run_until("agreement", Cluster::agrees);
    }
}

#[test]
fn a_snapshot_has_kafkas_file_format() {
    let mut cluster = Cluster::configured(1, 0, 2, often);
    append_slowly(&mut cluster, 12);
    let [name] = &files(&mut cluster, 1, ".checkpoint")[..] else { panic!("one snapshot") };
    let (end_offset, epoch) = name.strip_suffix(".checkpoint").unwrap().split_once('-').unwrap();
    assert_eq!((end_offset.len(), epoch), (20, "0000000001"));
    let bytes = read_file(cluster.disk(1), &format!("__cluster_metadata-0/{name}")).unwrap();
    let batches: Vec<_> = Batches::new(bytes).map(Result::unwrap).collect();
    let kinds: Vec<Option<ControlRecordType>> = batches
        .iter()
        .map(|batch| {
            batch
                .records()
                .unwrap()
                .next()
                .and_then(|record| ControlRecordType::of(&record.unwrap()))
        })
        .collect();
    assert_eq!(kinds, [Some(ControlRecordType::SnapshotHeader), None, Some(ControlRecordType::SnapshotFooter)]);
    assert!(
        batches
            .iter()
            .all(|batch| batch.is_crc_valid() && batch.partition_leader_epoch() == 1)
    );
    assert_eq!(batches.iter().map(|batch| batch.base_offset()).collect::<Vec<_>>(), [0, 1, 2]);
}

#[test]
fn a_voter_that_lost_its_disk_fetches_a_snapshot_in_chunks_and_then_the_log() {
    let mut cluster = Cluster::configured(3, 0, 3, often);
    append_slowly(&mut cluster, 40);
    let leader = cluster.wait_for_leader();
    let lost = (1..=3).find(|id| *id != leader).unwrap();
    cluster.kill(lost, true);
    *cluster.disk(lost) = MemoryDisk::new();
    cluster.sent.clear();
    cluster.start(lost);
    cluster.run_until("agreement", Cluster::agrees);
    let pieces = cluster
        .sent
        .iter()
        .filter(|(_, send)| matches!(send.request, QuorumRequest::FetchSnapshot(_)));
    assert!(pieces.count() >= 3, "100 bytes each");
    assert_eq!(files(&mut cluster, lost, ".checkpoint").len(), 1);
    append_slowly(&mut cluster, 1);
    // It can serve the fetched data to other voters.
    cluster.kill(leader, true);
    append_slowly_without(&mut cluster, leader);
}

fn append_slowly_without(cluster: &mut Cluster, crashed: i32) {
    let leader = cluster.wait_for_leader();
    cluster.append(leader);
    cluster.start(crashed);
    cluster.run_until("agreement", Cluster::agrees);
}

#[test]
fn the_log_before_a_snapshot_is_deleted_when_it_exceeds_retention() {
    let mut cluster = Cluster::configured(3, 0, 4, often_and_clean);
    append_slowly(&mut cluster, 200);
    for id in 1..=3 {
        let logs = files(&mut cluster, id, ".log");
        assert!(logs.len() <= 4 && !logs.contains(&"00000000000000000000.log".to_string()), "{logs:?}");
    }
    // After a long outage, a voter's fetch offset is below the leader's log start offset.
    let leader = cluster.wait_for_leader();
    let late = (1..=3).find(|id| *id != leader).unwrap();
    cluster.kill(late, false);
    for _ in 0..200 {
        let leader = cluster.wait_for_leader();
        cluster.append(leader);
        cluster.run_for(ms(20));
    }
    cluster.start(late);
    cluster.run_until("agreement", Cluster::agrees);
    for id in 1..=3 {
        cluster.kill(id, true);
        cluster.start(id);
    }
    cluster.run_until("agreement", Cluster::agrees);
}
