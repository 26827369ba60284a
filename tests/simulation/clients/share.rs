//! The share consumer. The recorded scenarios are those of ShareGroups.java; `3x2` is offset 3 at its second delivery.

use serde_json::{Value, json};
use steplog::client::Client;
use steplog::internals::client::{ConfigError, ShareConsumerConfig};
use steplog::internals::sim::{Fault, ProcessId};
use steplog::node::AcknowledgeType::{Accept, Reject, Release, Renew};
use steplog::node::*;

use super::cluster::*;
use crate::process::{FRAGILE, Process};

const EXPLICIT: (&str, &str) = ("share.acknowledgement.mode", "explicit");
const RECORD_LIMIT: (&str, &str) = ("share.acquire.mode", "record_limit");
const TWO_PER_POLL: (&str, &str) = ("max.poll.records", "2");

/// What KafkaShareConsumer did in a scenario, with simple class names.
fn java(scenario: &str) -> Value {
    let mut text = include_str!("../../clients/recorded/expected/share_groups.json").to_owned();
    for package in ["java.lang.", "org.apache.kafka.common.", "errors.", "config."] {
        text = text.replace(&format!("\"{package}"), "\"");
    }
    serde_json::from_str::<Value>(&text).unwrap()["observed"][scenario].take()
}

fn as_recorded(exception: &Exception) -> Value {
    let mut value = json!({ "class": exception.class, "message": exception.message });
    if let Some(cause) = &exception.cause {
        value["cause"] = as_recorded(cause);
    }
    value
}

fn acknowledge(offset: i64, kind: AcknowledgeType) -> Command {
    Command::Acknowledge { partition: t(0), offset, kind }
}

fn subscribe(topic: &str) -> Command {
    Command::Subscribe { to: SubscribeTo::Topics(vec![topic.into()]), listener: false }
}

impl Cluster {
    /// One partition on each node. Group `g` has these settings, and starts at the earliest offset.
    fn for_share_group(nodes: i32, settings: Keys) -> Cluster {
        let mut cluster = Cluster::with(nodes, nodes, 2);
        let settings = settings.iter().chain(&[("share.auto.offset.reset", "earliest")]);
        let changes = settings
            .map(|(key, value)| (key.to_string(), Some(value.to_string())))
            .collect();
        let resource = ConfigResource::Group("g".into());
        assert_eq!(cluster.admin(AdminCommand::alter_configs(resource, changes)), Reply::Done);
        cluster
    }

    fn share_settings(&self, keys: Keys) -> Result<ShareConsumerConfig, ConfigError> {
        ShareConsumerConfig::parse(&self.keys(&[&[("group.id", "g")], keys].concat()))
    }

    fn member(&mut self, keys: Keys) -> ProcessId {
        let settings = self.share_settings(keys).unwrap();
        let member = self.client(|name| Client::share_consumer(name, settings, 1));
        self.ok(member, subscribe("t"));
        member
    }

    fn produce_batch(&mut self, count: usize) {
        let producer = self.producer(&[("linger.ms", "100")]);
        let calls: Vec<CallId> = (0..count).map(|_| self.submit(producer, send(0))).collect();
        calls
            .into_iter()
            .for_each(|call| assert!(matches!(self.wait(call), Reply::Acked(_))));
    }

    /// A call's result as it is recorded.
    fn result(&mut self, member: ProcessId, command: Command) -> Value {
        match self.call(member, command) {
            Reply::Done => "ok".into(),
            Reply::Acquired { records, delivery_counts, .. } => {
                let deliveries = records.iter().zip(delivery_counts);
                deliveries
                    .map(|(record, count)| format!("{}x{count}", record.offset))
                    .collect::<Vec<_>>()
                    .join(" ")
                    .into()
            }
            other => as_recorded(&failure(other)),
        }
    }

    /// Polls for less than the lock duration.
    fn deliveries(&mut self, member: ProcessId) -> Value {
        self.result(member, poll(20_000))
    }

    fn leader(&mut self) -> i32 {
        match self.admin(AdminCommand::DescribePartition { partition: t(0) }) {
            Reply::Partition(partition) => partition.leader,
            other => panic!("{other:?}"),
        }
    }
}

#[test]
fn a_commit_or_poll_accepts_implicitly_and_close_releases() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    let java = java("implicit");
    cluster.produce_batch(3);
    let member = cluster.member(&[TWO_PER_POLL]);
    assert_eq!(cluster.deliveries(member), java["a batch exceeds max.poll.records"]);
    assert_eq!(cluster.result(member, acknowledge(0, Accept)), java["acknowledge"]);
    assert_eq!(cluster.result(member, COMMIT_SYNC), java["commit"][0]);
    cluster.ok(member, COMMIT_SYNC);
    for label in ["second poll", "last poll before close"] {
        cluster.produce_batch(2);
        assert_eq!(cluster.deliveries(member), java[label]);
    }
    cluster.ok(member, CLOSE);
    assert_eq!(cluster.group().state, "Empty");
    let next = cluster.member(&[]);
    assert_eq!(cluster.deliveries(next), java["next member"]);
}

#[test]
fn explicit_acknowledgements_are_sent_by_commit_and_close() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    let java = java("explicit");
    cluster.produce_batch(5);
    let member = cluster.member(&[EXPLICIT]);
    assert_eq!(cluster.deliveries(member), java["first poll"]);
    cluster.ok(member, acknowledge(0, Release));
    assert_eq!(cluster.result(member, acknowledge(0, Accept)), java["acknowledge again before the commit"]);
    assert_eq!(cluster.deliveries(member), java["poll with unacknowledged records"]);
    for (offset, kind) in (1..).zip([Release, Reject, Release, Accept]) {
        cluster.ok(member, acknowledge(offset, kind));
    }
    assert_eq!(cluster.result(member, COMMIT_SYNC), java["commit"][0]);
    assert_eq!(cluster.result(member, acknowledge(0, Accept)), java["acknowledge again after the commit"]);
    assert_eq!(cluster.deliveries(member), java["second poll"]);
    cluster.ok(member, acknowledge(1, Accept));
    cluster.ok(member, CLOSE);
    let next = cluster.member(&[EXPLICIT]);
    assert_eq!(cluster.deliveries(next), java["after a close with one record accepted"]);
}

#[test]
fn misuse_throws_what_java_throws() {
    let mut cluster = Cluster::new(1);
    let java = java("misuse");
    let thrown = |settings: Result<ShareConsumerConfig, ConfigError>| match settings {
        Err(ConfigError::Thrown(exception)) => as_recorded(&exception),
        other => panic!("{other:?}"),
    };
    assert_eq!(thrown(ShareConsumerConfig::parse(&cluster.keys(&[]))), java["no group.id"]);
    for (label, expected) in java.as_object().unwrap() {
        if let Some(setting) = label.split_once('=') {
            assert_eq!(thrown(cluster.share_settings(&[setting])), *expected);
        }
    }
    let member = cluster.member(&[]);
    cluster.ok(member, Command::Unsubscribe);
    assert_eq!(cluster.deliveries(member), java["poll without a subscription"]);
    assert_eq!(cluster.result(member, subscribe("")), java["empty topic name"]);
    cluster.ok(member, CLOSE);
    assert_eq!(cluster.deliveries(member), java["poll after close"]);
    cluster.admin(AdminCommand::AlterGroupOffsets { group: "misuse".into(), offsets: vec![(t(0), 0.into())] });
    let member = cluster.member(&[("group.id", "misuse")]);
    assert_eq!(cluster.deliveries(member), java["the id of a consumer group"]);
}

#[test]
fn record_limit_splits_a_batch_and_nothing_is_fetched_ahead() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    let java = java("members");
    cluster.produce_batch(6);
    for index in 0..3 {
        let member = cluster.member(&[EXPLICIT, RECORD_LIMIT, TWO_PER_POLL]);
        assert_eq!(cluster.deliveries(member), java[format!("member {index}")]);
    }
}

#[test]
fn record_limit_acquires_from_one_leader_at_a_time() {
    for (mode, redelivered) in [("record_limit", 1), ("batch_optimized", 3)] {
        let mut cluster = Cluster::for_share_group(3, &[]);
        let keys = [("share.acquire.mode", mode), ("max.poll.records", "1")];
        let member = cluster.member(&keys);
        // The first record opens the sessions.
        cluster.produce(0, 1);
        assert_eq!(cluster.deliveries(member), "0x1");
        cluster.run(1000);
        (0..3).for_each(|partition| cluster.produce(partition, 1));
        cluster.deliveries(member);
        cluster.ok(member, CLOSE);
        let next = cluster.member(&keys);
        let polls = [(); 3].map(|()| cluster.deliveries(next).as_str().unwrap().to_owned());
        assert!(polls.iter().all(|poll| poll.len() == 3), "{mode}: {polls:?}");
        assert_eq!(polls.iter().filter(|poll| poll.ends_with("x2")).count(), redelivered, "{mode}: {polls:?}");
    }
}

#[test]
fn a_commit_fails_after_the_lock_has_expired() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    let java = java("expiry");
    cluster.produce_batch(2);
    let member = cluster.member(&[RECORD_LIMIT]);
    cluster.deliveries(member);
    cluster.run(31_000);
    assert_eq!(cluster.result(member, COMMIT_SYNC), java["commit after the lock expired"][0]);
    assert_eq!(cluster.deliveries(member), java["next poll"]);
}

#[test]
fn a_record_is_polled_again_only_if_its_renewal_succeeded() {
    for (scenario, enabled) in [("renew", "true"), ("renew-disabled", "false")] {
        let mut cluster = Cluster::for_share_group(1, &[("share.renew.acknowledge.enable", enabled)]);
        cluster.produce_batch(2);
        let member = cluster.member(&[EXPLICIT]);
        cluster.deliveries(member);
        cluster.ok(member, acknowledge(0, Renew));
        cluster.ok(member, acknowledge(1, Accept));
        assert_eq!(cluster.result(member, COMMIT_SYNC), java(scenario)["commit"][0]);
        assert_eq!(cluster.deliveries(member), java(scenario)["next poll"]);
    }
}

#[test]
fn renewals_in_polls_extend_the_lock_and_hold_back_new_records() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    cluster.produce(0, 2);
    let member = cluster.member(&[EXPLICIT, ("max.poll.records", "1")]);
    for kind in [Renew, Renew, Accept] {
        assert_eq!(cluster.deliveries(member), "0x1");
        cluster.run(12_000);
        cluster.ok(member, acknowledge(0, kind));
    }
    cluster.ok(member, COMMIT_SYNC);
    assert_eq!(cluster.deliveries(member), "1x1");
}

#[test]
fn markers_are_acknowledged_as_gaps() {
    for level in ["read_uncommitted", "read_committed"] {
        let mut cluster = Cluster::for_share_group(1, &[("share.isolation.level", level)]);
        let producer = cluster.producer(&[("transactional.id", "x")]);
        cluster.ok(producer, Command::Transaction(TransactionCommand::Init));
        for end in [TransactionCommand::Commit, TransactionCommand::Abort, TransactionCommand::Commit] {
            for command in
                [Command::Transaction(TransactionCommand::Begin), send(0), send(0), Command::Transaction(end)]
            {
                cluster.ok(producer, command);
            }
        }
        let member = cluster.member(&[]);
        assert_eq!(cluster.deliveries(member), java(&level.replace('_', "-"))["records"]);
        cluster.ok(member, COMMIT_SYNC);
        assert_eq!(json!(cluster.group())["share_offsets"][0][2], 0, "the lag with {level}");
    }
}

#[test]
fn a_corrupt_batch_is_rejected_and_thrown_between_its_neighbours() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    let producer = cluster.producer(&[]);
    for value in ["a", FRAGILE, "c"] {
        cluster.ok(producer, Command::Send(ProducerRecord { value: Some(value.into()), ..record(0) }));
    }
    let client = Client::share_consumer("member", cluster.share_settings(&[]).unwrap(), 1);
    let member = cluster.start("member", Process::CorruptingClient(client));
    cluster.ok(member, subscribe("t"));
    assert_eq!(cluster.deliveries(member), "0x1");
    assert_eq!(cluster.deliveries(member)["class"], "CorruptRecordException");
    assert_eq!(cluster.deliveries(member), "2x1");
    cluster.ok(member, CLOSE);
    let next = cluster.member(&[]);
    assert_eq!(cluster.deliveries(next), "2x2");
}

#[test]
fn a_member_leaves_after_max_poll_interval_and_rejoins_at_its_next_poll() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    let member = cluster.member(&[("max.poll.interval.ms", "3000")]);
    assert_eq!(cluster.deliveries(member), "");
    cluster.run(4000);
    assert_eq!(cluster.group().members, []);
    cluster.produce(0, 1);
    let other = cluster.member(&[]);
    assert_eq!(cluster.deliveries(other), "0x1");
    cluster.produce(0, 1);
    assert_eq!(cluster.deliveries(member), "1x1");
}

#[test]
fn a_member_opens_a_new_session_after_the_broker_restarts() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    let java = java("restart");
    cluster.produce_batch(4);
    let member = cluster.member(&[EXPLICIT]);
    let process = cluster.brokers[0];
    cluster.deliveries(member);
    for (offset, kind) in (0..).zip([Accept, Release, Reject, Accept]) {
        cluster.ok(member, acknowledge(offset, kind));
    }
    cluster.ok(member, COMMIT_SYNC);
    cluster.fault(Fault::Kill(process));
    cluster.fault(Fault::Start { process, boot: Duration::from_ms(1000) });
    assert_eq!(cluster.deliveries(member), java["after SIGKILL"]);
    cluster.ok(member, acknowledge(1, Accept));
    assert_eq!(cluster.result(member, COMMIT_SYNC), java["second commit"][0]);
}

#[test]
fn a_commit_fails_with_its_leader_and_the_next_leader_delivers_the_record() {
    for fault in [Fault::Kill, Fault::Pause, Fault::Shutdown] {
        let mut cluster = Cluster::for_share_group(3, &[]);
        cluster.produce(0, 2);
        let member = cluster.member(&[("max.poll.records", "1"), ("request.timeout.ms", "5000")]);
        assert_eq!(cluster.deliveries(member), "0x1");
        cluster.ok(member, COMMIT_SYNC);
        assert_eq!(cluster.deliveries(member), "1x1");
        let leader = cluster.leader();
        cluster.fault(fault(cluster.brokers[leader as usize - 1]));
        cluster.run(3000);
        cluster.fails(member, COMMIT_SYNC);
        // An acquisition is not stored, so the new leader does not count it.
        assert_eq!(cluster.result(member, poll(60_000)), "1x1");
        cluster.ok(member, COMMIT_SYNC);
    }
}

#[test]
fn a_commit_to_a_former_leader_is_not_retried() {
    let mut cluster = Cluster::for_share_group(3, &[]);
    cluster.produce(0, 1);
    let member = cluster.member(&[]);
    cluster.deliveries(member);
    let replicas = vec![cluster.leader() % 3 + 1];
    cluster.admin(AdminCommand::Reassign { partition: t(0), replicas: Some(replicas) });
    cluster.run(1000);
    let start = cluster.world.now();
    cluster.fails(member, COMMIT_SYNC);
    assert!(cluster.world.now().since(start).as_ms() < 100);
    assert_eq!(cluster.deliveries(member), "0x1");
}

#[test]
fn commit_and_close_keep_their_timeouts_and_close_ends_a_poll() {
    let mut cluster = Cluster::for_share_group(1, &[]);
    cluster.produce(0, 1);
    let member = cluster.member(&[("default.api.timeout.ms", "1000")]);
    cluster.deliveries(member);
    cluster.fault(Fault::Pause(cluster.brokers[0]));
    let start = cluster.world.now();
    assert_eq!(cluster.fails(member, COMMIT_SYNC).class, "TimeoutException");
    let polling = cluster.submit(member, poll(60_000));
    cluster.ok(member, Command::Close { timeout: Duration::from_ms(2000) });
    assert!(matches!(cluster.reply(polling), Some(Reply::Acquired { records, .. }) if records.is_empty()));
    assert!(cluster.world.now().since(start).as_ms() <= 3001);
}
