//! What the recorded kcat session cannot show: typed lines, interrupts, several members and unsupported input.

use steplog::internals::node::ConsoleInput;
use steplog::internals::sim::Fault;

use super::cluster::{BOOTSTRAP, Cluster};

fn with_topic(partitions: u32) -> Cluster {
    let mut cluster = Cluster::new(1);
    cluster
        .run(&format!("kafka-topics --bootstrap-server localhost:9092 --create --topic t --partitions {partitions}"));
    cluster.environment.bootstrap = Some(BOOTSTRAP.to_owned());
    cluster
}

#[test]
fn typed_lines_reach_a_running_consumer() {
    let mut cluster = with_topic(1);
    let consumer = cluster.start("kcat -b kafka -t t");
    let producer = cluster.start("kcat -b kafka:1 -t t -P");
    cluster.sleep(1000);
    assert_eq!((cluster.prompt(consumer), cluster.prompt(producer)), ("", ">"));
    cluster.input(producer, ConsoleInput::Line("typed".into()));
    cluster.sleep(2000);
    assert_eq!(cluster.interrupt(producer).exit, Some(0));
    let output = cluster.interrupt(consumer);
    assert_eq!((output.stdout.as_str(), output.exit), ("typed\n", Some(0)));
    assert!(
        output
            .stderr
            .ends_with("[0] at offset 0\n% Reached end of topic t [0] at offset 1\n"),
        "{output:?}"
    );
}

#[test]
fn members_share_partitions_and_leave_on_interrupt() {
    let mut cluster = with_topic(2);
    let first = cluster.start("kcat -b kafka -G g t");
    cluster.sleep(3000);
    let second = cluster.start("kcat -b kafka -G g t");
    cluster.sleep(8000);
    cluster.run("echo a | kcat -b kafka -t t -p 0");
    cluster.run("echo b | kcat -b kafka -t t -p 1");
    cluster.sleep(1000);
    let outputs = [cluster.interrupt(first), cluster.interrupt(second)];
    assert!(outputs[0].stderr.contains("): revoked: t [0], t [1]\n"), "{outputs:?}");
    assert!(
        outputs
            .iter()
            .all(|output| output.stdout.len() == 2 && output.exit == Some(0)),
        "{outputs:?}"
    );
    let rest = cluster.run("kcat -b kafka -G g -X auto.offset.reset=earliest -e t");
    assert_eq!((rest.stdout.as_str(), rest.stderr.matches("Reached end").count()), ("", 2));
}

#[test]
fn unsupported_input_is_an_error_that_names_it() {
    let mut cluster = with_topic(1);
    for (args, name) in [
        ("-C -s avro", "-s"),
        ("-C --topic t", "--topic"),
        ("-C -o e@5", "e@5"),
        ("-C -c many", "many"),
        ("-C -X acks=1", "acks"),
        ("-C -X security.protocol=SASL_SSL", "SASL_SSL"),
        ("-L -X sasl.username=me", "sasl.username"),
        ("-P -X partitioner=fnv1a", "fnv1a"),
        ("-P -X transactional.id=a", "transactional.id"),
    ] {
        let output = cluster.run(&format!("kcat -b kafka -t t {args}"));
        assert!(output.exit == Some(1) && output.stderr.contains(name), "{args}: {output:?}");
    }
}

#[test]
fn every_mode_fails_without_a_broker() {
    let mut cluster = with_topic(1);
    cluster.fault(Fault::Kill(cluster.brokers[0]));
    for line in ["kcat -b k -L", "kcat -b k -Q -t t:0:-1", "kcat -b k -t t", "echo a | kcat -b k -t t"] {
        assert_eq!(cluster.run(line).exit, Some(1), "{line}");
    }
}
