//! The cost of many partitions, counted in disk calls and in work per input, and what survives when disk work is deferred.

use steplog::disk::{Disk, MemoryDisk, Slice, read_file};
use steplog::internals::log::{Log, LogConfig, OpenOptions};
use steplog::node::{Duration, EffectKind, Note};
use steplog::record::{Batch, BatchBuilder, ProducerIdentity};
use steplog::wire::ErrorCode;
use steplog::wire::messages::create_partitions::{
    CreatePartitionsRequest, CreatePartitionsResponse, CreatePartitionsTopic,
};
use steplog::wire::messages::create_topics::{CreatableTopic, CreateTopicsRequest, CreateTopicsResponse};
use steplog::wire::messages::delete_topics::{DeleteTopicState, DeleteTopicsRequest, DeleteTopicsResponse};
use steplog::wire::messages::produce::{PartitionProduceData, ProduceRequest, ProduceResponse, TopicProduceData};

use super::deferring_disk::DeferringDisk;
use crate::support::shell::{Shell, WALL_MS, config};

/// The error code and message of each topic.
fn create(shell: &mut Shell<impl Disk>, topics: &[(&str, i32)]) -> Vec<(ErrorCode, Option<String>)> {
    let topic = |(name, num_partitions): &(&str, i32)| CreatableTopic {
        name: name.to_string(),
        num_partitions: *num_partitions,
        replication_factor: 1,
        ..Default::default()
    };
    let request = CreateTopicsRequest { topics: topics.iter().map(topic).collect(), ..Default::default() };
    let response: CreateTopicsResponse = shell.request(7, &request);
    response
        .topics
        .into_iter()
        .map(|topic| (ErrorCode(topic.error_code), topic.error_message))
        .collect()
}

fn delete(shell: &mut Shell<impl Disk>, name: &str) {
    let topics = vec![DeleteTopicState { name: Some(name.to_string()), ..Default::default() }];
    let response: DeleteTopicsResponse = shell.request(6, &DeleteTopicsRequest { topics, ..Default::default() });
    assert_eq!(response.responses[0].error_code, 0);
}

fn one_record(mut builder: BatchBuilder) -> bytes::Bytes {
    builder.append(WALL_MS, None, Some(b"x"), std::iter::empty());
    builder.build(ProducerIdentity::NONE)
}

/// One record to each of the first partitions.
fn produce(shell: &mut Shell<impl Disk>, topic: &str, partitions: i32) {
    let records = Some(Slice::Bytes(one_record(BatchBuilder::new())));
    let data = |index| PartitionProduceData { index, records: records.clone(), ..Default::default() };
    let partition_data = (0..partitions).map(data).collect();
    let topic_data = vec![TopicProduceData { name: topic.to_string(), partition_data, ..Default::default() }];
    let response: ProduceResponse = shell.request(11, &ProduceRequest { acks: 1, topic_data, ..Default::default() });
    assert!(
        response.responses[0]
            .partition_responses
            .iter()
            .all(|partition| partition.error_code == 0)
    );
}

fn start_deferring() -> Shell<DeferringDisk> {
    let mut shell = Shell::start_on(config(&[]), DeferringDisk::default(), 1);
    shell.server.disk_mut().blocking_calls = 0;
    shell
}

#[test]
fn creation_checkpoints_and_deletion_never_wait_for_the_disk_and_shutdown_waits_once() {
    let mut shell = start_deferring();
    create(&mut shell, &[("gone", 300), ("kept", 300)]);
    produce(&mut shell, "kept", 300);
    shell.wait(Duration::from_ms(61_000));
    delete(&mut shell, "gone");
    shell.wait(Duration::from_ms(61_000));
    assert!(
        shell
            .server
            .disk()
            .list("")
            .unwrap()
            .iter()
            .all(|name| !name.starts_with("gone"))
    );
    assert_eq!(shell.server.disk().blocking_calls, 0);
    shell.shut_down();
    // Then three checkpoints and the marker of a clean shutdown.
    assert_eq!(shell.server.disk().blocking_calls, 1 + 4);
}

#[test]
fn a_restart_waits_for_the_disk_equally_often_with_few_and_with_many_partitions() {
    let blocking_calls = |partitions| {
        let mut shell = start_deferring();
        create(&mut shell, &[("t", partitions)]);
        produce(&mut shell, "t", partitions);
        shell.shut_down();
        let after_shutdown = Shell::start_on(config(&[]), shell.server.disk().restarted(), 2);
        let after_kill = Shell::start_on(config(&[]), after_shutdown.server.disk().restarted(), 3);
        assert!(after_kill.listening);
        [after_shutdown, after_kill].map(|shell| shell.server.disk().blocking_calls)
    };
    assert_eq!(blocking_calls(100), blocking_calls(1));
}

#[test]
fn deleting_topics_one_by_one_does_not_rewrite_the_checkpoints_each_time() {
    let mut shell = start_deferring();
    let names: Vec<String> = (0..40).map(|number| format!("small{number}")).collect();
    create(
        &mut shell,
        &names
            .iter()
            .map(|name| (&**name, 1))
            .chain([("large", 1300)])
            .collect::<Vec<_>>(),
    );
    produce(&mut shell, "large", 1);
    shell.wait(Duration::from_ms(61_000));
    let one_write = std::mem::take(&mut shell.server.disk_mut().checkpoint_bytes);
    names.iter().for_each(|name| delete(&mut shell, name));
    assert!(shell.server.disk().checkpoint_bytes <= 2 * one_write);
    shell.shut_down();
    let high_watermarks = read_file(shell.server.disk_mut(), "replication-offset-checkpoint").unwrap();
    assert!(high_watermarks.starts_with(b"0\n1300\n"));
}

#[test]
fn a_deleted_log_leaves_the_durable_checkpoints_before_its_name_is_reused() {
    let mut shell = start_deferring();
    create(&mut shell, &[("orders", 1), ("other", 100)]);
    produce(&mut shell, "orders", 1);
    shell.wait(Duration::from_ms(6_000));
    let is_listed = |shell: &Shell<DeferringDisk>| {
        let checkpoint = read_file(&mut shell.server.disk().after_kill(), "replication-offset-checkpoint").unwrap();
        String::from_utf8_lossy(&checkpoint).contains("orders 0 1")
    };
    delete(&mut shell, "orders");
    assert!(is_listed(&shell));
    create(&mut shell, &[("orders", 1)]);
    assert!(!is_listed(&shell));
}

#[test]
fn recovery_corrects_a_leader_epoch_checkpoint_that_lagged() {
    let mut disk = DeferringDisk::default();
    let mut log = Log::create(&mut disk, "t-0", LogConfig::default(), WALL_MS).unwrap();
    let append = |log: &mut Log, disk: &mut DeferringDisk, epoch| {
        let batch = Batch::new(one_record(BatchBuilder::at(log.log_end_offset(), epoch))).unwrap();
        log.append_as_internal(disk, &batch, WALL_MS).unwrap();
    };
    append(&mut log, &mut disk, 1);
    // It led epoch 7 without records, and then replicates records of earlier epochs.
    log.assign_leader_epoch(&mut disk, 7).unwrap();
    disk.flush_directory("t-0").unwrap();
    [5, 5, 8]
        .into_iter()
        .for_each(|epoch| append(&mut log, &mut disk, epoch));
    let mut disk = disk.after_kill();
    assert_eq!(read_file(&mut disk, "t-0/leader-epoch-checkpoint").unwrap(), "0\n2\n1 0\n7 1\n");
    let options = OpenOptions { clean_shutdown: false, recovery_point: 1, log_start_offset: 0, now_ms: WALL_MS };
    let (recovered, _) = Log::open(&mut disk, "t-0", LogConfig::default(), options)
        .unwrap()
        .run(&mut disk)
        .unwrap();
    assert_eq!(recovered.leader_epochs().entries(), log.leader_epochs().entries());
}

#[test]
fn a_log_whose_topic_id_was_lost_in_a_power_cut_becomes_a_stray() {
    for blank in [&[][..], &[0; 43]] {
        let mut shell = Shell::start(config(&[]));
        create(&mut shell, &[("orders", 1)]);
        produce(&mut shell, "orders", 1);
        let mut disk = shell.kill();
        disk.replace("orders-0/partition.metadata", blank).unwrap();
        let shell = Shell::start_on(config(&[]), disk, 2);
        assert_eq!(
            shell
                .notes
                .iter()
                .filter(|note| matches!(note, Note::StrayLog { .. }))
                .count(),
            1
        );
        assert_eq!(shell.server.partition_ends("orders", 0).unwrap().log_end_offset, 0);
    }
}

#[test]
fn a_restart_loads_and_recreates_many_logs_in_slices() {
    let mut shell = Shell::start(config(&[]));
    create(&mut shell, &[("kept", 600), ("lost", 400)]);
    let mut disk: MemoryDisk = shell.kill();
    (0..400).for_each(|index| disk.remove(&format!("lost-{index}")).unwrap());
    let shell = Shell::start_on(config(&[]), disk, 2);
    let slices: Vec<_> = shell
        .effects
        .split(|effect| matches!(effect.kind, EffectKind::Slice(_)))
        .collect();
    let is_loaded = |kind: &EffectKind| matches!(kind, EffectKind::Note(Note::LogLoaded { .. }));
    assert_eq!(
        slices
            .iter()
            .position(|slice| slice.iter().any(|effect| is_loaded(&effect.kind))),
        Some(600 / 256)
    );
    let is_created = |kind: &EffectKind| matches!(kind, EffectKind::Note(Note::LogCreated { .. }));
    let created = slices
        .iter()
        .map(|slice| slice.iter().filter(|effect| is_created(&effect.kind)).count());
    assert_eq!((created.clone().sum(), created.max()), (400, Some(256)));
}

#[test]
fn flushes_of_many_partitions_are_started_a_limited_number_at_a_time() {
    let mut shell = Shell::start(config(&[("log.flush.interval.ms", "100")]));
    create(&mut shell, &[("many", 200)]);
    produce(&mut shell, "many", 200);
    shell.effects.clear();
    shell.wait(Duration::from_ms(200));
    let flushes: Vec<_> = shell
        .effects
        .iter()
        .filter(|effect| matches!(effect.kind, EffectKind::Flush { .. }))
        .collect();
    let at_once = flushes
        .iter()
        .filter(|effect| effect.because.now == flushes[0].because.now)
        .count();
    assert_eq!((flushes.len(), at_once), (3 * 200, 256));
}

#[test]
fn partitions_beyond_the_limit_of_a_broker_are_refused_until_others_are_deleted() {
    let mut shell = Shell::start(config(&[("steplog.max.partitions.per.broker", "10")]));
    let results = create(&mut shell, &[("a", 6), ("b", 5), ("c", 4)]);
    let codes: Vec<_> = results.iter().map(|(code, _)| *code).collect();
    assert_eq!(codes, [ErrorCode::NONE, ErrorCode::POLICY_VIOLATION, ErrorCode::NONE]);
    assert!(
        results[1]
            .1
            .as_ref()
            .unwrap()
            .starts_with("Broker 1 would have 11 partitions, but the limit is 10.")
    );
    let grow = |shell: &mut Shell| {
        let topics =
            vec![CreatePartitionsTopic { name: "c".into(), count: 10, assignments: None, ..Default::default() }];
        let response: CreatePartitionsResponse =
            shell.request(3, &CreatePartitionsRequest { topics, ..Default::default() });
        ErrorCode(response.results[0].error_code)
    };
    assert_eq!(grow(&mut shell), ErrorCode::POLICY_VIOLATION);
    delete(&mut shell, "a");
    assert_eq!(grow(&mut shell), ErrorCode::NONE);
}

#[test]
fn a_topic_whose_directory_exists_in_another_case_stays_offline() {
    let mut shell = start_deferring();
    shell.server.disk_mut().ignores_case = true;
    create(&mut shell, &[("Orders", 1)]);
    create(&mut shell, &[("orders", 1)]);
    assert!(
        shell
            .notes
            .contains(&Note::LogNameTaken { directory: "orders-0".to_owned() })
    );
    assert!(!shell.notes.iter().any(|note| matches!(note, Note::StrayLog { .. })));
    produce(&mut shell, "Orders", 1);
    delete(&mut shell, "orders");
    shell.wait(Duration::from_ms(61_000));
    assert!(shell.server.disk().exists("Orders-0/00000000000000000000.log"));
}
