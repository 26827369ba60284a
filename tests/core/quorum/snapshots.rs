//! Snapshots take the place of a long log: at a start, for who is too far behind, and on the disk.

use steplog::controller::{QuorumConfig, QuorumEvent, QuorumRequest};
use steplog::disk::{Disk, MemoryDisk, read_file};
use steplog::record::{Batches, ControlRecordType};

use super::cluster::{Cluster, ms};

/// A record of the tests takes 88 bytes in the log.
fn often(config: &mut QuorumConfig) {
    config.snapshots.bytes_between = 1000;
    config.fetch_snapshot_max_bytes = 100;
}

/// And little is kept behind them.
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
fn every_node_makes_its_own_snapshots_and_begins_its_next_life_with_the_last() {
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
fn a_snapshot_is_a_file_as_kafka_writes_it() {
    let mut cluster = Cluster::configured(1, 0, 2, often);
    append_slowly(&mut cluster, 12);
    let [name] = &files(&mut cluster, 1, ".checkpoint")[..] else { panic!("one snapshot") };
    let (end_offset, epoch) = name.strip_suffix(".checkpoint").unwrap().split_once('-').unwrap();
    assert_eq!((end_offset.len(), epoch), (20, "0000000001"));
    let bytes = read_file(cluster.disk(1), &format!("__cluster_metadata-0/{name}")).unwrap();
    let batches: Vec<_> = Batches::new(bytes).map(Result::unwrap).collect();
    let kinds: Vec<Option<ControlRecordType>> = batches
        .iter()
        .map(|batch| batch.records().unwrap().next().and_then(|record| ControlRecordType::of(&record.unwrap())))
        .collect();
    assert_eq!(kinds, [Some(ControlRecordType::SnapshotHeader), None, Some(ControlRecordType::SnapshotFooter)]);
    assert!(batches.iter().all(|batch| batch.is_crc_valid() && batch.partition_leader_epoch() == 1));
    assert_eq!(batches.iter().map(|batch| batch.base_offset()).collect::<Vec<_>>(), [0, 1, 2]);
}

#[test]
fn a_voter_that_lost_its_disk_copies_a_snapshot_in_pieces_and_goes_on_with_the_log() {
    let mut cluster = Cluster::configured(3, 0, 3, often);
    append_slowly(&mut cluster, 40);
    let leader = cluster.wait_for_leader();
    let lost = (1..=3).find(|id| *id != leader).unwrap();
    cluster.kill(lost, true);
    *cluster.disk(lost) = MemoryDisk::new();
    cluster.sent.clear();
    cluster.start(lost);
    cluster.run_until("agreement", Cluster::agrees);
    let pieces = cluster.sent.iter().filter(|(_, send)| matches!(send.request, QuorumRequest::FetchSnapshot(_)));
    assert!(pieces.count() >= 3, "100 bytes each");
    assert_eq!(files(&mut cluster, lost, ".checkpoint").len(), 1);
    append_slowly(&mut cluster, 1);
    // What it has copied it can give to others.
    cluster.kill(leader, true);
    append_slowly_without(&mut cluster, leader);
}

fn append_slowly_without(cluster: &mut Cluster, dead: i32) {
    let leader = cluster.wait_for_leader();
    cluster.append(leader);
    cluster.start(dead);
    cluster.run_until("agreement", Cluster::agrees);
}

#[test]
fn the_log_before_a_snapshot_is_forgotten_once_there_is_too_much_of_it() {
    let mut cluster = Cluster::configured(3, 0, 4, often_and_clean);
    append_slowly(&mut cluster, 200);
    for id in 1..=3 {
        let logs = files(&mut cluster, id, ".log");
        assert!(logs.len() <= 4 && !logs.contains(&"00000000000000000000.log".to_string()), "{logs:?}");
    }
    // Who comes back after a long time finds its place gone.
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
