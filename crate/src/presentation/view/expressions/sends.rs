//! The expression functions that follow records from `send()` to the log.
//!
//! Sends are numbered from 0, and that number is the *send id*. Lists such as `lost` consist of send ids, and functions
//! such as `values(lost)` map them to properties of the records.
//!
//! To bound its memory, a long run keeps only its recent sends, and counts the older ones (`is_summarized`).

use super::{list, text_or_null};
use crate::basics::ordered::BTreeSet;
use crate::presentation::history::accumulated::{SendState, TrackedSend};
use crate::presentation::history::observer::Observer;
use crate::presentation::history::observer::logs::Presence;
use crate::presentation::history::status::RecordStatus;
use crate::protocol::record::payload::display_text;
use crate::simulator::script::expression::{Context, Ids, SendObservation, Value};

/// Stands for an older send that is only counted, so that `count(lost)` stays right in a long run.
const UNKNOWN_SEND_ID: i64 = -1;

pub(super) fn id_list(observer: &Observer<'_>, wanted: Ids) -> Option<Vec<i64>> {
    let totals = || observer.logs().totals(observer.snapshot.lab);
    match wanted {
        // These lists need every send.
        Ids::Log | Ids::Landed | Ids::FailedButLanded if observer.history.is_summarized => None,
        Ids::Log => Some(ids_in_logs(observer).collect()),
        Ids::Landed => {
            let mut seen = BTreeSet::new();
            Some(ids_in_logs(observer).filter(|id| seen.insert(*id)).collect())
        }
        Ids::LandedTwice => Some(pad_with_unknown_ids(duplicate_ids(observer), totals().duplicates)),
        Ids::Lost => {
            let recent = ids_where(observer, &|send| observer.logs().is_lost(send.id));
            Some(pad_with_unknown_ids(recent, totals().lost))
        }
        Ids::FailedButLanded => {
            Some(ids_where(observer, &|send| send.state == SendState::Failed && observer.logs().is_in_log(send.id)))
        }
        _ => ids_recorded_by_programs(observer, wanted),
    }
}

/// A list that does not depend on the logs, such as the acknowledged sends. The clients' programs record what they
/// observe in their *measures*, which are a [`Context`] for evaluating expressions too.
fn ids_recorded_by_programs(observer: &Observer<'_>, wanted: Ids) -> Option<Vec<i64>> {
    Context::ids(observer.measures(), wanted)
}

/// Puts [`UNKNOWN_SEND_ID`] before `ids` until the list has `total` items.
fn pad_with_unknown_ids(ids: Vec<i64>, total: usize) -> Vec<i64> {
    let older_count = total.saturating_sub(ids.len());
    std::iter::repeat_n(UNKNOWN_SEND_ID, older_count).chain(ids).collect()
}

/// The send id of each record, in the order of the logs.
fn ids_in_logs(observer: &Observer<'_>) -> impl Iterator<Item = i64> {
    observer.logs().entries().filter_map(|entry| Some(entry.send? as i64))
}

/// The send id of each duplicate in the logs. A record that the application sent again counts as its first send.
fn duplicate_ids(observer: &Observer<'_>) -> Vec<i64> {
    let duplicates = observer
        .logs()
        .entries()
        .filter(|entry| entry.mark == Some(RecordStatus::Duplicate));
    let sends = duplicates.filter_map(|entry| observer.history.sends.get(entry.send?));
    sends.map(|send| send.original_id as i64).collect()
}

fn ids_where(observer: &Observer<'_>, is_wanted: &dyn Fn(&TrackedSend) -> bool) -> Vec<i64> {
    let sends = observer.history.sends.retained().iter();
    sends
        .filter(|send| is_wanted(send))
        .map(|send| send.id as i64)
        .collect()
}

/// A property of each of the sends with these ids. `reordered()`, `aborted()` and `open()` take no ids, and list
/// the ids of the records with that [`RecordStatus`].
pub(super) fn sends_value(observer: &Observer<'_>, wanted: SendObservation, ids: &[i64]) -> Option<Value> {
    // The conversion drops `UNKNOWN_SEND_ID`.
    let known_ids = || ids.iter().filter_map(|id| usize::try_from(*id).ok());
    let sends = known_ids().filter_map(|id| observer.history.sends.get(id));

    let ids_with_status = |status| {
        let entries = observer.logs().entries().filter(|entry| entry.mark == Some(status));
        list(entries.filter_map(|entry| Some(entry.send? as i64)))
    };
    match wanted {
        SendObservation::Values => Some(Value::Texts(known_ids().filter_map(|id| sent_value(observer, id)).collect())),
        SendObservation::Keys => Some(Value::Texts(sends.map(|send| text_or_null(&send.key)).collect())),
        SendObservation::Partitions => list(sends.filter_map(|send| Some(send.partition.as_ref()?.partition))),
        SendObservation::Offsets => list(known_ids().filter_map(|id| match observer.logs().presence(id)? {
            Presence::InLog(offset) => Some(offset),
            _ => None,
        })),
        SendObservation::Reordered => ids_with_status(RecordStatus::Reordered),
        SendObservation::Aborted => ids_with_status(RecordStatus::Aborted),
        SendObservation::Open => ids_with_status(RecordStatus::Open),
    }
}

/// The value of the record that was sent with this id.
fn sent_value(observer: &Observer<'_>, id: usize) -> Option<String> {
    if let Some(send) = observer.history.sends.get(id) {
        return Some(text_or_null(&send.value));
    }

    // A program lists a send a few events before its producer receives the call. Until then, the value comes from
    // the program's own list.
    let listed = observer.measures().sends.get(id)?;
    Some(display_text(listed.value.as_bytes()))
}
