//! Quorum scenarios with one fault or event each.

use steplog::internals::raft::QuorumEvent;
use steplog::node::Duration;
use steplog::wire::messages::quorum::{VotePartition, VoteRequest, VoteResponse, VoteTopic};
use steplog::wire::{ApiKey, RequestFrame, RequestHeader, decode_response, encode_request, without_size};

use super::cluster::{Cluster, directory_id, ms};

fn between(span: Duration, from: u64, to: u64) {
    assert!((ms(from)..=ms(to)).contains(&span), "took {} ms", span.as_ms());
}

#[test]
fn three_voters_elect_a_leader_that_replicates_to_all_nodes() {
    let mut cluster = Cluster::new(3, 1, 1);
    let leader = cluster.wait_for_leader();
    assert!(leader <= 3, "an observer cannot lead");
    let offsets: Vec<i64> = (0..10).map(|_| cluster.append(leader)).collect();
    // Offset 0 holds the LeaderChange record.
    assert_eq!(offsets, (1..=10).collect::<Vec<i64>>());
    cluster.run_until("agreement", Cluster::agrees);
    assert_eq!(cluster.committed.len(), 10);
}

#[test]
fn failover_after_a_leader_crash_is_as_fast_as_in_kafka() {
    // Measured with Apache Kafka 4.3.0: 2.4 to 3.3 s. Processing takes no time here.
    for seed in 0..20 {
        let mut cluster = Cluster::new(3, 0, seed);
        let first = cluster.wait_for_leader();
        cluster.append(first);
        cluster.run_for(ms(1000));
        cluster.kill(first, true);
        let took = cluster.run_until("another leader", |cluster| cluster.active().is_some());
        between(took, 1400, 3300);
        assert_ne!(cluster.active(), Some(first));
        cluster.start(first);
        cluster.run_until("agreement", Cluster::agrees);
    }
}

#[test]
fn a_leader_that_resigns_is_replaced_immediately() {
    let mut cluster = Cluster::new(3, 0, 4);
    let first = cluster.wait_for_leader();
    cluster.run_for(ms(3000));
    cluster.with(first, |quorum, disk, out| quorum.resign(disk, out).unwrap());
    let took = cluster.run_until("another leader", |cluster| cluster.active().is_some_and(|id| id != first));
    between(took, 0, 100);
}

#[test]
fn an_isolated_leader_resigns_within_three_seconds() {
    let mut cluster = Cluster::new(3, 0, 5);
    let first = cluster.wait_for_leader();
    cluster.run_for(ms(5000));
    cluster.isolate(&[first]);
    let took = cluster.run_until("resignation", |cluster| !cluster.nodes[&first].is_active);
    between(took, 2400, 3000);
    assert!(cluster.active().is_some(), "the others have a leader of their own by then");
}

#[test]
fn a_voter_that_rejoins_after_a_partition_does_not_force_an_election() {
    let mut cluster = Cluster::new(3, 0, 6);
    let leader = cluster.wait_for_leader();
    cluster.run_for(ms(3000));
    let follower = (1..=3).find(|id| *id != leader).unwrap();
    cluster.isolate(&[follower]);
    cluster.run_for(ms(30_000));
    cluster.cut.clear();
    cluster.append(leader);
    cluster.run_until("agreement", Cluster::agrees);
    assert_eq!(cluster.active(), Some(leader));
    let events = &cluster.nodes[&leader].events;
    assert!(!events.contains(&QuorumEvent::Resigned), "{events:?}");
}

#[test]
fn an_isolated_leaders_uncommitted_records_are_truncated() {
    let mut cluster = Cluster::new(3, 0, 7);
    let first = cluster.wait_for_leader();
    cluster.append(first);
    cluster.run_until("agreement", Cluster::agrees);
    cluster.isolate(&[first]);
    let lost: Vec<i64> = (0..3).map(|_| cluster.append(first)).collect();
    let second = {
        cluster.run_until("another leader", |cluster| cluster.active().is_some_and(|id| id != first));
        cluster.active().unwrap()
    };
    let kept = cluster.append(second);
    assert!(lost.contains(&kept), "the same offsets are reused");
    cluster.cut.clear();
    cluster.run_until("agreement", Cluster::agrees);
    assert_eq!(cluster.committed.len(), 2);
}

#[test]
fn nothing_is_committed_before_a_majority_has_it_on_stable_storage() {
    let mut cluster = Cluster::new(3, 0, 8);
    let leader = cluster.wait_for_leader();
    cluster.run_until("agreement", Cluster::agrees);
    cluster.flush_time = ms(300);
    let offset = cluster.append(leader);
    let took = cluster.run_until("a commit", |cluster| cluster.committed.contains_key(&offset));
    between(took, 300, 310);
}

#[test]
fn a_single_voter_is_leader_as_soon_as_it_starts() {
    let mut cluster = Cluster::new(1, 0, 9);
    let events = |cluster: &Cluster| cluster.nodes[&1].events.clone();
    let leads = |epoch| [QuorumEvent::Leader { leader: Some(1), epoch }, QuorumEvent::Active { epoch }];
    assert_eq!(events(&cluster), leads(1));
    cluster.append(1);
    cluster.run_until("a commit", |cluster| !cluster.committed.is_empty());
    cluster.kill(1, false);
    cluster.start(1);
    let [leader, active] = leads(2);
    assert!(matches!(&events(&cluster)[..], [a, QuorumEvent::Committed { records, .. }, c]
        if *a == leader && *c == active && records.len() == 1));
    assert_eq!(cluster.sent, [], "a single voter sends no requests");
}

/// Requests voter 1's vote in epoch 7.
fn request_vote(cluster: &mut Cluster, candidate: i32) -> bool {
    let partition = VotePartition {
        replica_epoch: 7,
        replica_id: candidate,
        replica_directory_id: directory_id(candidate),
        ..Default::default()
    };
    let topic =
        VoteTopic { topic_name: "__cluster_metadata".to_string(), partitions: vec![partition], ..Default::default() };
    let body = VoteRequest { voter_id: 1, topics: vec![topic], ..Default::default() };
    let header = RequestHeader { request_api_key: ApiKey::VOTE.0, request_api_version: 2, ..Default::default() };
    let frame = RequestFrame::new(without_size(encode_request(&header, &body).unwrap()).unwrap()).unwrap();
    let reply = cluster.with(1, |quorum, disk, out| {
        quorum.request(disk, out, 99, &frame).unwrap();
        quorum.next_response().unwrap()
    });
    let (_, response) = decode_response::<VoteResponse>(&reply.unwrap().1.unwrap(), 2).unwrap();
    let partition = &response.topics[0].partitions[0];
    assert_eq!((partition.error_code, partition.leader_epoch), (0, 7));
    partition.vote_granted
}

#[test]
fn a_vote_survives_a_power_cut() {
    let mut cluster = Cluster::new(3, 0, 10);
    assert!(request_vote(&mut cluster, 2));
    assert!(!request_vote(&mut cluster, 3));
    cluster.kill(1, true);
    cluster.start(1);
    assert!(!request_vote(&mut cluster, 3), "one vote per epoch");
    assert!(request_vote(&mut cluster, 2), "the same candidate gets the vote again");
}
