//! Membership and rebalances.

use steplog::internals::sim::Fault;
use steplog::node::{AdminCommand, Command, RebalanceEvent, Reply, SeekTo, SubscribeTo};

use super::cluster::*;

fn recorded_events(pointer: &str, member: &str) -> Vec<String> {
    let events: Vec<String> = serde_json::from_value(recorded(pointer)).unwrap();
    events
        .iter()
        .filter_map(|event| Some(event.strip_prefix(member)?.trim().to_owned()))
        .collect()
}

#[test]
fn listeners_are_called_as_in_kafka_when_members_join_and_leave() {
    for (name, assignor, key) in [
        ("range", "range", CLASSIC),
        ("cooperative-sticky", "cooperative-sticky", COOPERATIVE),
        ("consumer", "uniform", KIP_848),
    ] {
        let kafkas = |step: &str, member| recorded_events(&format!("/groups/group_{name}/{step}"), member);
        let mut cluster = Cluster::new(4);
        let a = cluster.join(&[key]);
        assert_eq!(cluster.events(a), kafkas("A_joins", "A"), "{name}");
        let b = cluster.join(&[key]);
        assert_eq!([cluster.events(a), cluster.events(b)], [kafkas("B_joins", "A"), kafkas("B_joins", "B")], "{name}");
        let group = cluster.group();
        assert_eq!((group.state.as_str(), group.assignor.as_str()), ("Stable", assignor));
        assert!(group.members.iter().any(|member| member.assignment == [t(2), t(3)]), "{group:?}");
        cluster.stop_polling(b);
        cluster.ok(b, CLOSE);
        cluster.settle();
        assert_eq!(
            [cluster.events(a), cluster.events(b)],
            [kafkas("B_closes", "A"), kafkas("B_closes", "B")],
            "{name}"
        );
        cluster.stop_polling(a);
        cluster.ok(a, Command::Unsubscribe);
        assert_eq!(cluster.events(a), kafkas("A_unsubscribes", "A")[..1], "{name}");
        assert_eq!(cluster.fails(a, poll(0)).to_string(), recorded("/groups/group_range/A_failed"));
        cluster.run(100);
        assert_eq!(cluster.group().state, "Empty");
        cluster.ok(a, subscribe("t"));
        cluster.poll(a);
        assert_eq!(cluster.events(a).last(), kafkas("A_joins", "A").last(), "{name}");
    }
}

#[test]
fn the_eager_sticky_assignor_remembers_assignments_through_user_data() {
    let sticky = [("partition.assignment.strategy", "org.apache.kafka.clients.consumer.StickyAssignor")];
    let mut cluster = Cluster::new(4);
    let a = cluster.join(&sticky);
    cluster.join(&sticky);
    // Without the previous assignment it would be 0 and 2.
    assert_eq!(cluster.call(a, Command::Assignment), Reply::Assignment(vec![t(0), t(1)]));
}

#[test]
fn auto_commit_before_a_rebalance_prevents_duplicates() {
    for key in [CLASSIC, COOPERATIVE, KIP_848] {
        let keys = [key, ("auto.commit.interval.ms", "1000000")];
        let mut cluster = Cluster::new(2);
        (0..2).for_each(|partition| cluster.produce(partition, 3));
        cluster.join(&keys);
        cluster.join(&keys);
        assert_eq!((cluster.consumed.len(), cluster.committed()), (6, vec![3, 3]), "{key:?}");
    }
}

#[test]
fn a_listener_can_seek_and_commit() {
    for key in [CLASSIC, KIP_848] {
        let mut cluster = Cluster::new(1);
        cluster.produce(0, 5);
        let consumer = cluster.subscriber(&[key, MANUAL]);
        cluster.manual_listeners.insert(consumer);
        let polling = cluster.submit(consumer, poll(8000));
        assert_eq!(cluster.wait(polling), Reply::Rebalance { event: RebalanceEvent::Assigned, partitions: vec![t(0)] });
        assert_eq!(cluster.call(consumer, Command::Position { partition: t(0) }), Reply::Offset(0));
        assert_eq!(cluster.fails(consumer, poll(0)).class, "ConcurrentModificationException");
        cluster.ok(consumer, Command::Seek { partition: t(0), to: SeekTo::Offset(3) });
        cluster.submit(consumer, Command::ListenerReturned);
        assert!(matches!(cluster.wait(polling), Reply::Polled { records, .. } if records[0].offset == 3));
        let closing = cluster.submit(consumer, CLOSE);
        assert_eq!(cluster.wait(closing), Reply::Rebalance { event: RebalanceEvent::Revoked, partitions: vec![t(0)] });
        cluster.ok(consumer, COMMIT_SYNC);
        cluster.submit(consumer, Command::ListenerReturned);
        assert_eq!((cluster.wait(closing), cluster.committed()), (Reply::Done, vec![5]));
    }
}

#[test]
fn a_consumer_that_exceeds_max_poll_interval_loses_its_partitions() {
    for key in [CLASSIC, KIP_848] {
        let mut cluster = Cluster::new(4);
        let a = cluster.join(&[key, MANUAL, ("max.poll.interval.ms", "8000")]);
        cluster.stop_polling(a);
        cluster.run(7900);
        assert_eq!(cluster.group().state, "Stable");
        cluster.run(200);
        assert_eq!(cluster.group().state, "Empty");
        cluster.join(&[key]);
        let refused = cluster.fails(a, COMMIT_SYNC);
        assert_eq!(refused.class, "CommitFailedException");
        if key == CLASSIC {
            assert_eq!(refused.to_string(), recorded("/groups/preparing_rebalance/commit_by_A_after_it_was_dropped"));
        }
        cluster.keep_polling(a);
        cluster.settle();
        assert_eq!(cluster.events(a)[..2], ["assigned [0, 1, 2, 3]", "lost [0, 1, 2, 3]"]);
        assert!(
            cluster
                .group()
                .members
                .iter()
                .map(|member| member.assignment.len())
                .eq([2, 2])
        );
    }
}

#[test]
fn a_member_paused_beyond_its_session_rejoins() {
    for key in [CLASSIC, COOPERATIVE, KIP_848] {
        let mut cluster = Cluster::new(1);
        let a = cluster.join(&[key]);
        cluster.fault(Fault::Pause(a));
        cluster.run(50_000);
        cluster.fault(Fault::Resume(a));
        cluster.settle();
        assert_eq!(cluster.events(a), ["assigned [0]", "lost [0]", "assigned [0]"], "{key:?}");
    }
}

#[test]
fn a_commit_fails_once_the_member_has_sent_join_group() {
    let mut cluster = Cluster::new(4);
    let a = cluster.join(&[COOPERATIVE, MANUAL]);
    cluster.stop_polling(a);
    cluster.join(&[COOPERATIVE]);
    cluster.ok(a, COMMIT_SYNC);
    cluster.ok(a, poll(0));
    let kafkas = recorded("/groups/commit_mid_rebalance_cooperative-sticky/poll_zero_then_commit");
    assert_eq!(cluster.fails(a, COMMIT_SYNC).to_string(), kafkas);
}

#[test]
fn a_static_member_restarts_without_a_rebalance() {
    for key in [CLASSIC, KIP_848] {
        let one = [key, ("group.instance.id", "one")];
        let mut cluster = Cluster::new(4);
        let a = cluster.join(&one);
        let b = cluster.join(&[key]);
        cluster.events(b);
        cluster.stop_polling(a);
        cluster.ok(a, CLOSE);
        let restarted = cluster.join(&one);
        assert_eq!(cluster.events(restarted), ["assigned [0, 1]"], "{key:?}");
        assert_eq!(cluster.events(b), [""; 0], "{key:?}");
    }
}

#[test]
fn a_duplicate_instance_id_fences_the_old_classic_member_or_the_new_kip_848_member() {
    for (key, fenced, class) in
        [(CLASSIC, 0, "FencedInstanceIdException"), (KIP_848, 1, "UnreleasedInstanceIdException")]
    {
        let mut cluster = Cluster::new(1);
        let members = [(); 2].map(|()| cluster.join(&[key, ("group.instance.id", "one")]));
        assert_eq!(cluster.events(members[fenced]).last().unwrap(), class);
        assert_eq!(cluster.events(members[1 - fenced]), ["assigned [0]"]);
    }
}

#[test]
fn a_pattern_follows_new_topics_new_partitions_and_deletions() {
    for key in [CLASSIC, COOPERATIVE, KIP_848] {
        let mut cluster = Cluster::new(1);
        cluster.create_topic("not", 1);
        let consumer = cluster.consumer(&[key, ("metadata.max.age.ms", "2000")]);
        cluster.ok(consumer, Command::Subscribe { to: SubscribeTo::Pattern("t\\d?".into()), listener: false });
        cluster.keep_polling(consumer);
        let assigned = |cluster: &mut Cluster| {
            cluster.settle();
            let Reply::Assignment(partitions) = cluster.call(consumer, Command::Assignment) else { panic!() };
            partitions
                .into_iter()
                .map(|partition| partition.topic)
                .collect::<Vec<_>>()
        };
        assert_eq!(assigned(&mut cluster), ["t"], "{key:?}");
        cluster.create_topic("t2", 1);
        assert_eq!(assigned(&mut cluster), ["t", "t2"], "{key:?}");
        cluster.admin(AdminCommand::create_partitions("t".into(), 2));
        assert_eq!(assigned(&mut cluster), ["t", "t", "t2"], "{key:?}");
        cluster.admin(AdminCommand::DeleteTopics { topics: vec!["t".into()] });
        assert_eq!(assigned(&mut cluster), ["t2"], "{key:?}");
    }
}

#[test]
fn a_changed_subscription_replaces_the_assignment() {
    for key in [CLASSIC, COOPERATIVE, KIP_848] {
        let mut cluster = Cluster::new(1);
        cluster.create_topic("u", 2);
        let consumer = cluster.join(&[key]);
        cluster.ok(consumer, subscribe("u"));
        cluster.settle();
        let mut events = cluster.events(consumer);
        events.retain(|event| event != "assigned []");
        assert_eq!(events, ["assigned [0]", "revoked [0]", "assigned [0, 1]"], "{key:?}");
    }
}

#[test]
fn poll_throws_what_the_coordinator_rejects() {
    let mut cluster = Cluster::new(1);
    cluster.join(&[("partition.assignment.strategy", "org.apache.kafka.clients.consumer.RoundRobinAssignor")]);
    let cases: [(Keys, &str); 3] = [
        (&[], "different_protocols"),
        (&[("session.timeout.ms", "5000")], "subscribe_with session.timeout.ms=5000"),
        (
            &[KIP_848, ("group.remote.assignor", "sticky")],
            "subscribe_with group.protocol=consumer=group.remote.assignor=sticky",
        ),
    ];
    for (keys, case) in cases {
        let consumer = cluster.subscriber(keys);
        assert_eq!(cluster.fails(consumer, poll(5000)).to_string(), recorded(&format!("/groups/{case}")));
    }
}

#[test]
fn invalid_subscriptions_are_refused() {
    let mut cluster = Cluster::new(1);
    let pattern = |text: &str| Command::Subscribe { to: SubscribeTo::Pattern(text.into()), listener: false };
    let assigned = cluster.assigned(&[]);
    let subscribed = cluster.subscriber(&[]);
    let assign = Command::Assign { partitions: vec![t(0)] };
    for (consumer, command) in [(assigned, subscribe("t")), (subscribed, assign), (subscribed, pattern("t"))] {
        let message = cluster.fails(consumer, command).message;
        assert_eq!(message, "Subscription to topics, partitions and pattern are mutually exclusive");
    }
    assert_eq!(cluster.fails(subscribed, subscribe(" ")).class, "IllegalArgumentException");
    assert_eq!(cluster.fails(subscribed, pattern("a)(b")).class, "PatternSyntaxException");
    let alone = cluster.consumer_without_group(&[]);
    for command in [subscribe("t"), COMMIT_SYNC, Command::CommitAsync { offsets: None }, Command::GroupMetadata] {
        assert_eq!(cluster.fails(alone, command).to_string(), recorded("/auto_commit/subscribe_without_group"));
    }
}
