//! Random combinations of faults, for many seeds.

use steplog::internals::raft::QuorumConfig;

use super::cluster::{Cluster, ms};
use super::snapshots::often_and_clean;

/// Injects kills, power cuts and link failures. Afterwards all nodes must converge without losing a committed record.
fn run_with_faults(voters: i32, observers: i32, seed: u64) {
    // Half of the seeds use frequent snapshots and short retention.
    let configure = if seed.is_multiple_of(2) { often_and_clean } else { |_: &mut QuorumConfig| {} };
    let mut cluster = Cluster::configured(voters, observers, seed, configure);
    let nodes = (voters + observers) as u64;
    for _ in 0..40 {
        let any = 1 + cluster.random(nodes) as i32;
        match cluster.random(12) {
            0 | 1 if cluster.nodes[&any].quorum.is_some() => {
                let power_cut = cluster.random(2) == 0;
                cluster.kill(any, power_cut);
                let after = ms(cluster.random(8000));
                cluster.start_later(any, after);
            }
            2 => cluster.isolate(&[any]),
            3 => {
                let other = 1 + cluster.random(nodes) as i32;
                cluster.cut.insert((any, other));
            }
            4 | 5 => cluster.cut.clear(),
            6 => cluster.flush_time = ms(1 + cluster.random(50)),
            _ => {
                // Every node that considers itself active appends, including stale leaders.
                let active: Vec<i32> = cluster
                    .nodes
                    .iter()
                    .filter(|(_, node)| node.is_active)
                    .map(|(id, _)| *id)
                    .collect();
                for id in active {
                    cluster.append(id);
                }
            }
        }
        let span = ms(cluster.random(1500));
        cluster.run_for(span);
    }
    cluster.cut.clear();
    let before = cluster.committed.clone();
    cluster.run_for(ms(8000));
    let leader = cluster.wait_for_leader();
    cluster.append(leader);
    cluster.run_until("agreement", Cluster::agrees);
    assert!(
        before
            .iter()
            .all(|(offset, number)| cluster.committed.get(offset) == Some(number))
    );
    assert!(cluster.committed.len() > before.len());
}

#[test]
fn no_committed_record_is_lost_whatever_happens_to_three_voters() {
    for seed in 0..40 {
        run_with_faults(3, 1, seed);
    }
}

#[test]
fn no_committed_record_is_lost_whatever_happens_to_five_voters() {
    for seed in 1000..1010 {
        run_with_faults(5, 0, seed);
    }
}
