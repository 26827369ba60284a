//! Transactions and database rows in the view model. The figures are the facts recorded from Apache Kafka.

use serde_json::json;
use steplog::internals::view::{MarkKind, RecordStatus, RowView, Scene, ShownTraffic, WhyKind, WhyQuery, WhyReason};

use super::{cells, fields_of, final_scene, offsets, open, scene, scenes_at_visible};

#[test]
fn a_log_shows_its_markers_aborted_records_and_last_stable_offset() {
    let last_stable_offset = |scene: &Scene| scene.partitions[0].last_stable_offset;
    let marked = |scene: &Scene, mark| offsets(cells(&scene.partitions[0].replicas[0]), mark);
    let mut session = open("transaction-visibility");
    assert_eq!(last_stable_offset(&scene(&session)), None);
    let scenes = scenes_at_visible(&mut session, MarkKind::Appended);
    let written = scenes
        .iter()
        .map(|scene| (last_stable_offset(scene).unwrap(), marked(scene, RecordStatus::Open)));
    assert_eq!(written.collect::<Vec<_>>(), [(0, vec![0]), (0, vec![0, 1]), (3, vec![3])]);
    let end = final_scene(&mut session);
    assert_eq!((marked(&end, RecordStatus::CommitMarker), marked(&end, RecordStatus::AbortMarker)), (vec![2], vec![4]));
    assert_eq!((marked(&end, RecordStatus::Aborted), marked(&end, RecordStatus::Open)), (vec![3], vec![]));
    assert_eq!(last_stable_offset(&end), Some(5));
    let records = session.diagram().unwrap().records.iter();
    assert_eq!(
        records
            .map(|record| record.append_in_log(u64::MAX).unwrap().offset)
            .collect::<Vec<_>>(),
        [0, 1, 3]
    );
}

#[test]
fn why_names_the_marker_that_aborted_a_record() {
    let mut session = open("transaction-visibility");
    let end = final_scene(&mut session);
    let causes = end.partitions[0].replicas[0]
        .cells
        .iter()
        .flatten()
        .filter_map(|cell| {
            let query = WhyQuery {
                record: cell.record,
                partition: cell.partition.clone(),
                offset: cell.offset,
                ..Default::default()
            };
            let cause = session.why(&query).unwrap().cause?;
            Some((cell.offset, cause.reason, cause.fault.kind, json!(cause.fault.what)["offset"].as_i64()))
        });
    assert_eq!(causes.collect::<Vec<_>>(), [(Some(3), WhyReason::Aborted, WhyKind::AbortMarker, Some(4))]);
}

#[test]
fn the_coordinator_prepares_before_the_markers_and_completes_after_them() {
    let mut session = open("two-phase-commit");
    let transactions = scenes_at_visible(&mut session, MarkKind::Appended)
        .pop()
        .unwrap()
        .transactions;
    let [transaction] = &transactions[..] else { panic!("{transactions:?}") };
    assert_eq!((transaction.id.as_str(), transaction.state, transaction.partitions.len()), ("bank", "Ongoing", 2));
    assert_eq!(final_scene(&mut session).transactions[0].state, "CompleteCommit");
    let states = fields_of(&session, MarkKind::TransactionState, &["/transactionalId", "/state"]);
    let last_two = [json!(["bank", "PrepareCommit"]), json!(["bank", "CompleteCommit"])];
    assert!(states.as_array().unwrap().ends_with(&last_two), "{states}");
    let state = MarkKind::TransactionState;
    let marker = MarkKind::CommitMarker;
    let marks = session.sequence(None, 0..=i64::MAX, ShownTraffic::All).unwrap().marks;
    let kinds = marks
        .iter()
        .map(|mark| mark.kind)
        .filter(|kind| [state, marker].contains(kind));
    assert!(kinds.collect::<Vec<_>>().ends_with(&[state, marker, marker, state]));
}

#[test]
fn an_offset_sent_to_a_transaction_is_pending_until_it_commits() {
    let mut session = open("consume-transform-produce");
    let mut scenes = scenes_at_visible(&mut session, MarkKind::OffsetPending);
    scenes.push(final_scene(&mut session));
    let offsets = scenes.iter().map(|scene| &scene.groups[0].offsets[0]);
    let offsets: Vec<_> = offsets
        .map(|offset| (offset.committed, offset.pending, offset.lag))
        .collect();
    assert_eq!(offsets, [(None, Some(1), None), (Some(1), Some(2), Some(2)), (Some(1), None, Some(2))]);
}

#[test]
fn a_restarted_producers_records_are_shown_at_their_acknowledged_offsets() {
    let session = open("external-database");
    let acknowledged: Vec<_> = session
        .diagram()
        .unwrap()
        .records
        .iter()
        .filter(|record| record.ok.is_some())
        .collect();
    assert!(!acknowledged.is_empty());
    for record in acknowledged {
        assert_eq!(record.append_in_log(u64::MAX).map(|append| append.offset), record.ok.map(|ok| ok.offset));
    }
}

#[test]
fn the_database_keeps_the_row_of_an_aborted_kafka_transaction() {
    let end = final_scene(&mut open("external-database"));
    let keys = |table: &str| -> Vec<&str> {
        end.database
            .iter()
            .filter(|row| row.table == table)
            .map(|RowView { key, .. }| key.as_str())
            .collect()
    };
    assert_eq!(keys("naive_orders"), ["k0", "k1", "k1", "k2"]);
    assert_eq!(keys("stored_orders"), ["k0", "k1", "k2"]);
    assert!(end.clients.iter().all(|client| client.uncommitted_rows.is_empty()));
}
