//! A consumer group on the input topic, whose members join late, stall, leave and crash.
//!
//! Each member's program is a [`Service`], which is written in the script language of experiments. The members run
//! until the *supervisor*, an admin client, has seen all input consumed and reaches the label `done`.

use super::administration::SCRATCH_TOPIC;
use super::{Scenario, TOPIC};

const GROUP: &str = "g";
const MAX_POLL_INTERVAL_MS: u64 = 3000;

const CLASSIC_APIS: &[&str] = &["JoinGroup", "SyncGroup", "Heartbeat", "OffsetCommit", "OffsetFetch", "Fetch"];
const CONSUMER_APIS: &[&str] = &["ConsumerGroupHeartbeat", "OffsetCommit", "OffsetFetch", "Fetch"];

// The checker of ownership needs two things from a member's program. `LISTENER` installs a rebalance listener, whose
// calls show the member's partitions. `POLL` reads the group's generation after each poll.
pub(super) const LISTENER: &str = "  on assigned: assignments += 1\n";
pub(super) const POLL: &str = "poll 300 ms\nmembership = group_metadata()\n";

/// The settings that a group's members share.
#[derive(Clone, Copy)]
pub(super) struct Group {
    /// The protocols from which each member picks one. With both, the group migrates between them while it runs.
    protocols: &'static [&'static str],
    classic_assignor: &'static str,
}

/// The parts of a program that runs until a label is reached, and restarts after any exception.
pub(super) struct Service<'a> {
    /// The label that ends the last run.
    pub until: &'a str,
    /// The lines at the start of each run.
    pub setup: &'a str,
    /// The lines that each run repeats.
    pub iteration: &'a str,
    /// Each run but the last ends with one of these, and is then killed.
    pub endings: &'a [&'a str],
}

pub(super) fn indent(lines: &str) -> String {
    lines.lines().map(|line| format!("  {line}\n")).collect()
}

/// A `try` block whose `catch` prints the exception and runs `recovery`.
pub(super) fn try_catch(body: &str, recovery: &str) -> String {
    format!("try:\n{}catch:\n  print \"{{class}}: {{message}}\"\n{}", indent(body), indent(recovery))
}

impl Scenario {
    /// Broker keys for small internal topics, and for timeouts that expire within a run.
    pub(super) fn coordinator_config(&mut self) -> String {
        let partitions = self.one_of(&[1, 1, 2]);
        let min_isr = self.one_of(&[1, 2, 2]);
        let rebalance_delay = self.one_of(&[0, 300]);
        let assignment_interval = self.one_of(&[0, 1000]);
        let commit_timeout = self.one_of(&[500, 5000]);
        let roll = self.one_of(&[1500, 3_600_000]);
        format!(
            r#""min.insync.replicas" = {min_isr}
"log.roll.ms" = {roll}
"offsets.topic.num.partitions" = 1
"offsets.topic.replication.factor" = 3
"offsets.commit.timeout.ms" = {commit_timeout}
"group.initial.rebalance.delay.ms" = {rebalance_delay}
"group.min.session.timeout.ms" = 2000
"group.consumer.assignment.interval.ms" = {assignment_interval}
"group.consumer.min.session.timeout.ms" = 2000
"group.consumer.session.timeout.ms" = 2000
"group.consumer.min.heartbeat.interval.ms" = 400
"group.consumer.heartbeat.interval.ms" = 400
"transaction.state.log.num.partitions" = {partitions}
"transaction.state.log.replication.factor" = 3
"transaction.state.log.min.isr" = {min_isr}
"transaction.abort.timed.out.transaction.cleanup.interval.ms" = 500
"#
        )
    }

    pub(super) fn group(&mut self) -> Group {
        let protocols: [&[&str]; 5] =
            [&["classic"], &["classic"], &["consumer"], &["consumer"], &["classic", "consumer"]];
        let assignors = ["Range", "RoundRobin", "Sticky", "CooperativeSticky", "CooperativeSticky"];
        Group { protocols: self.one_of(&protocols), classic_assignor: self.one_of(&assignors) }
    }

    /// Adds a group whose members process every record at least once.
    pub(super) fn consumer_group(&mut self, partitions: u64) {
        let group = self.group();
        for index in 1..=self.one_of(&[2, 2, 3]) {
            self.at_least_once_member(&format!("member{index}"), group);
        }
        self.group_supervisor(partitions);
    }

    /// Adds a member that polls and commits in a loop.
    fn at_least_once_member(&mut self, name: &str, group: Group) {
        let topics = match self.rng.below(3) {
            0 if self.has_scratch_topic => format!("{TOPIC}, {SCRATCH_TOPIC}"),
            1 => format!("pattern \"{TOPIC}|{SCRATCH_TOPIC}\""),
            _ => TOPIC.to_owned(),
        };
        let on_revoked = self.one_of(&["", "  on revoked: commit_sync\n"]);
        let setup = format!("subscribe({topics})\n{LISTENER}{on_revoked}");

        let commit_call = self.one_of(&[Some("commit_sync"), Some("commit_sync"), Some("commit_async"), None]);
        let commits_automatically = commit_call.is_none();
        let config = format!("\"enable.auto.commit\" = {commits_automatically}\n\"auto.commit.interval.ms\" = 500\n");
        let commit = commit_call.map_or_else(String::new, |call| format!("{call}\n  on error: print \"{{class}}\"\n"));
        let iteration = format!("{POLL}{commit}");

        let crash_after_poll = POLL;
        let clean_close = "close\n";
        let stall_before_commit = format!("{POLL}{}{commit}{}", self.stall(), iteration.repeat(3));
        let resubscribe = format!("unsubscribe\n{setup}{}", iteration.repeat(3));
        let endings = [crash_after_poll, clean_close, &stall_before_commit, &resubscribe];

        let program = self.service(&Service { until: "done", setup: &setup, iteration: &iteration, endings: &endings });
        self.member(name, group, &program, &config);
    }

    /// Adds the supervisor. It waits until every acknowledged record of producer `a` is polled, and then until the group
    /// has no lag.
    fn group_supervisor(&mut self, partitions: u64) {
        let until_polled = "repeat every 500 ms until count(minus(by(ok, a), polled)) == 0:\n  wait 1 ms\n";
        // The lag is undefined if the scratch topic may be deleted.
        let until_committed = if self.has_scratch_topic { String::new() } else { wait_for_commits(partitions) };
        let program = format!("wait for reader\n{until_polled}{until_committed}reach done\nclose\n");
        self.client("supervisor", "admin", &program, "");
    }

    /// A pause that may exceed `max.poll.interval.ms` and `transaction.timeout.ms`.
    pub(super) fn stall(&mut self) -> String {
        format!("wait {} ms\n", MAX_POLL_INTERVAL_MS - 1000 + self.rng.below(3000))
    }

    /// Writes a service's program: up to two runs that end in a restart, and then a last run until the label.
    pub(super) fn service(&mut self, service: &Service<'_>) -> String {
        let setup = service.setup;
        let iteration = indent(service.iteration);
        let every = self.one_of(&[150, 300, 600]);
        let mut program = format!("wait {} ms\n", self.one_of(&[1, 1, 500, 3000]));

        for _ in 0..self.rng.below(3) {
            let times = 1 + self.rng.below(3000 / every);
            let ending = self.one_of(service.endings);
            program += &try_catch(&format!("{setup}repeat {times} every {every} ms:\n{iteration}{ending}"), "");
            program += &format!("restart after {} ms\n", self.one_of(&[1, 300, 2500]));
        }

        // The outer loop repeats the last run if an exception ends it before the label is reached.
        let until_label = format!("until reached({}):\n", service.until);
        let last_run = format!("{setup}repeat every {every} ms {until_label}{iteration}close\n");
        let restarting_run = try_catch(&last_run, "restart after 300 ms\n");
        format!("{program}repeat {until_label}{}", indent(&restarting_run))
    }

    /// Adds a member of the group, with random settings in addition to `config`, and faults for its requests.
    pub(super) fn member(&mut self, name: &str, group: Group, program: &str, config: &str) {
        let protocol = self.one_of(group.protocols);
        let poll_records = self.one_of(&[10, 500]);
        let request_timeout = self.one_of(&[1500, 30_000]);
        let mut config = format!(
            r#"{config}"group.id" = "{GROUP}"
"group.protocol" = "{protocol}"
"auto.offset.reset" = "earliest"
"max.poll.interval.ms" = {MAX_POLL_INTERVAL_MS}
"max.poll.records" = {poll_records}
"request.timeout.ms" = {request_timeout}
"default.api.timeout.ms" = 5000
"metadata.max.age.ms" = 3000
"#
        );

        // A cooperative member is never made static. If a static member restarts between the two rounds of a
        // cooperative rebalance, it does not trigger the second, in Kafka too. The partitions that it was to revoke
        // then have no owner.
        let is_cooperative = protocol == "classic" && group.classic_assignor == "CooperativeSticky";
        if self.rng.below(4) == 0 && !is_cooperative {
            config += &format!("\"group.instance.id\" = \"{name}\"\n");
        }

        if protocol == "classic" {
            config += &format!(
                r#""partition.assignment.strategy" = "org.apache.kafka.clients.consumer.{}Assignor"
"session.timeout.ms" = 2000
"heartbeat.interval.ms" = 400
"#,
                group.classic_assignor
            );
        } else {
            config += &format!("\"group.remote.assignor\" = \"{}\"\n", self.one_of(&["uniform", "range"]));
        }

        self.client(name, "consumer", program, &config);
        self.client_faults(name, if protocol == "classic" { CLASSIC_APIS } else { CONSUMER_APIS });
    }
}

/// An admin client's statement that waits until the group has committed all of its input.
pub(super) fn wait_for_commits(partitions: u64) -> String {
    format!("progress = group({GROUP}) until progress.lag == {:?}\n", vec![0; partitions as usize])
}
