//! Consumers whose coordinator crashes or hangs.

use steplog::internals::sim::Fault;
use steplog::node::Duration;

use super::cluster::*;

#[test]
fn members_keep_their_partitions_and_commit_to_the_new_coordinator() {
    for key in [CLASSIC, KIP_848] {
        for fault in [Fault::Kill, Fault::Pause] {
            let mut cluster = Cluster::with(3, 1, 2);
            cluster.produce(0, 3);
            let consumer = cluster.join(&[key, MANUAL, ("request.timeout.ms", "5000")]);
            let old = cluster.group().coordinator;
            cluster.fault(fault(cluster.brokers[old as usize - 1]));
            cluster.ok(consumer, COMMIT_SYNC);
            // Longer than a session.
            cluster.run(50_000);
            assert_ne!(cluster.group().coordinator, old);
            assert_eq!((cluster.committed(), cluster.consumed.len()), (vec![3], 3));
            assert_eq!(cluster.events(consumer), ["assigned [0]"], "{key:?}");
        }
    }
}

#[test]
fn a_member_survives_the_restart_of_the_only_broker() {
    for key in [CLASSIC, KIP_848] {
        let mut cluster = Cluster::new(1);
        let consumer = cluster.join(&[key]);
        let process = cluster.brokers[0];
        cluster.fault(Fault::Kill(process));
        cluster.fault(Fault::Start { process, boot: Duration::from_ms(8000) });
        cluster.produce(0, 2);
        cluster.settle();
        assert_eq!((cluster.committed(), cluster.consumed.len()), (vec![2], 2));
        assert_eq!(cluster.events(consumer), ["assigned [0]"], "{key:?}");
    }
}

#[test]
fn close_returns_within_its_timeout_without_a_coordinator() {
    for key in [CLASSIC, KIP_848] {
        let mut cluster = Cluster::new(1);
        let consumer = cluster.join(&[key]);
        cluster.stop_polling(consumer);
        cluster.fault(Fault::Kill(cluster.brokers[0]));
        let start = cluster.world.now();
        cluster.ok(consumer, CLOSE);
        assert!(cluster.world.now().since(start).as_ms() <= 30_000);
    }
}
