//! At each `metadata.version`, a node writes only what Kafka can represent there. The expected levels and record
//! versions are those of `MetadataVersion` in Kafka 4.3.0.

use std::collections::BTreeSet;

use steplog::config::ServerConfig;
use steplog::disk::{Disk, MemoryDisk};
use steplog::internals::metadata::{MetadataRecord, MetadataVersion};
use steplog::node::{Duration, ExitReason};
use steplog::record::{BatchBuilder, Batches, ProducerIdentity};
use steplog::wire::messages::administration::scram::{
    AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse, ScramCredentialUpsertion,
};
use steplog::wire::messages::administration::update_features::{
    FeatureUpdateKey, UpdateFeaturesRequest, UpdateFeaturesResponse,
};
use steplog::wire::messages::api_versions::{ApiVersionsRequest, ApiVersionsResponse};
use steplog::wire::messages::broker_lifecycle::{BrokerRegistrationRequest, BrokerRegistrationResponse, Feature};
use steplog::wire::messages::create_topics::{
    CreatableReplicaAssignment, CreatableTopic, CreateTopicsRequest, CreateTopicsResponse,
};
use steplog::wire::messages::metadata::{MetadataRequest, MetadataResponse};
use steplog::wire::messages::metadata_records::FeatureLevelRecord;
use steplog::wire::{ErrorCode, Uuid, record_type};

use crate::support::shell::{CONTROLLER_LISTENER, Shell, config};

const METADATA_VERSION: &str = "metadata.version";
const ELR: &str = "eligible.leader.replicas.version";
const UPGRADE: i8 = 1;
const SAFE_DOWNGRADE: i8 = 2;

/// A node that takes a snapshot after every record.
fn formatted_with(features: &[(&str, i16)]) -> ServerConfig {
    let mut config = config(&[("metadata.log.max.record.bytes.between.snapshots", "1")]);
    config.features = features
        .iter()
        .map(|(name, level)| (name.to_string(), *level))
        .collect();
    config
}

fn start_at(level: i16) -> Shell {
    Shell::start(formatted_with(&[(METADATA_VERSION, level)]))
}

/// Creates two partitions, each with these replicas.
fn create_topic(shell: &mut Shell, replicas: &[i32]) {
    let assignments = (0..2).map(|partition_index| CreatableReplicaAssignment {
        partition_index,
        broker_ids: replicas.to_vec(),
        ..Default::default()
    });
    let topic = CreatableTopic {
        name: "orders".into(),
        num_partitions: -1,
        replication_factor: -1,
        assignments: assignments.collect(),
        ..Default::default()
    };
    let response: CreateTopicsResponse =
        shell.request(7, &CreateTopicsRequest { topics: vec![topic], ..Default::default() });
    assert_eq!(response.topics[0].error_code, 0, "{response:?}");
}

fn leaders(shell: &mut Shell) -> Vec<i32> {
    let response: MetadataResponse = shell.request(12, &MetadataRequest { topics: None, ..Default::default() });
    response.topics[0]
        .partitions
        .iter()
        .map(|partition| partition.leader_id)
        .collect()
}

/// The error message, if the request is refused.
fn update(shell: &mut Shell, levels: &[(&str, i16)], upgrade_type: i8) -> Option<String> {
    let updates = levels.iter().map(|(name, level)| FeatureUpdateKey {
        feature: name.to_string(),
        max_version_level: *level,
        upgrade_type,
        ..Default::default()
    });
    let request = UpdateFeaturesRequest { feature_updates: updates.collect(), ..Default::default() };
    shell.request::<UpdateFeaturesResponse>(2, &request).error_message
}

fn api_versions(shell: &mut Shell) -> ApiVersionsResponse {
    let request = ApiVersionsRequest {
        client_software_name: "test".into(),
        client_software_version: "1".into(),
        ..Default::default()
    };
    shell.request(4, &request)
}

/// The type and version of each record in the metadata files with this suffix.
fn written(disk: &MemoryDisk, suffix: &str) -> BTreeSet<(i16, i16)> {
    let files = disk
        .files()
        .filter(|(path, _)| path.starts_with("__cluster_metadata-0/") && path.ends_with(suffix));
    let batches = files.flat_map(|(_, bytes)| Batches::new(bytes)).map(Result::unwrap);

    let mut written = BTreeSet::new();
    for batch in batches.filter(|batch| !batch.is_control_batch()) {
        for record in batch.records().unwrap() {
            let (key, version, _) = record_type(&batch.bytes().slice_ref(record.unwrap().value.unwrap())).unwrap();
            written.insert((key, version));
        }
    }
    written
}

fn versions_of(written: &BTreeSet<(i16, i16)>, key: i16) -> Vec<i16> {
    written
        .iter()
        .filter(|(other, _)| *other == key)
        .map(|(_, version)| *version)
        .collect()
}

#[test]
fn the_log_and_the_snapshots_have_the_record_versions_of_their_level() {
    const REGISTER_BROKER: i16 = 0;
    const PARTITION: i16 = 3;
    const PARTITION_CHANGE: i16 = 5;
    const BEGIN_TRANSACTION: i16 = 23;
    const REGISTER_CONTROLLER: i16 = 27;

    for level in 7..=30 {
        let (broker_version, partition_version) = match level {
            7 => (1, 0),
            8..=16 => (2, 0),
            17..=22 => (3, 1),
            23..=29 => (3, 2),
            _ => (4, 2),
        };

        // The second broker sends no heartbeats, so it is fenced and its partitions change.
        let mut shell = start_at(level);
        shell.register_broker(2, 25093);
        create_topic(&mut shell, &[1, 2]);
        shell.wait(Duration::from_ms(12_000));
        let mut shell = Shell::start_on(formatted_with(&[]), shell.kill(), 2);
        shell.wait(Duration::from_ms(1000));
        assert_eq!(leaders(&mut shell), [1, 1], "{level}");

        let disk = shell.kill();
        let log = written(&disk, ".log");
        assert_eq!(versions_of(&log, PARTITION_CHANGE), [partition_version], "{level}");
        assert_eq!(log.contains(&(BEGIN_TRANSACTION, 0)), level >= 13, "{level}");
        for written in [log, written(&disk, ".checkpoint")] {
            assert_eq!(versions_of(&written, REGISTER_BROKER), [broker_version], "{level}");
            assert_eq!(versions_of(&written, PARTITION), [partition_version], "{level}");
            assert_eq!(written.contains(&(REGISTER_CONTROLLER, 0)), level >= 15, "{level}");
        }
    }
}

#[test]
fn a_new_cluster_has_only_the_features_of_its_level() {
    let finalized = |level| -> Vec<String> {
        let features = api_versions(&mut start_at(level)).finalized_features;
        features.into_iter().map(|feature| feature.name).collect()
    };
    assert_eq!(finalized(14), [METADATA_VERSION]);
    assert_eq!(finalized(25), ["group.version", METADATA_VERSION, "transaction.version"]);
}

#[test]
fn a_downgrade_stops_at_every_level_that_changed_the_format() {
    for level in 8..=30 {
        let refusal = update(&mut start_at(level), &[(METADATA_VERSION, level - 1)], SAFE_DOWNGRADE);
        assert_eq!(refusal.is_some(), [8, 11, 13, 14, 15, 17, 23, 30].contains(&level), "{level}: {refusal:?}");
    }
}

#[test]
fn eligible_leader_replicas_need_their_level_and_can_come_with_it() {
    let mut shell = start_at(14);
    create_topic(&mut shell, &[1]);
    let refusal = update(&mut shell, &[(ELR, 1)], UPGRADE).unwrap();
    assert!(refusal.ends_with("because it depends on metadata.version level 23"), "{refusal}");

    assert_eq!(update(&mut shell, &[(ELR, 1), (METADATA_VERSION, 30)], UPGRADE), None);
    let mut shell = Shell::start_on(formatted_with(&[]), shell.kill(), 2);
    shell.wait(Duration::from_ms(1000));
    assert_eq!(leaders(&mut shell), [1, 1]);
}

#[test]
fn no_upgrade_passes_the_levels_of_a_registered_broker() {
    let mut shell = start_at(14);
    let kafka_3_6 = Feature {
        name: METADATA_VERSION.into(),
        min_supported_version: 1,
        max_supported_version: 14,
        ..Default::default()
    };
    let registration = BrokerRegistrationRequest {
        broker_id: 2,
        cluster_id: shell.server.config().cluster_id.clone().unwrap(),
        incarnation_id: Uuid([2; 16]),
        features: vec![kafka_3_6],
        ..Default::default()
    };
    let response: BrokerRegistrationResponse = shell.request_at(CONTROLLER_LISTENER, 1, &registration);
    assert_eq!(response.error_code, 0);

    let refusal = update(&mut shell, &[(METADATA_VERSION, 15)], UPGRADE).unwrap();
    assert!(refusal.ends_with("Broker 2 only supports versions 1-14"), "{refusal}");
}

#[test]
fn every_level_that_is_listed_as_supported_can_be_set() {
    let mut shell = start_at(7);
    let mut supported = api_versions(&mut shell).supported_features;
    supported.sort_by_key(|feature| feature.name != METADATA_VERSION);
    assert!(supported.iter().any(|feature| feature.name == "kraft.version"));
    for feature in supported {
        for level in feature.min_version..=feature.max_version {
            assert_eq!(update(&mut shell, &[(&feature.name, level)], UPGRADE), None);
        }
    }
}

#[test]
fn scram_credentials_are_refused_below_their_level() {
    let upsertion =
        ScramCredentialUpsertion { name: "alice".into(), mechanism: 1, iterations: 4096, ..Default::default() };
    let request = AlterUserScramCredentialsRequest { upsertions: vec![upsertion], ..Default::default() };
    for (level, error) in [(10, ErrorCode::UNSUPPORTED_VERSION), (11, ErrorCode::NONE)] {
        let response: AlterUserScramCredentialsResponse = start_at(level).request(0, &request);
        assert_eq!(response.results[0].error_code, error.0);
    }
}

fn refusal(config: ServerConfig, disk: MemoryDisk) -> String {
    let files = |disk: &MemoryDisk| {
        disk.files()
            .map(|(path, bytes)| (path.to_owned(), bytes))
            .collect::<Vec<_>>()
    };
    let before = files(&disk);
    let shell = Shell::start_on(config, disk, 1);
    assert!(files(shell.server.disk()) == before, "the directory was changed");
    match shell.exit {
        Some((1, ExitReason::BadDirectory(why))) => why,
        other => panic!("{other:?}"),
    }
}

#[test]
fn levels_that_kafka_would_not_format_are_refused_untouched() {
    let why = refusal(formatted_with(&[(METADATA_VERSION, 22), (ELR, 1)]), MemoryDisk::new());
    assert!(why.contains("depends on metadata.version level 23"), "{why}");

    for (name, level) in [(METADATA_VERSION, 6), (METADATA_VERSION, 31), ("share.version", 2), ("other.version", 1)] {
        // Kafka's file, with one more record before its footer.
        let mut disk = crate::support::kafka_directories::disk("formatted/");
        let file = steplog::disk::read_file(&mut disk, "bootstrap.checkpoint").unwrap();
        let mut batches: Vec<_> = Batches::new(file).map(|batch| batch.unwrap().into_bytes()).collect();
        let record = FeatureLevelRecord { name: name.into(), feature_level: level, ..Default::default() };
        let value = MetadataRecord::from(record).encode(MetadataVersion::LATEST).unwrap();
        let mut batch = BatchBuilder::at(0, 0);
        batch.append(0, None, Some(&value), std::iter::empty());
        batches.insert(batches.len() - 1, batch.build(ProducerIdentity::NONE));
        disk.replace("bootstrap.checkpoint", &batches.concat()).unwrap();

        let why = refusal(config(&[]), disk);
        assert!(why.contains(&format!("this cluster has {name} {level}.")), "{why}");
    }
}
