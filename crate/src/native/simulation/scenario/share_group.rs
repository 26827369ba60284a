//! A share group, whose members accept, release, reject and renew records, outlast their locks, leave and crash.
//!
//! Each member's program is a [`Service`]. An admin client, the *supervisor*, controls the members with two labels: they
//! subscribe once it has reached `share_configured`, and stop once it has reached `share_done`.

use super::groups::{Service, indent, try_catch};
use super::{AUDITOR, EXPIRING_TOPIC, OUTPUT_TOPIC, SHARE_GROUP, Scenario, TABLE_TOPIC, TOPIC, Workload, pipeline};

const POLL: &str = "poll 300 ms\n";
const COMMIT: &str = "commit_sync\n  on error: print \"{class}\"\n";

impl Scenario {
    /// Broker keys with which locks and sessions expire, and the state topic is pruned, within a run.
    pub(super) fn share_config(&mut self) -> String {
        let partitions = self.one_of(&[1, 3]);
        let min_isr = self.one_of(&[1, 2]);
        let updates = self.one_of(&[0, 3, 500]);
        let lock = self.one_of(&[1000, 3000]);
        let deliveries = self.one_of(&[2, 5, 10]);
        let write_timeout = self.one_of(&[500, 5000]);
        format!(
            r#""share.coordinator.state.topic.num.partitions" = {partitions}
"share.coordinator.state.topic.replication.factor" = 3
"share.coordinator.state.topic.min.isr" = {min_isr}
"share.coordinator.state.topic.prune.interval.ms" = 2000
"share.coordinator.cold.partition.snapshot.interval.ms" = 3000
"share.coordinator.snapshot.update.records.per.snapshot" = {updates}
"share.coordinator.write.timeout.ms" = {write_timeout}
"group.share.initialize.retry.interval.ms" = 5000
"group.share.min.session.timeout.ms" = 2000
"group.share.session.timeout.ms" = 2000
"group.share.min.heartbeat.interval.ms" = 400
"group.share.heartbeat.interval.ms" = 400
"group.share.min.record.lock.duration.ms" = 1000
"group.share.record.lock.duration.ms" = {lock}
"group.share.delivery.count.limit" = {deliveries}
"group.share.partition.max.record.locks" = 100
"#
        )
    }

    /// Adds the members of the share group, their supervisor, and faults for the requests to the share coordinator.
    pub(super) fn share_group(&mut self, workload: Workload, partitions: u64) {
        let mut topics = vec![TOPIC];
        let mut all_partitions = partitions;
        let mut waits = "wait for recovery\n".to_owned();
        if workload == Workload::Pipeline {
            topics.push(OUTPUT_TOPIC);
            all_partitions += pipeline::PARTITIONS;
            waits += &format!("wait for {AUDITOR}\n");
        }
        if self.cleanup_config.is_some() {
            // These two have one partition each.
            topics.extend([TABLE_TOPIC, EXPIRING_TOPIC]);
            all_partitions += 2;
        }

        for index in 1..=self.one_of(&[2, 3]) {
            self.share_member(&format!("sharer{index}"), &topics.join(", "));
        }
        self.client("share_supervisor", "admin", &supervisor(&waits, all_partitions), "");
        self.inter_broker_faults(&["WriteShareGroupState", "WriteShareGroupState", "ReadShareGroupState"]);
    }

    fn share_member(&mut self, name: &str, topics: &str) {
        let mode = self.one_of(&["implicit", "explicit", "explicit"]);
        let (acknowledge, renew) = match mode {
            "explicit" => (self.acknowledgements(), "for each record:\n  acknowledge(renew)\n"),
            _ => (String::new(), ""),
        };

        let setup = format!("wait until reached(share_configured)\nsubscribe({topics})\n");
        let commit = self.one_of(&[COMMIT, COMMIT, "commit_async\n", ""]);
        let iteration = format!("{POLL}{acknowledge}{commit}");

        let crash_with_records = POLL;
        let clean_close = format!("{POLL}close\n");
        let stall_with_records = format!("{POLL}{}{acknowledge}{COMMIT}{iteration}", self.stall());
        let renewals = format!("{POLL}{renew}wait 600 ms\n").repeat(3) + &iteration.repeat(2);
        let endings = [crash_with_records, &clean_close, &stall_with_records, &renewals];
        let program =
            self.service(&Service { until: "share_done", setup: &setup, iteration: &iteration, endings: &endings });

        let acquire_mode = self.one_of(&["batch_optimized", "record_limit"]);
        let records = self.one_of(&[20, 500]);
        let request_timeout = self.one_of(&[1500, 30_000]);
        let config = format!(
            r#""group.id" = "{SHARE_GROUP}"
"share.acknowledgement.mode" = "{mode}"
"share.acquire.mode" = "{acquire_mode}"
"max.poll.records" = {records}
"max.poll.interval.ms" = 4000
"request.timeout.ms" = {request_timeout}
"default.api.timeout.ms" = 5000
"metadata.max.age.ms" = 3000
"#
        );

        self.client(name, "share-consumer", &program, &config);
        self.client_faults(name, &["ShareGroupHeartbeat", "ShareFetch", "ShareFetch", "ShareAcknowledge"]);
    }

    /// Rejects one offset, always releases another, and releases the records of one key once.
    fn acknowledgements(&mut self) -> String {
        format!(
            r#"for each record:
  if offset == {}:
    acknowledge(reject)
  else if offset == 7 or (key == "a3" and delivery_count == 1):
    acknowledge(release)
  else:
    acknowledge
"#,
            self.rng.below(20)
        )
    }
}

/// The supervisor's program. It configures the group, runs `waits`, and stops the group once that has no lag. It gives
/// up waiting after 90 seconds, because the reported lag comes from the stored state, which can stay behind the
/// leader's.
fn supervisor(waits: &str, partitions: u64) -> String {
    let settings = "share.auto.offset.reset=earliest, share.isolation.level=read_committed";
    let configure = try_catch(&format!("alter_config(group {SHARE_GROUP}, {settings})\nreach share_configured\n"), "");
    let no_lag = vec![0; partitions as usize];
    let check =
        try_catch(&format!("queue = group({SHARE_GROUP})\nif queue.lag == {no_lag:?}:\n  reach share_done\n"), "");

    let wait_for_config = format!("repeat until reached(share_configured):\n{}", indent(&configure));
    let check_unless_done = format!("if not reached(share_done):\n{}", indent(&(check + "wait 500 ms\n")));
    // 180 checks at intervals of 500 ms make the 90 seconds.
    let wait_for_no_lag = format!("repeat 180:\n{}", indent(&check_unless_done));
    format!("{wait_for_config}{waits}{wait_for_no_lag}reach share_done\nclose\n")
}
