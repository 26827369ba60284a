//! A node starts on directories that Apache Kafka wrote, and leaves what Kafka needs in them.

use steplog::config::ServerConfig;
use steplog::disk::{Disk, MemoryDisk, read_file};
use steplog::internals::metadata::MetadataRecord;
use steplog::node::{Duration, ExitReason};
use steplog::record::Batches;

use crate::support::kafka_directories::{RECORDING, copy, disk, dump_log};
use crate::support::shell::Shell;

const METADATA: &str = "__cluster_metadata-0";
const KAFKAS_SNAPSHOT: &str = "__cluster_metadata-0/00000000000000000045-0000000001.checkpoint";
const FORMAT_SNAPSHOT: &str = "__cluster_metadata-0/00000000000000000000-0000000000.checkpoint";

/// The keys of Kafka's `config/server.properties` that describe the node.
fn quickstart(more: &[(&str, &str)]) -> ServerConfig {
    let properties = [
        ("process.roles", "broker,controller"),
        ("node.id", "1"),
        ("controller.quorum.bootstrap.servers", "localhost:9093"),
        ("listeners", "PLAINTEXT://:9092,CONTROLLER://:9093"),
        ("advertised.listeners", "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093"),
        ("controller.listener.names", "CONTROLLER"),
        ("offsets.topic.num.partitions", "1"),
        ("transaction.state.log.num.partitions", "1"),
    ];
    let properties = properties
        .iter()
        .chain(more)
        .map(|(key, value)| (key.to_string(), value.to_string()));
    ServerConfig::from_properties(&properties.collect()).unwrap()
}

fn start(disk: MemoryDisk, more: &[(&str, &str)]) -> Shell {
    let mut shell = Shell::start_on(quickstart(more), disk, 1);
    shell.wait(Duration::from_ms(1000));
    assert!(shell.listening && shell.exit.is_none(), "{:?}", shell.exit);
    shell
}

/// Runs a node that snapshots after every record, and returns the dump of its latest snapshot.
fn our_snapshot(disk: MemoryDisk) -> String {
    let before = disk.list(METADATA).unwrap();
    let more = [("metadata.log.max.record.bytes.between.snapshots", "1"), ("metadata.max.retention.bytes", "1")];
    let mut disk = start(disk, &more).kill();
    let latest = disk
        .list(METADATA)
        .unwrap()
        .into_iter()
        .rfind(|name| name.ends_with(".checkpoint"))
        .unwrap();
    assert!(!before.contains(&latest));
    dump_log(&mut disk, &format!("--cluster-metadata-decoder {METADATA}/{latest}")).stdout
}

/// What follows `label` in each line that has it.
fn after<'a>(dump: &'a str, label: &str) -> Vec<&'a str> {
    dump.lines()
        .filter_map(|line| Some(line.split_once(label)?.1))
        .collect()
}

fn kafkas_dump(path: &str) -> &'static str {
    &RECORDING
        .dumps
        .iter()
        .find(|dump| dump.args.last().unwrap() == path)
        .unwrap()
        .stdout
}

fn refusal(disk: MemoryDisk, more: &[(&str, &str)]) -> String {
    let files = |disk: &MemoryDisk| {
        disk.files()
            .map(|(path, bytes)| (path.to_owned(), bytes))
            .collect::<Vec<_>>()
    };
    let before = files(&disk);
    let shell = Shell::start_on(quickstart(more), disk, 1);
    assert!(files(shell.server.disk()) == before, "the directory was changed");
    match shell.exit {
        Some((1, ExitReason::BadDirectory(why))) => why,
        other => panic!("{other:?}"),
    }
}

fn with_metadata_of(recording: &str) -> MemoryDisk {
    let mut disk = disk("used/");
    disk.remove(METADATA).unwrap();
    copy(recording, &mut disk);
    disk
}

#[test]
fn groups_transactions_and_compacted_topics_are_loaded() {
    let shell = start(disk("used/"), &[]);
    let offsets = |id: &str| {
        let group = shell
            .server
            .groups()
            .into_iter()
            .find(|group| group.group_id == id)
            .unwrap();
        group.offsets.iter().map(|(_, offset)| *offset).collect::<Vec<_>>()
    };
    // The offsets and states in Kafka's dumps of the two internal topics.
    assert_eq!([offsets("classic"), offsets("consumer"), offsets("in-transaction")], [[4], [4], [1]]);
    let mut states: Vec<_> = shell
        .server
        .transactions()
        .into_iter()
        .map(|id| (id.transactional_id, id.state))
        .collect();
    states.sort();
    assert_eq!(states, [("open".to_owned(), "Ongoing"), ("writer".to_owned(), "CompleteAbort")]);
    let orders = shell.server.partition_transactions("orders", 0).unwrap();
    assert_eq!((orders.last_stable_offset, orders.aborted.len()), (4, 1));
    assert_eq!(shell.server.partition_ends("compacted", 0).unwrap().log_end_offset, 7);
}

#[test]
fn a_compacted_log_keeps_its_records_after_an_unclean_shutdown_with_empty_checkpoints() {
    let mut disk = disk("used/");
    disk.remove(".kafka_cleanshutdown").unwrap();
    for name in ["recovery-point", "replication", "log-start", "cleaner"] {
        disk.replace(&format!("{name}-offset-checkpoint"), b"").unwrap();
    }
    disk.replace("compacted-0/leader-epoch-checkpoint", b"").unwrap();
    let shell = start(disk, &[]);
    assert_eq!(shell.server.partition_ends("compacted", 0).unwrap().log_end_offset, 7);
    let segment = "compacted-0/00000000000000000000.log";
    let ours = dump_log(&mut shell.kill(), segment).stdout;
    assert_eq!(after(&ours, "baseOffset"), after(kafkas_dump(&format!("used/{segment}")), "baseOffset"));
}

#[test]
fn our_snapshots_keep_the_voters_of_a_standalone_format() {
    let without = |names: &[&str]| {
        let mut disk = disk("used/");
        names.iter().for_each(|name| disk.remove(name).unwrap());
        disk
    };
    let kafkas = kafkas_dump(&format!("used/{KAFKAS_SNAPSHOT}"));
    // The records come from the snapshot that formatting wrote, from a later one, or from the log.
    for disk in [disk("formatted/"), without(&[FORMAT_SNAPSHOT]), without(&[FORMAT_SNAPSHOT, KAFKAS_SNAPSHOT])] {
        let ours = our_snapshot(disk);
        for label in ["[] KRaftVersion ", "[] KRaftVoters ", "USER_SCRAM_CREDENTIAL_RECORD"] {
            assert_eq!(after(kafkas, label).len(), 1);
            assert_eq!(after(&ours, label), after(kafkas, label));
        }
    }
}

#[test]
fn a_new_cluster_begins_with_the_records_that_kafka_formatted_it_with() {
    let segment = format!("{METADATA}/00000000000000000000.log");
    let ours = dump_log(&mut start(disk("formatted/"), &[]).kill(), &format!("--cluster-metadata-decoder {segment}"));
    let kafkas = RECORDING
        .dumps
        .iter()
        .rfind(|dump| dump.args.last() == Some(&format!("used/{segment}")))
        .unwrap();
    let first_transaction = |dump: &str| -> Vec<String> {
        let records = after(dump, "payload: ").into_iter();
        records
            .take_while(|record| !record.contains("END_TRANSACTION_RECORD"))
            .map(str::to_owned)
            .collect()
    };
    assert_eq!(first_transaction(&ours.stdout), first_transaction(&kafkas.stdout));
    assert_eq!(after(&ours.stdout, "USER_SCRAM_CREDENTIAL_RECORD").len(), 1);
}

#[test]
fn our_snapshots_keep_delegation_tokens() {
    let mut disk = disk("formatted/");
    copy("rare/", &mut disk);
    let label = "\"DELEGATION_TOKEN_RECORD\"";
    assert_eq!(after(&our_snapshot(disk), label), after(kafkas_dump("rare/bootstrap.checkpoint"), label)[..1]);
}

#[test]
fn a_cluster_with_acls_is_refused_untouched_until_they_are_removed() {
    let why = refusal(with_metadata_of("acls/"), &[]);
    assert!(why.contains("this cluster has ACLs (2), and steplog does not enforce ACLs"), "{why}");
    assert!(!our_snapshot(with_metadata_of("acls-removed/")).contains("ACCESS_CONTROL_ENTRY"));
}

#[test]
fn a_node_stops_when_an_acl_is_committed() {
    // In a real cluster the record comes from a Kafka controller. Here it is among the bootstrap records.
    let log = read_file(&mut disk("acls/"), &format!("{METADATA}/00000000000000000000.log")).unwrap();
    let acls = Batches::new(log).map(Result::unwrap).find(|batch| {
        let value = batch.records().unwrap().next().unwrap().unwrap().value.unwrap();
        matches!(MetadataRecord::decode(&batch.bytes().slice_ref(value)), Ok(MetadataRecord::AccessControlEntry(_)))
    });
    let mut disk = disk("formatted/");
    let bootstrap = read_file(&mut disk, "bootstrap.checkpoint").unwrap();
    disk.replace("bootstrap.checkpoint", &[acls.unwrap().into_bytes(), bootstrap].concat())
        .unwrap();
    let shell = Shell::start_on(quickstart(&[]), disk, 1);
    assert!(!shell.listening);
    assert!(
        matches!(&shell.exit, Some((1, ExitReason::BadDirectory(why))) if why.contains("has ACLs")),
        "{:?}",
        shell.exit
    );
}

#[test]
fn a_dynamic_quorum_with_other_voters_is_refused_untouched() {
    let voters = ("controller.quorum.voters", "1@localhost:9093,2@localhost:9193");
    let why = refusal(disk("used/"), &[voters]);
    assert!(why.contains("dynamic quorum whose voters are 1."), "{why}");
}
