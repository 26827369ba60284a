//! Automatic and manual commits, and the admin client's view of them.

use steplog::internals::sim::Fault;
use steplog::node::{AdminCommand, Command, Reply, SeekTo};

use super::cluster::*;

#[test]
fn auto_commit_happens_only_in_poll_and_close() {
    let seek = Command::Seek { partition: t(0), to: SeekTo::Offset(2) };
    let cases = [
        ("die_after_first_poll", 0, vec![]),
        ("die_after_interval_without_poll", 6000, vec![]),
        ("die_after_interval_and_poll", 6000, vec![poll(1000)]),
        ("close_after_first_poll", 0, vec![CLOSE]),
        ("close_with_auto_commit_off", 0, vec![CLOSE]),
        ("unsubscribe_after_first_poll", 0, vec![Command::Unsubscribe]),
        ("seek_then_close", 0, vec![seek, CLOSE]),
    ];
    for (case, wait_ms, commands) in cases {
        let mut cluster = Cluster::new(1);
        cluster.produce(0, 10);
        let consumer =
            cluster.subscriber(&[("max.poll.records", "5"), if case.ends_with("off") { MANUAL } else { CLASSIC }]);
        assert_eq!(cluster.poll(consumer), [0, 1, 2, 3, 4]);
        cluster.run(wait_ms);
        commands.into_iter().for_each(|command| cluster.ok(consumer, command));
        cluster.run(100);
        cluster.fault(Fault::Kill(consumer));
        assert_eq!(cluster.committed().pop(), recorded(&format!("/auto_commit/{case}/committed")).as_i64(), "{case}");
    }
}

#[test]
fn async_commits_keep_their_order_and_call_back_during_a_later_call() {
    let mut cluster = Cluster::new(1);
    let consumer = cluster.assigned(&[MANUAL]);
    // The first lookup of the coordinator fails, and would fail the commits.
    cluster.call(consumer, Command::Committed { partitions: vec![t(0)] });
    let calls = [7_i64, 3]
        .map(|offset| cluster.submit(consumer, Command::CommitAsync { offsets: Some(vec![(t(0), offset.into())]) }));
    cluster.run(2000);
    assert_eq!((cluster.committed(), cluster.reply(calls[0])), (vec![3], None));
    cluster.ok(consumer, poll(0));
    assert_eq!(calls.map(|call| cluster.reply(call)), [7, 3].map(|offset| Some(Reply::Offsets(vec![(t(0), offset)]))));
}

#[test]
fn a_retriable_error_times_out_commit_sync_and_fails_commit_async() {
    let mut cluster = Cluster::new(1);
    let consumer = cluster.assigned(&[MANUAL, ("default.api.timeout.ms", "3000")]);
    let offsets = Some(vec![(t(7), 2.into())]);
    let earlier = cluster.submit(consumer, Command::CommitAsync { offsets: offsets.clone() });
    assert_eq!(
        cluster.fails(consumer, Command::CommitSync { offsets }).to_string(),
        recorded("/offsets/commit_unknown_partition")
    );
    assert_eq!(failure(cluster.reply(earlier).unwrap()).class, "RetriableCommitFailedException");
    let negative = Command::CommitSync { offsets: Some(vec![(t(0), (-1).into())]) };
    assert_eq!(cluster.fails(consumer, negative).to_string(), recorded("/offsets/commit_negative"));
}

#[test]
fn the_admin_client_alters_offsets_only_while_the_group_is_empty() {
    let mut cluster = Cluster::new(2);
    cluster.produce(0, 5);
    let unknown = failure(cluster.admin(AdminCommand::DescribeGroup { group: "g".into() }));
    assert_eq!(unknown.to_string(), "GroupIdNotFoundException: Group g not found.");
    let alter = AdminCommand::AlterGroupOffsets { group: "g".into(), offsets: vec![(t(0), 3.into())] };
    assert_eq!(cluster.admin(alter.clone()), Reply::PartitionErrors(Vec::new()));
    let consumer = cluster.subscriber(&[MANUAL]);
    assert_eq!(cluster.poll(consumer), [3, 4]);
    let committed = cluster.call(consumer, Command::Committed { partitions: vec![t(0), t(1)] });
    assert_eq!(committed, Reply::CommittedOffsets(vec![(t(0), 3.into())]));
    let Reply::PartitionErrors(errors) = cluster.admin(alter) else { panic!("no result for the partitions") };
    // The Java library's `all()` writes the recorded message. `AdminOptions.out` has that.
    let kafkas = recorded("/groups/group_default/simple_commit_on_active_group");
    let (class, _) = kafkas.as_str().unwrap().split_once(':').unwrap();
    assert_eq!((&errors[0].0, errors[0].1.class), (&t(0), class));
}
