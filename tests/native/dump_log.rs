//! `steplog dump-log` on real files.

use steplog::disk::{Disk, MemoryDisk};

use super::broker_process::{stderr, steplog};
use crate::support::kafka_directories::dump_log;

#[test]
fn a_file_larger_than_the_read_window_is_printed_like_one_in_memory() {
    let segment = include_bytes!("../fixtures/segments/indexed/00000000000000000000.log").repeat(12);
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("00000000000000000000.log");
    std::fs::write(&path, &segment).unwrap();
    let path = path.to_str().unwrap();
    let mut disk = MemoryDisk::new();
    disk.replace(path, &segment).unwrap();

    let output = steplog(&["dump-log", "--print-data-log", "--files", path]);
    let expected = dump_log(&mut disk, &format!("--print-data-log {path}"));
    assert_eq!((output.status.code(), stderr(&output)), (Some(0), expected.stderr));
    assert!(output.stdout == expected.stdout.as_bytes());
    assert_eq!(directory.path().read_dir().unwrap().count(), 1, "no lock file is created");
}

#[test]
fn help_lists_kafkas_flags_and_a_missing_file_fails() {
    let help = steplog(&["dump-log", "--help"]);
    assert!(help.status.success() && String::from_utf8_lossy(&help.stdout).contains("--offsets-decoder"));
    let missing = steplog(&["dump-log", "missing.log"]);
    assert_eq!(missing.status.code(), Some(1));
    assert!(stderr(&missing).starts_with("missing.log: No such file"), "{}", stderr(&missing));
}

#[test]
fn the_preallocated_indexes_of_an_empty_segment_are_empty() {
    let mut disk = MemoryDisk::new();
    disk.replace("0.log", &[]).unwrap();
    for path in ["0.index", "0.timeindex"] {
        disk.replace(path, &[0; 24]).unwrap();
        let dump = dump_log(&mut disk, path);
        assert_eq!((dump.stdout, dump.stderr), (format!("Dumping {path}\n{path} is empty.\n"), String::new()));
    }
}

#[test]
fn an_ignored_file_gets_a_hint() {
    assert!(stderr(&steplog(&["dump-log", "orders-0"])).contains("pass DIR/*.log"));
    assert!(stderr(&steplog(&["dump-log", "0.log.deleted"])).contains("a name without .deleted"));
}
