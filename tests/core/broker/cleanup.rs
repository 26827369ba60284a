//! When a broker applies retention, compaction and `flush.ms`, and how it treats the topics of release 0.1.0.

use steplog::disk::{Disk, MemoryDisk, Slice, read_file};
use steplog::node::{DeletionReason, Duration, Instant, Note, TopicPartition};
use steplog::record::{BatchBuilder, ProducerIdentity};
use steplog::wire::messages::delete_records::{
    DeleteRecordsPartition, DeleteRecordsRequest, DeleteRecordsResponse, DeleteRecordsTopic,
};
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, ProduceResponse, TopicProduceData};

use super::topic_changes::{BROKER, TOPIC, create, set};
use crate::support::shell::{Shell, WALL_MS, config};

const FAST: [(&str, &str); 4] = [
    ("log.initial.task.delay.ms", "500"),
    ("log.retention.check.interval.ms", "1000"),
    ("log.cleaner.backoff.ms", "1000"),
    ("log.segment.delete.delay.ms", "1000"),
];
const OPT_IN: &str = "steplog.cleanup.existing.topics";

fn create_with(shell: &mut Shell, topic: &str, configs: &[(&str, &str)]) {
    create(shell, topic);
    configs
        .iter()
        .for_each(|(key, value)| set(shell, TOPIC, topic, key, value));
}

/// A batch of 70 bytes with the current time.
fn produce(shell: &mut Shell, topic: &str, key: &str) {
    let mut batch = BatchBuilder::new();
    batch.append(WALL_MS + shell.now.0 as i64 / 1000, Some(key.as_bytes()), Some(b"v"), std::iter::empty());
    let records = Some(Slice::Bytes(batch.build(ProducerIdentity::NONE)));
    let partition = PartitionProduceData { index: 0, records, ..Default::default() };
    let topic = TopicProduceData { name: topic.to_string(), partition_data: vec![partition], ..Default::default() };
    let request = ProduceRequest { acks: -1, timeout_ms: 1000, topic_data: vec![topic], ..Default::default() };
    assert_eq!(shell.request::<ProduceResponse>(9, &request).responses[0].partition_responses[0].error_code, 0);
}

/// Advances to this many milliseconds after the start, and takes the notes about cleanup.
fn notes_until(shell: &mut Shell, ms: u64) -> Vec<Note> {
    shell.wait(Instant(ms * 1000).since(shell.now));
    let is_cleanup = |note: &Note| {
        use Note::{CleaningFailed, CleanupSuspended, LogCleaned, SegmentsDeleted};
        matches!(note, SegmentsDeleted { .. } | LogCleaned { .. } | CleaningFailed { .. } | CleanupSuspended { .. })
    };
    shell.notes.drain(..).filter(is_cleanup).collect()
}

fn partition(topic: &str) -> TopicPartition {
    TopicPartition { topic: topic.to_owned(), partition: 0 }
}

fn deleted(topic: &str, reason: DeletionReason, base_offsets: &[i64], bytes: u64) -> Note {
    Note::SegmentsDeleted { partition: partition(topic), reason, base_offsets: base_offsets.to_vec(), bytes }
}

#[test]
fn segments_expire_at_the_next_check_and_their_files_after_the_delay() {
    let mut shell = Shell::start(config(&FAST));
    create_with(&mut shell, "t", &[("retention.ms", "3000")]);
    produce(&mut shell, "t", "a");
    assert_eq!(notes_until(&mut shell, 3499), []);
    assert_eq!(notes_until(&mut shell, 3501), [deleted("t", DeletionReason::RetentionTime, &[0], 70)]);
    let file_exists = |shell: &Shell| shell.server.disk().exists("t-0/00000000000000000000.log.deleted");
    notes_until(&mut shell, 4499);
    assert!(file_exists(&shell));
    notes_until(&mut shell, 4501);
    assert!(!file_exists(&shell));
}

#[test]
fn a_dynamic_default_applies_to_an_idle_log_with_more_segments_than_one_turn_deletes() {
    let mut shell = Shell::start(config(&FAST));
    create_with(&mut shell, "t", &[("internal.segment.bytes", "100")]);
    (0..20).for_each(|_| produce(&mut shell, "t", "a"));
    assert_eq!(notes_until(&mut shell, 5000), []);
    set(&mut shell, BROKER, "", "log.retention.bytes", "140");
    assert_eq!(notes_until(&mut shell, 5501).len(), 2);
    assert_eq!(shell.server.state().topics[0].partitions[0].log_start_offset, 18);
}

#[test]
fn compaction_waits_for_the_minimum_lag_and_resumes_from_its_checkpoint() {
    let mut shell = Shell::start(config(&FAST));
    let configs = [("cleanup.policy", "compact"), ("internal.segment.bytes", "210"), ("min.compaction.lag.ms", "2500")];
    create_with(&mut shell, "t", &configs);
    ["a", "b", "a", "c"]
        .iter()
        .for_each(|key| produce(&mut shell, "t", key));
    assert_eq!(notes_until(&mut shell, 2999), []);
    let cleaned = Note::LogCleaned {
        partition: partition("t"),
        end_offset: 3,
        records_before: 3,
        records_after: 2,
        bytes_before: 210,
        bytes_after: 140,
    };
    assert_eq!(notes_until(&mut shell, 3001), [cleaned]);
    let mut disk = shell.kill();
    assert_eq!(read_file(&mut disk, "cleaner-offset-checkpoint").unwrap(), "0\n1\nt 0 3\n");
    assert_eq!(notes_until(&mut Shell::start_on(config(&FAST), disk, 2), 10_000), []);
}

#[test]
fn flush_ms_bounds_what_a_power_cut_loses() {
    let mut shell = Shell::start(config(&[]));
    create_with(&mut shell, "t", &[("flush.ms", "100")]);
    produce(&mut shell, "t", "a");
    let flushed_bytes = |shell: &Shell| {
        let mut disk = shell.server.disk().clone();
        disk.power_cut();
        read_file(&mut disk, "t-0/00000000000000000000.log").map_or(0, |bytes| bytes.len())
    };
    shell.wait(Duration::from_ms(99));
    assert_eq!(flushed_bytes(&shell), 0);
    shell.wait(Duration::from_ms(2));
    assert_eq!(flushed_bytes(&shell), 70);
}

pub(super) fn released_disk(release: &str, archive: &str) -> MemoryDisk {
    let directory = tempfile::tempdir().unwrap();
    let archive = format!("{}/tests/fixtures/release-{release}/{archive}.tar.gz", env!("CARGO_MANIFEST_DIR"));
    let tar = std::process::Command::new("tar")
        .args(["-xvzf", &archive, "-C"])
        .arg(directory.path())
        .output()
        .unwrap();
    let mut disk = MemoryDisk::new();
    for path in String::from_utf8(tar.stdout)
        .unwrap()
        .lines()
        .filter(|path| !path.ends_with('/'))
    {
        disk.replace(path.trim_start_matches("./"), &std::fs::read(directory.path().join(path)).unwrap())
            .unwrap();
    }
    disk
}

fn start_released(archive: &str, more: &[(&str, &str)]) -> Shell {
    let mut config = config(&[&FAST, more].concat());
    config.cluster_id = None;
    Shell::start_on(config, released_disk("0.1.0", archive), 1)
}

fn log_start_offset(shell: &Shell, topic: &str) -> i64 {
    shell
        .server
        .state()
        .topics
        .iter()
        .find(|state| state.name == topic)
        .unwrap()
        .partitions[0]
        .log_start_offset
}

#[test]
fn a_released_directory_loses_nothing_until_the_operator_opts_in() {
    for archive in ["data-clean-shutdown", "data-killed-with-internal-topics"] {
        let mut shell = start_released(archive, &[]);
        assert_eq!(notes_until(&mut shell, 1000), [], "retention.ms=-1 needs no warning");
        set(&mut shell, TOPIC, "orders", "retention.bytes", "0");
        create_with(&mut shell, "new", &[("retention.bytes", "0")]);
        produce(&mut shell, "new", "a");
        let suspended = Note::CleanupSuspended { topic: "orders".to_owned() };
        assert_eq!(notes_until(&mut shell, 5000), [suspended, deleted("new", DeletionReason::RetentionSize, &[0], 70)]);
        assert_eq!(log_start_offset(&shell, "orders"), 0);

        set(&mut shell, BROKER, "", OPT_IN, "true");
        notes_until(&mut shell, 6000);
        assert_eq!(log_start_offset(&shell, "orders"), 10);
    }
}

#[test]
fn compaction_of_a_released_topic_needs_the_same_setting_which_may_be_static() {
    for is_opted_in in [false, true] {
        let mut shell = start_released("data-clean-shutdown", &[(OPT_IN, &is_opted_in.to_string())]);
        set(&mut shell, TOPIC, "orders", "cleanup.policy", "compact");
        set(&mut shell, TOPIC, "orders", "internal.segment.bytes", "100");
        produce(&mut shell, "orders", "a");
        match notes_until(&mut shell, 5000)[..] {
            [Note::LogCleaned { records_before: 10, records_after: 2, .. }] => assert!(is_opted_in),
            [Note::CleanupSuspended { .. }] => assert!(!is_opted_in),
            ref other => panic!("{other:?}"),
        }
    }
}

#[test]
fn a_segment_that_was_active_during_delete_records_is_deleted_at_the_first_check_after_its_roll() {
    for policy in ["delete", "compact,delete", ""] {
        let mut shell = Shell::start(config(&[&FAST[..], &[("log.cleaner.enable", "false")]].concat()));
        let configs = [("retention.ms", "-1"), ("internal.segment.bytes", "150")];
        create_with(&mut shell, "t", &configs);
        (0..2).for_each(|_| produce(&mut shell, "t", "a"));
        let partitions = vec![DeleteRecordsPartition { offset: -1, ..Default::default() }];
        let topics = vec![DeleteRecordsTopic { name: "t".to_string(), partitions, ..Default::default() }];
        shell.request::<DeleteRecordsResponse>(2, &DeleteRecordsRequest { topics, ..Default::default() });
        set(&mut shell, TOPIC, "t", "cleanup.policy", policy);
        assert_eq!(notes_until(&mut shell, 2000), [], "{policy}: the active segment stays");
        produce(&mut shell, "t", "b");
        assert_eq!(notes_until(&mut shell, 2499), []);
        assert_eq!(
            notes_until(&mut shell, 2501),
            [deleted("t", DeletionReason::LogStartOffset, &[0], 140)],
            "{policy}"
        );
        assert_eq!(shell.server.state().topics[0].partitions[0].log_start_offset, 2);
    }
}
