//! Share groups whose partition leader or share coordinator fails.

use super::{THREE_BROKERS, THREE_RECORDS, check};

const LEADER: i32 = 1;
const COORDINATOR: i32 = 2;

/// Runs a share consumer's program once its group reads from the earliest offset.
fn scenario(state_replicas: &str, program: &str, rest: &str) -> String {
    format!(
        r#"{THREE_BROKERS}{THREE_RECORDS}
[cluster.config]
"offsets.topic.num.partitions" = 1
"share.coordinator.state.topic.num.partitions" = 1
"group.share.record.lock.duration.ms" = 60000
[[topic]]
name = "__share_group_state"
assignment = [{state_replicas}]
[[client]]
name = "setup"
kind = "admin"
program = """
alter_config(group g, share.auto.offset.reset=earliest)
wait until reached(sent)
wait 1 s
"""
[[client]]
name = "worker"
kind = "share-consumer"
config = {{ "group.id" = "g", "share.acknowledgement.mode" = "explicit" }}
program = """
wait for setup
subscribe(t)
{program}
"""
{rest}"#
    )
}

/// Accepts offset 1 and releases 0 and 2, so that the start offset alone does not describe the state.
const ACCEPT_ONE: &str = "for each record:
  if offset == 1:
    acknowledge(accept)
  else:
    acknowledge(release)
commit_sync";
const DRAIN: &str = "repeat 10:
  poll 4 s
  for each record:
    handle
    acknowledge(accept)";
const REDELIVERED: [(&str, &str); 2] = [("handled.offsets", "[0, 2]"), ("handled.delivery_counts", "[2, 2]")];

fn fault(kind: &str, node: i32, when: &str, end: &str) -> String {
    format!("[[fault]]\nkind = '{kind}'\nnode = {node}\nwhen = 'reached({when})'\n{end}\n")
}

#[test]
fn an_acceptance_and_delivery_counts_survive_the_loss_of_leader_and_coordinator() {
    let program = format!("poll until 3 records\n{ACCEPT_ONE}\nreach stored\nwait 15 s\n{DRAIN}");
    for (kind, nodes) in [("kill", &[LEADER][..]), ("shutdown", &[LEADER]), ("disk-lost", &[LEADER, COORDINATOR])] {
        let faults: String = nodes
            .iter()
            .map(|node| fault(kind, *node, "stored", "start_after = '12 s'"))
            .collect();
        check(&scenario("[2, 3, 1]", &program, &faults), &REDELIVERED);
    }
}

#[test]
fn an_acknowledgement_waits_for_the_next_coordinator_and_the_next_leader_reads_it() {
    let program =
        format!("poll until 3 records\nreach held\nwait 100 ms\n{ACCEPT_ONE}\nreach stored\nwait 15 s\n{DRAIN}");
    let faults =
        fault("kill", COORDINATOR, "held", "start_when = 'reached(stored)'") + &fault("kill", LEADER, "stored", "");
    check(&scenario("[2, 3, 1]", &program, &faults), &REDELIVERED);
}

/// The first write fails after 15 s. The consumer retries, which succeeds only while its lock lasts.
#[test]
fn an_acceptance_that_cannot_be_stored_is_rolled_back() {
    let accept = "for each record:\n  acknowledge(accept)\ncommit_async";
    let program = format!("poll until 3 records\nreach held\nwait 100 ms\n{accept}\nwait 80 s\n{DRAIN}");
    for (restart, redelivered) in [("start_after = '25 s'", "[]"), ("start_after = '75 s'", "[2, 2, 2]")] {
        let scenario = scenario("[2]", &program, &fault("kill", COORDINATOR, "held", restart));
        check(&scenario, &[("handled.delivery_counts", redelivered)]);
    }
}

/// The member's session with the first leader stays open, so only the loss of leadership unloads its state.
#[test]
fn a_broker_that_leads_again_reads_what_was_accepted_in_between() {
    let program = format!(
        "poll until 3 records\nfor each record:\n  acknowledge(release)\ncommit_sync\nreach released
wait 3 s\npoll until 3 records\n{ACCEPT_ONE}\nreach stored\nwait for mover\n{DRAIN}"
    );
    let mover = r#"
[[client]]
name = "mover"
kind = "admin"
program = """
wait until reached(released)
reassign(t-0, [2, 1, 3])
elect(t-0, preferred)
wait until reached(stored)
reassign(t-0, [1, 2, 3])
elect(t-0, preferred)
wait 1 s
"""
"#;
    check(&scenario("[3]", &program, mover), &[("handled.offsets", "[0, 2]"), ("handled.delivery_counts", "[3, 3]")]);
}

#[test]
fn an_aborted_transaction_larger_than_the_limit_on_records_in_flight_is_skipped() {
    let others = r#"
[[client]]
name = "limits"
kind = "admin"
program = """
alter_config(group g, share.isolation.level=read_committed)
alter_config(group g, share.partition.max.record.locks=100)
"""
[[client]]
name = "transactional"
kind = "producer"
config = { "transactional.id" = "x", "batch.size" = 300 }
program = """
wait until reached(sent)
init_transactions
begin_transaction
repeat 350:
  send(t, aborted{i})
flush
abort_transaction
begin_transaction
send(t, committed)
commit_transaction
"""
"#;
    check(&scenario("[2]", DRAIN, others), &[("handled.offsets", "[0, 1, 2, 354]")]);
}
