//! The Files tab's data, on files that Apache Kafka wrote and on the lessons' simulated disks.

use std::num::NonZeroUsize;
use std::path::Path;

use serde_json::{Value as Json, json};
use steplog::experiment::{Lesson, Variant};
use steplog::internals::session::Session;
use steplog::internals::view::{DamageKind, Directory, Explanation, FileKind, SceneOptions};
use steplog::native::experiment;

const LOG: &str = "00000000000000000000.log";
const INDEX: &str = "00000000000000000000.index";
const ALL: NonZeroUsize = NonZeroUsize::MAX;

fn fixture(name: &str) -> Directory {
    let mut directory = Directory::default();
    for entry in Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/fixtures/segments")
        .join(name)
        .read_dir()
        .unwrap()
    {
        let entry = entry.unwrap();
        let bytes = std::fs::read(entry.path()).unwrap();
        directory.add(entry.file_name().to_str().unwrap(), bytes.clone().into(), bytes.len() as u64);
    }
    directory
}

fn single(name: &str, bytes: &[u8], size: usize) -> Directory {
    let mut directory = Directory::default();
    directory.add(name, bytes.to_vec().into(), size as u64);
    directory
}

fn values(directory: &Directory, file: &str, field: &str) -> Vec<String> {
    let fields = directory.part(file, 0).unwrap().fields.into_iter();
    fields
        .filter(|each| each.name == field)
        .map(|each| each.value)
        .collect()
}

#[test]
fn pages_list_the_batches_that_kafkas_dump_log_prints() {
    let directory = fixture("one-by-one");
    let dump = String::from_utf8(directory.bytes("00000000000000000000.log.dump.txt").unwrap().to_vec()).unwrap();
    let mut lines = dump.lines().filter(|line| line.starts_with("baseOffset"));
    let mut position = Some(0);
    while let Some(page) = position.and_then(|at| directory.page(LOG, at, NonZeroUsize::new(5).unwrap())) {
        for batch in &page.batches {
            let line = lines.next().unwrap();
            assert!(line.starts_with(&format!("baseOffset: {} lastOffset: {}", batch.base_offset, batch.last_offset)));
            let location =
                format!("position: {} CreateTime: {} size: {}", batch.position, batch.max_timestamp, batch.size);
            assert!(line.contains(&location) && batch.is_crc_valid, "{line}");
        }
        assert_eq!(page.damage, None);
        position = page.next;
    }
    assert_eq!(lines.next(), None);
}

#[test]
fn a_lookup_starts_at_the_index_entry_that_kafka_wrote() {
    let directory = fixture("indexed");
    let links = directory.part(INDEX, 0).unwrap().links;
    let entries: Vec<_> = links
        .iter()
        .take(4)
        .map(|link| (link.offset, link.position.unwrap()))
        .collect();
    assert_eq!(entries, [(32, 4214), (64, 8438), (96, 12662), (127, 16781)]);

    let lookup = directory.find_offset(70).unwrap();
    assert_eq!(lookup.index_entry.map(|entry| (entry.offset, entry.position)), Some((64, 8438)));
    assert_eq!(lookup.scanned, 7);
    assert_eq!(directory.find_offset(31).unwrap().index_entry, None);
    assert_eq!((directory.find_offset(-1), directory.find_offset(200)), (None, None));

    let batches = directory.page(LOG, 0, ALL).unwrap().batches;
    for batch in &batches {
        assert_eq!(directory.find_offset(batch.base_offset).unwrap().found.position, batch.position);
        let first = batches
            .iter()
            .find(|other| other.max_timestamp >= batch.max_timestamp)
            .unwrap();
        assert_eq!(directory.find_timestamp(batch.max_timestamp).unwrap().found.position, first.position);
    }
}

#[test]
fn snapshots_and_checkpoints_have_fields() {
    let directory = fixture("indexed");
    assert_eq!(values(&directory, "00000000000000000200.snapshot", "last_offset"), ["199"]);
    assert_eq!(values(&directory, "leader-epoch-checkpoint", "leader_epoch start_offset"), ["0 0", "2 200"]);
}

#[test]
fn a_segment_is_shown_up_to_its_damage() {
    let log = fixture("one-by-one").bytes(LOG).unwrap().to_vec();
    let summary = |bytes: &[u8], size| {
        let page = single(LOG, bytes, size).page(LOG, 0, ALL).unwrap();
        (page.total, page.damage.map(|damage| (damage.position, damage.kind)))
    };
    // Its first batches have 72 bytes each.
    for length in 73..144 {
        assert_eq!(summary(&log[..length], length), (1, Some((72, DamageKind::Incomplete))));
        assert_eq!(summary(&log[..length], log.len()), (1, None), "a file that is loaded in part is not damaged");
    }
    assert_eq!(summary(&[&log[..72], &[0; 100]].concat(), 172), (1, Some((72, DamageKind::InvalidHeader))));
    let mut changed = log[..144].to_vec();
    changed[140] ^= 1;
    let batches = single(LOG, &changed, 144).page(LOG, 0, ALL).unwrap().batches;
    assert_eq!(batches.iter().map(|batch| batch.is_crc_valid).collect::<Vec<_>>(), [true, false]);
    changed[72 + 16] = 1;
    assert_eq!(summary(&changed, 144), (1, Some((72, DamageKind::OldFormat))));
}

#[test]
fn fields_stay_inside_the_bytes_of_any_damaged_file() {
    let original = fixture("held");
    for file in original.files() {
        let bytes = original.bytes(&file.name).unwrap();
        let bytes = &bytes[..bytes.len().min(160)];
        for at in 0..bytes.len() {
            let changed = [&bytes[..at], &[!bytes[at]], &bytes[at + 1..]].concat();
            for damaged in [&bytes[..at], &changed] {
                let mut directory = original.clone();
                directory.add(&file.name, damaged.to_vec().into(), damaged.len() as u64);
                for position in [0, at, usize::MAX] {
                    let part = directory.part(&file.name, position).unwrap();
                    assert!(part.fields.iter().all(|field| field.end <= part.bytes.len()), "{} at {at}", file.name);
                }
                if file.kind != FileKind::Other {
                    let size = directory
                        .page(LOG, at, ALL)
                        .unwrap()
                        .batches
                        .iter()
                        .map(|batch| batch.size)
                        .sum();
                    let lookups = [directory.find_offset(1), directory.find_timestamp(1)];
                    assert!(
                        lookups
                            .into_iter()
                            .flatten()
                            .all(|lookup| lookup.found.position < size)
                    );
                }
            }
        }
    }
}

fn session(lesson: &Lesson, variant: &Variant) -> Session {
    let mut session = Session::new(lesson.clone(), None, &variant.choices).unwrap();
    assert!(session.work(&mut || false).unwrap().done);
    session
}

#[test]
fn the_storage_lessons_leave_the_same_files_as_on_apache_kafka() {
    let recorded: Json = serde_json::from_str(include_str!("../../oracle/facts/storage-lessons.json")).unwrap();
    for (name, by_knob) in recorded["stable"].as_object().unwrap() {
        let lesson = experiment::find_lesson(name).unwrap();
        for variant in &lesson.variants {
            let mut session = session(&lesson, variant);
            session.seek_event(u64::MAX).unwrap();
            let directory = session
                .directory(1, &format!("{}-0", variant.experiment.topics[0].name))
                .unwrap();
            let files = directory.files();
            let of_kind = |kind| {
                files
                    .iter()
                    .filter(move |file| file.kind == kind && !file.is_temporary)
            };
            let batches =
                || of_kind(FileKind::Log).flat_map(|file| directory.page(&file.name, 0, ALL).unwrap().batches);
            let links = |kind| of_kind(kind).flat_map(|file| directory.part(&file.name, 0).unwrap().links);
            let ours = json!({
                "segments": Json::from_iter(of_kind(FileKind::Log).map(|file| file.base_offset)),
                "segment_sizes": Json::from_iter(of_kind(FileKind::Log).map(|file| file.size)),
                "batch_sizes": Json::from_iter(batches().map(|batch| batch.size)),
                "offsets": Json::from_iter(batches().flat_map(|batch| batch.records).map(|record| record.offset)),
                "index_offsets": Json::from_iter(links(FileKind::Index).map(|link| link.offset)),
                "index_positions": Json::from_iter(links(FileKind::Index).map(|link| link.position)),
                "time_index_timestamps": Json::from_iter(links(FileKind::TimeIndex).map(|link| link.timestamp)),
                "time_index_offsets": Json::from_iter(links(FileKind::TimeIndex).map(|link| link.offset)),
            });
            let kafkas = by_knob[variant.choices.values().next().unwrap()].as_object().unwrap();
            for (key, expected) in kafkas.iter().filter(|(key, _)| *key != "facts") {
                assert_eq!(&ours[key], expected, "{key} of {name} with {:?}", variant.choices);
            }
        }
    }
}

#[test]
fn the_last_compaction_is_found_without_moving_the_position() {
    let lesson = experiment::find_lesson("compaction").unwrap();
    let mut session = session(&lesson, lesson.variant(&Default::default()).unwrap());
    session.seek_step(1).unwrap();
    assert!(session.last_compaction(1, "prices-0").unwrap().is_none());
    session.seek_step(2).unwrap();
    let position = (session.position().unwrap(), session.hash().unwrap());
    let states = session.last_compaction(1, "prices-0").unwrap().unwrap();
    assert_eq!(states.map(|directory| directory.find_offset(0).unwrap().found.offset), [0, 3]);
    assert_eq!((session.position().unwrap(), session.hash().unwrap()), position);
}

#[test]
fn a_step_that_names_a_missing_field_or_two_things_is_reported() {
    let text = include_str!("../../../book/experiments/batch-anatomy/experiment.toml");
    let read = |from, to| experiment::read_lesson("anatomy", "anatomy.toml", &text.replace(from, to));
    let error = read("batch = 0, field = \"batch_length\"", "batch = 0, offset = 0").unwrap_err();
    assert!(error.to_string().contains("`files` shows one thing"), "{error}");
    let lesson = read("field = \"batch_length\"", "field = \"length_of_batch\"").unwrap();
    let problems = Explanation::of(&lesson.variants[0], &SceneOptions::new(12, 8))
        .unwrap()
        .problem_texts();
    assert_eq!(problems, ["step 2: `files`: there is no field `length_of_batch`"]);
}
