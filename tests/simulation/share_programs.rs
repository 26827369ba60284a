//! Share consumers in experiment programs.

use std::sync::Arc;

use steplog::experiment::{Expected, Lab};
use steplog::internals::experiment::ClusterField;
use steplog::internals::script::Value;
use steplog::native::experiment::read;
use steplog::sim::NoTrace;

use crate::experiment_language::{TOPIC, client, experiment, measured};

const SHARE: &str = "share-consumer";
const GROUP: &str = "config = { \"group.id\" = \"g\" }\n";

#[test]
fn every_statement_prints_what_its_java_prints() {
    let experiment = read("share", "share.toml", include_str!("../java/share-statements.toml")).unwrap();
    let expected = experiment.facts[0].expected.clone();
    let mut lab = Lab::new(Arc::new(experiment), None).unwrap();
    lab.warm_up(&mut NoTrace).unwrap();
    lab.run(None, &mut NoTrace);
    let measures = lab.programs().measures();
    assert_eq!(Expected::Value(Value::Texts(measures.printed.iter().map(ToString::to_string).collect())), expected);
    assert!(measures.kept["handled"].contains(&(ClusterField::DeliveryCounts, Value::List(vec![1, 2]))));
    assert!(measures.kept["g"].contains(&(ClusterField::Lag, Value::List(vec![0]))));
}

#[test]
fn workers_keep_the_delivery_count_of_their_records() {
    let program = "workers.start(1)\nrepeat 2:\n  subscribe(t)\n  poll until 1 record\n  for each record:\n    \
                   workers.submit(1 ms)\n  workers.wait\n  restart";
    let clients = client("A", "admin", "alter_config(group g, share.auto.offset.reset=earliest)")
        + &client("P", "producer", "send(t, v)")
        + &client("C", SHARE, program)
        + GROUP;
    assert!(measured(&clients).kept["handled"].contains(&(ClusterField::DeliveryCounts, Value::List(vec![1, 2]))));
}

#[test]
fn what_a_client_lacks_is_an_error_with_the_fix() {
    for (kind, program, expected) in [
        (SHARE, "assign(t-0, earliest)", "use `subscribe(TOPIC)`"),
        (SHARE, "drain(t)", "use `subscribe(TOPIC)`"),
        (SHARE, "seek(t-0, 3)", "use `acknowledge(release)`"),
        (SHARE, "x = position(t-0)", "`kind = \"consumer\"`"),
        (SHARE, "commit_sync(t-0, 3)", "`commit_sync` without arguments"),
        (SHARE, "send_offsets", "commits no offsets"),
        (SHARE, "subscribe(pattern \"t.*\")", "list the topics"),
        (SHARE, "poll until caught up", "use `poll until 1 record`"),
        (SHARE, "subscribe(t)\n  on revoked: commit_sync", "no rebalance listener"),
        (SHARE, "commit_async\n  on ok: commits += 1", "use `commit_sync`"),
        (SHARE, "interceptor A:\n  on close: print \"x\"\nclose", "no interceptors"),
        (SHARE, "acknowledge", "below `for each record:`"),
        (SHARE, "print \"{delivery_count}\"", "below `for each record:`"),
        (SHARE, "for each record:\n  acknowledge(retry)", "one of accept, release, reject, renew"),
        (SHARE, "for each record:\n  acknowledge", "`\"share.acknowledgement.mode\" = \"explicit\"`"),
        (SHARE, "restart(auto.offset.reset=earliest)", "`alter_config(group g, share.auto.offset.reset=earliest)`"),
        (SHARE, "restart(share.delivery.count.limit=2)", "`alter_config(group g, share.delivery.count.limit=2)`"),
        (SHARE, "restart(group.id=null)", "You must provide a valid group.id"),
        ("consumer", "for each record:\n  acknowledge", "`kind = \"share-consumer\"`"),
        ("consumer", "for each record:\n  print \"{delivery_count}\"", "`kind = \"share-consumer\"`"),
        ("consumer", "for each record:\n  if delivery_count > 1:\n    handle", "`kind = \"share-consumer\"`"),
    ] {
        let error = experiment("", &[TOPIC, &client("C", kind, program), GROUP].concat()).expect_err(program);
        assert!(error.message.to_string().contains(expected), "{program}: {error}");
    }
}

#[test]
fn alter_config_tells_a_group_from_a_topic_named_group() {
    let file = |program| experiment("", &format!("[[topic]]\nname = \"group\"\n{}", client("A", "admin", program)));
    let java = file("alter_config(group, retention.ms=1)")
        .unwrap()
        .java("A")
        .unwrap()
        .complete;
    assert!(java.contains("Type.TOPIC"), "{java}");
    assert_eq!(file("alter_config(group h, a=1)").unwrap_err().message.to_string(), "no client has the group.id `h`");
}
