//! Data directories written by release 0.1.0 open with every record and setting.

use steplog::node::{AdminCommand, ConfigResource, Reply};

use super::{consume, extract, produce_in_transaction, start};
use crate::broker_process::Broker;
use crate::clients::{Producer, administer};

const DIRECTORIES: [&str; 2] = ["data-clean-shutdown", "data-killed-with-internal-topics"];

fn written_records() -> Vec<String> {
    let records = (0..10).map(|offset| {
        let codec = ["none", "gzip", "snappy", "lz4", "zstd"][offset / 2];
        let index = offset % 2;
        format!("0 {offset} k{index} source=test {codec}-{index}{}", "-paid".repeat(8))
    });
    records.chain(["1 0   other".to_owned()]).collect()
}

fn setting(broker: &Broker, resource: ConfigResource, key: &str) -> String {
    match administer(&broker.address, AdminCommand::DescribeConfigs { resource }) {
        Reply::Configs(entries) => entries
            .into_iter()
            .find(|entry| entry.name == key)
            .unwrap()
            .value
            .unwrap(),
        other => panic!("{other:?}"),
    }
}

#[test]
fn a_released_directory_keeps_its_records_and_settings_and_accepts_writes() {
    for name in DIRECTORIES {
        let directory = extract("0.1.0", name);
        let broker = start(&directory, &[]);
        assert_eq!(consume(&broker, &["-C", "-t", "orders"]), written_records(), "{name}");
        let orders = || ConfigResource::Topic("orders".to_owned());
        assert_eq!(setting(&broker, orders(), "retention.ms"), "-1");
        assert_eq!(setting(&broker, orders(), "max.message.bytes"), "500000");
        assert_eq!(setting(&broker, ConfigResource::Broker(1), "message.max.bytes"), "2000000");
        let reply = Producer::start(&broker.address, &[]).send("orders", b"new");
        assert!(matches!(&reply, Some(Reply::Acked(metadata)) if metadata.offset == 10), "{name}: {reply:?}");
    }
}

#[test]
fn the_internal_topics_that_the_release_created_serve_groups_and_transactions() {
    let directory = extract("0.1.0", "data-killed-with-internal-topics");
    let group = ["-G", "billing", "-X", "auto.offset.reset=earliest", "orders"];
    assert_eq!(consume(&start(&directory, &[]), &group), written_records());

    let broker = start(&directory, &[]);
    produce_in_transaction(&broker, "orders", "1", "new");
    assert_eq!(consume(&broker, &group), ["1 1   new"], "the group resumes at its committed offsets");
}
