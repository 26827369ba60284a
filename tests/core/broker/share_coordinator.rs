//! Share groups in the two coordinators, where no recording reaches: failed appends, restarts and released directories.

use steplog::node::Duration;
use steplog::wire::messages::administration::update_features::{
    FeatureUpdateKey, UpdateFeaturesRequest, UpdateFeaturesResponse,
};
use steplog::wire::messages::delete_groups::{DeleteGroupsRequest, DeleteGroupsResponse};
use steplog::wire::messages::find_coordinator::{FindCoordinatorRequest, FindCoordinatorResponse};
use steplog::wire::messages::share::fetch::{FetchPartition, FetchTopic, ShareFetchRequest, ShareFetchResponse};
use steplog::wire::messages::share::heartbeat::{ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse};
use steplog::wire::messages::share::offsets::*;
use steplog::wire::messages::share::state::*;
use steplog::wire::{ErrorCode, Uuid};

use super::cleanup::released_disk;
use super::topic_changes::{TOPIC, create, set};
use crate::support::shell::{Shell, config};

const GROUP: i8 = 32;
const STATES: &str = "__share_group_state";
const ID: &str = "queue";

fn wait(shell: &mut Shell, seconds: u64) {
    shell.wait(Duration::from_ms(seconds * 1000));
}

/// A broker with the topic `orders`, and that topic's id.
fn start(settings: &[(&str, &str)]) -> (Shell, Uuid) {
    let mut shell = Shell::start(config(settings));
    create(&mut shell, "__consumer_offsets");
    let id = create(&mut shell, "orders");
    (shell, id)
}

fn restart(mut shell: Shell) -> Shell {
    shell.shut_down();
    wait(&mut shell, 5);
    let mut shell = Shell::start_on(config(&[]), shell.kill(), 2);
    wait(&mut shell, 1);
    shell
}

fn heartbeat(shell: &mut Shell, member_epoch: i32) -> ShareGroupHeartbeatResponse {
    let group_id = ID.into();
    let member_id = "m".into();
    let subscribed_topic_names = Some(vec!["orders".into()]);
    shell.request(
        1,
        &ShareGroupHeartbeatRequest { group_id, member_id, member_epoch, subscribed_topic_names, ..Default::default() },
    )
}

/// Sends two heartbeats, and returns the topic that the second one assigns.
fn assigned(shell: &mut Shell) -> Option<Uuid> {
    heartbeat(shell, 0);
    wait(shell, 2);
    heartbeat(shell, 0)
        .assignment
        .unwrap()
        .topic_partitions
        .pop()
        .map(|topic| topic.topic_id)
}

fn alter(shell: &mut Shell, start_offset: i64) -> ErrorCode {
    let partitions = vec![AlterShareGroupOffsetsRequestPartition { start_offset, ..Default::default() }];
    let topics =
        vec![AlterShareGroupOffsetsRequestTopic { topic_name: "orders".into(), partitions, ..Default::default() }];
    let request = AlterShareGroupOffsetsRequest { group_id: ID.into(), topics, ..Default::default() };
    ErrorCode(shell.request::<AlterShareGroupOffsetsResponse>(0, &request).responses[0].partitions[0].error_code)
}

fn read(shell: &mut Shell, topic_id: Uuid) -> PartitionState {
    let topics = vec![ReadStateData { topic_id, partitions: vec![ReadPartition::default()], ..Default::default() }];
    let request = ReadShareGroupStateRequest { group_id: ID.into(), topics, ..Default::default() };
    shell
        .request::<ReadShareGroupStateResponse>(0, &request)
        .results
        .remove(0)
        .partitions
        .remove(0)
}

fn delete_group(shell: &mut Shell) -> ErrorCode {
    let request = DeleteGroupsRequest { groups_names: vec![ID.into()], ..Default::default() };
    ErrorCode(shell.request::<DeleteGroupsResponse>(2, &request).results[0].error_code)
}

fn fail_state_appends(shell: &mut Shell, fails: bool) {
    set(shell, TOPIC, STATES, "max.message.bytes", if fails { "1" } else { "1000000" });
}

#[test]
fn a_directory_of_each_release_serves_a_share_group_without_settings() {
    for (release, archive) in [
        ("0.1.0", "data-clean-shutdown"),
        ("0.1.0", "data-killed-with-internal-topics"),
        ("0.2.0", "data-clean-shutdown"),
        ("0.2.0", "data-killed"),
    ] {
        let mut config = config(&[]);
        config.cluster_id = None;
        let mut shell = Shell::start_on(config, released_disk(release, archive), 1);
        let _: FindCoordinatorResponse =
            shell.request(3, &FindCoordinatorRequest { key: ID.into(), ..Default::default() });
        set(&mut shell, GROUP, ID, "share.auto.offset.reset", "earliest");
        let topic_id = assigned(&mut shell).unwrap();
        let request = ShareFetchRequest {
            group_id: Some(ID.into()),
            member_id: Some("m".into()),
            max_wait_ms: 500,
            max_records: 1,
            topics: vec![FetchTopic { topic_id, partitions: vec![FetchPartition::default()], ..Default::default() }],
            ..Default::default()
        };
        let response: ShareFetchResponse = shell.request(2, &request);
        let acquired = &response.responses[0].partitions[0].acquired_records[0];
        assert_eq!((acquired.first_offset, acquired.delivery_count), (0, 1), "{release} {archive}");
    }
}

#[test]
fn share_version_disables_and_enables_share_groups() {
    const UPGRADE: i8 = 1;
    const DOWNGRADE: i8 = 2;
    let (mut shell, _) = start(&[]);
    for (max_version_level, upgrade_type, update_error, heartbeat_error) in [
        (0, UPGRADE, ErrorCode::INVALID_UPDATE_VERSION, ErrorCode::NONE),
        (0, DOWNGRADE, ErrorCode::NONE, ErrorCode::UNSUPPORTED_VERSION),
        (2, UPGRADE, ErrorCode::INVALID_UPDATE_VERSION, ErrorCode::UNSUPPORTED_VERSION),
        (1, UPGRADE, ErrorCode::NONE, ErrorCode::NONE),
    ] {
        let update =
            FeatureUpdateKey { feature: "share.version".into(), max_version_level, upgrade_type, ..Default::default() };
        let request = UpdateFeaturesRequest { feature_updates: vec![update], ..Default::default() };
        assert_eq!(shell.request::<UpdateFeaturesResponse>(2, &request).error_code, update_error.0);
        assert_eq!(heartbeat(&mut shell, 0).error_code, heartbeat_error.0);
    }
}

#[test]
fn the_next_heartbeat_repeats_a_failed_initialization() {
    let (mut shell, id) = start(&[]);
    create(&mut shell, STATES);
    fail_state_appends(&mut shell, true);
    assert_eq!(assigned(&mut shell), None);
    fail_state_appends(&mut shell, false);
    assert_eq!(assigned(&mut shell), Some(id));
}

#[test]
fn an_interrupted_initialization_is_repeated_after_the_retry_interval() {
    let (mut shell, id) = start(&[("share.coordinator.state.topic.replication.factor", "3")]);
    assert_eq!(assigned(&mut shell), None);
    let mut shell = restart(shell);
    wait(&mut shell, 25);
    assert_eq!(assigned(&mut shell), None);
    wait(&mut shell, 5);
    assert_eq!(assigned(&mut shell), Some(id));
}

#[test]
fn a_group_stays_until_its_state_is_deleted() {
    let (mut shell, id) = start(&[]);
    assigned(&mut shell);
    heartbeat(&mut shell, -1);
    fail_state_appends(&mut shell, true);
    assert_eq!([alter(&mut shell, 3), delete_group(&mut shell)], [ErrorCode::UNKNOWN_SERVER_ERROR; 2]);
    let mut shell = restart(shell);
    // Past the check that deletes empty consumer groups.
    wait(&mut shell, 601);
    assert_eq!(read(&mut shell, id).error_code, 0);
    fail_state_appends(&mut shell, false);
    assert_eq!(delete_group(&mut shell), ErrorCode::NONE);
    assert_eq!(read(&mut shell, id).error_code, ErrorCode::INVALID_REQUEST.0);
    assert_eq!(restart(shell).server.groups(), []);
}

#[test]
fn a_late_duplicate_of_the_initialization_keeps_the_state_but_an_administrator_can_unset_it() {
    let (mut shell, topic_id) = start(&[]);
    create(&mut shell, STATES);
    alter(&mut shell, 7);
    let state_epoch = read(&mut shell, topic_id).state_epoch;
    let partitions = vec![InitializePartition { state_epoch, start_offset: -1, ..Default::default() }];
    let topics = vec![InitializeStateData { topic_id, partitions, ..Default::default() }];
    let request = InitializeShareGroupStateRequest { group_id: ID.into(), topics, ..Default::default() };
    assert_eq!(
        shell
            .request::<InitializeShareGroupStateResponse>(0, &request)
            .results[0]
            .partitions[0]
            .error_code,
        0
    );
    assert_eq!(read(&mut shell, topic_id).start_offset, 7);
    alter(&mut shell, -1);
    assert_eq!(read(&mut shell, topic_id).start_offset, -1);
}

#[test]
fn extreme_and_inverted_ranges_are_combined() {
    let (mut shell, topic_id) = start(&[]);
    assigned(&mut shell);
    let batch = |(first_offset, last_offset, delivery_count)| StateBatch {
        first_offset,
        last_offset,
        delivery_count,
        ..Default::default()
    };
    let state_batches = [(i64::MAX, i64::MAX, 2), (i64::MAX, i64::MIN, 3), (i64::MIN, i64::MAX, 1)]
        .map(batch)
        .into();
    let partitions = vec![WritePartition { state_epoch: -1, state_batches, ..Default::default() }];
    let topics = vec![WriteStateData { topic_id, partitions, ..Default::default() }];
    let _: WriteShareGroupStateResponse =
        shell.request(1, &WriteShareGroupStateRequest { group_id: ID.into(), topics, ..Default::default() });
    assert_eq!(read(&mut shell, topic_id).state_batches, [(0, i64::MAX - 1, 1), (i64::MAX, i64::MAX, 2)].map(batch));
}

#[test]
fn a_setting_of_the_group_is_clamped_when_the_brokers_bounds_change() {
    let (mut shell, _) = start(&[("group.share.max.heartbeat.interval.ms", "20000")]);
    set(&mut shell, GROUP, ID, "share.heartbeat.interval.ms", "20000");
    assert_eq!(heartbeat(&mut shell, 0).heartbeat_interval_ms, 20_000);
    assert_eq!(heartbeat(&mut restart(shell), 0).heartbeat_interval_ms, 15_000);
}
