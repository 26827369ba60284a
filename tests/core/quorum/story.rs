//! One thing that happens to a quorum at a time.

use steplog::controller::QuorumEvent;
use steplog::node::Duration;
use steplog::wire::messages::quorum::{VotePartition, VoteRequest, VoteResponse, VoteTopic};
use steplog::wire::{ApiKey, RequestFrame, RequestHeader, decode_response, encode_request, without_size};

use super::cluster::{Cluster, directory_id, ms};

fn between(span: Duration, from: u64, to: u64) {
    assert!((ms(from)..=ms(to)).contains(&span), "took {} ms", span.as_ms());
}

#[test]
fn three_voters_elect_a_leader_whose_records_all_get_to_know() {
    let mut cluster = Cluster::new(3, 1, 1);
    let leader = cluster.wait_for_leader();
    assert!(leader <= 3, "an observer cannot lead");
    let offsets: Vec<i64> = (0..10).map(|_| cluster.append(leader)).collect();
    // The first record of an epoch says who leads it.
    assert_eq!(offsets, (1..=10).collect::<Vec<i64>>());
    cluster.run_until("agreement", Cluster::agrees);
    assert_eq!(cluster.committed.len(), 10);
}

#[test]
fn after_the_leaders_death_another_one_leads_within_the_time_that_kafka_takes() {
    // Measured with Apache Kafka 4.3.0: 2.4 to 3.3 s. A node here needs no time for itself.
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
fn a_leader_that_stops_in_order_is_followed_at_once() {
    let mut cluster = Cluster::new(3, 0, 4);
    let first = cluster.wait_for_leader();
    cluster.run_for(ms(3000));
    cluster.with(first, |quorum, disk, out| quorum.resign(disk, out).unwrap());
    let took = cluster.run_until("another leader", |cluster| cluster.active().is_some_and(|id| id != first));
    between(took, 0, 100);
}

#[test]
fn a_leader_that_hears_nobody_gives_up_after_three_seconds() {
    let mut cluster = Cluster::new(3, 0, 5);
    let first = cluster.wait_for_leader();
    cluster.run_for(ms(5000));
    cluster.isolate(&[first]);
    let took = cluster.run_until("resignation", |cluster| !cluster.nodes[&first].is_active);
    between(took, 2400, 3000);
    assert!(cluster.active().is_some(), "the others have a leader of their own by then");
}

#[test]
fn a_voter_that_comes_back_from_a_cut_does_not_end_the_epoch() {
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
fn what_a_lonely_leader_wrote_gives_way_to_what_the_others_have_committed() {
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
    assert!(lost.contains(&kept), "the same offsets are given again");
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
fn a_voter_alone_leads_when_its_start_returns() {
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
    assert_eq!(cluster.sent, [], "there is nobody to talk to");
}

/// Asks voter 1 for its vote in epoch 7.
fn ask_for_vote(cluster: &mut Cluster, candidate: i32) -> bool {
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
    let answer = cluster.with(1, |quorum, disk, out| {
        quorum.request(disk, out, 99, &frame).unwrap();
        quorum.next_answer().unwrap()
    });
    let (_, response) = decode_response::<VoteResponse>(&answer.unwrap().1.unwrap(), 2).unwrap();
    let partition = &response.topics[0].partitions[0];
    assert_eq!((partition.error_code, partition.leader_epoch), (0, 7));
    partition.vote_granted
}

#[test]
fn a_vote_outlives_the_voter() {
    let mut cluster = Cluster::new(3, 0, 10);
    assert!(ask_for_vote(&mut cluster, 2));
    assert!(!ask_for_vote(&mut cluster, 3));
    cluster.kill(1, true);
    cluster.start(1);
    assert!(!ask_for_vote(&mut cluster, 3), "one vote an epoch");
    assert!(ask_for_vote(&mut cluster, 2), "and it can be told again");
}
