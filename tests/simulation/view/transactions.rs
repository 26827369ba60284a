//! Transactions and database rows in the view model. The figures are the facts recorded from Apache Kafka.

use steplog::view::{MarkKind, RowView};

use super::{final_state, open, states_at, texts};

#[test]
fn a_log_shows_its_markers_aborted_records_and_last_stable_offset() {
    let mut viewer = open("transaction-visibility");
    assert_eq!(viewer.state().logs, [None]);
    let written = states_at(&mut viewer, MarkKind::Appended).into_iter().map(|mut state| {
        let log = state.logs.remove(0).unwrap();
        (log.last_stable_offset, log.open)
    });
    assert_eq!(written.collect::<Vec<_>>(), [(0, vec![0]), (0, vec![0, 1]), (3, vec![3])]);
    let log = final_state(&mut viewer).logs.remove(0).unwrap();
    let markers: Vec<_> = log.markers.iter().map(|marker| (marker.offset, marker.committed)).collect();
    assert_eq!(markers, [(2, true), (4, false)]);
    assert_eq!((log.aborted, log.open, log.last_stable_offset), (vec![3], vec![], 5));
    assert_eq!(viewer.records().map(|(_, record)| record.offset(u64::MAX)).collect::<Vec<_>>(), [0, 1, 3]);
}

#[test]
fn the_coordinator_prepares_before_the_markers_and_completes_after_them() {
    let mut viewer = open("two-phase-commit");
    let state = states_at(&mut viewer, MarkKind::Appended).pop().unwrap();
    let [transaction] = &state.transactions[..] else { panic!("{state:?}") };
    assert_eq!((transaction.id.as_str(), transaction.state, transaction.partitions.len()), ("bank", "Ongoing", 2));
    assert_eq!(final_state(&mut viewer).transactions[0].state, "CompleteCommit");
    assert!(texts(&viewer, MarkKind::TransactionState).ends_with(&["bank: PrepareCommit", "bank: CompleteCommit"]));
    let (state, marker) = (MarkKind::TransactionState, MarkKind::CommitMarker);
    let kinds = viewer.story().marks.iter().map(|mark| mark.kind).filter(|kind| [state, marker].contains(kind));
    assert!(kinds.collect::<Vec<_>>().ends_with(&[state, marker, marker, state]));
}

#[test]
fn an_offset_sent_to_a_transaction_is_pending_until_it_commits() {
    let mut viewer = open("consume-transform-produce");
    let mut states = states_at(&mut viewer, MarkKind::OffsetPending);
    states.push(final_state(&mut viewer));
    let offsets = states.iter().map(|state| &state.groups[0].offsets[0]);
    let offsets: Vec<_> = offsets.map(|offset| (offset.committed, offset.pending, offset.lag)).collect();
    assert_eq!(offsets, [(None, Some(1), None), (Some(1), Some(2), Some(2)), (Some(1), None, Some(2))]);
}

#[test]
fn a_restarted_producers_records_are_shown_at_their_acknowledged_offsets() {
    let viewer = open("external-database");
    let acknowledged = viewer.story().records.iter().filter_map(|record| Some((record.ok?.1, record.offset(u64::MAX))));
    let (acked, shown): (Vec<i64>, Vec<i64>) = acknowledged.unzip();
    assert!(!acked.is_empty());
    assert_eq!(shown, acked);
}

#[test]
fn the_database_keeps_the_row_of_an_aborted_kafka_transaction() {
    let state = final_state(&mut open("external-database"));
    let keys = |table: &str| -> Vec<&str> {
        state.database.iter().filter(|row| row.table == table).map(|RowView { key, .. }| key.as_str()).collect()
    };
    assert_eq!(keys("naive_orders"), ["k0", "k1", "k1", "k2"]);
    assert_eq!(keys("stored_orders"), ["k0", "k1", "k2"]);
    assert!(state.applications.iter().all(|application| application.uncommitted_rows.is_empty()));
}
