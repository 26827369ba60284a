//! Files that steplog did not create are not removed or overwritten.

use std::path::{Path, PathBuf};

use rustix::process::Signal;
use steplog::node::{AdminCommand, Reply};

use super::broker_process::{Broker, stderr, steplog, wait_until};
use super::clients::{Producer, administer, create, read};
use super::logging::assert_logged;

const MINE: &str = "mine";
const ID: &str = "0123456789abcdef0123456789abcdef";

fn write(directory: &Path, name: &str) -> PathBuf {
    let path = directory.join(name);
    std::fs::create_dir_all(path.parent().unwrap()).unwrap();
    std::fs::write(&path, MINE).unwrap();
    path
}

fn is_intact(path: &Path) -> bool {
    std::fs::read_to_string(path).is_ok_and(|text| text == MINE)
}

fn start(directory: &Path) -> Broker {
    let log_dirs = format!("log.dirs={}", directory.display());
    Broker::start(&["--set", &log_dirs, "--set", "log.segment.delete.delay.ms=0", "--log-level", "info"])
}

/// Leaves the topic `t` with one record.
fn format(directory: &Path) {
    let mut broker = start(directory);
    create(&broker.address, "t", vec![1]);
    assert!(matches!(Producer::start(&broker.address, &[]).send("t", b"a"), Some(Reply::Acked(_))));
    broker.end(Some(Signal::TERM));
}

#[test]
fn a_start_removes_only_what_has_kafkas_names_and_logs_it() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path();
    write(data, "2024-01-15/a");
    std::fs::create_dir(data.join("empty-1")).unwrap();
    format(data);
    let foreign = [
        "to-delete/a",
        "ideas-for-the-future/a",
        "notes-1.old-delete/a",
        &format!("notes.{ID}-delete/a"),
        "file-to-delete",
        "backup-2024/a.deleted",
        "report-7",
        "t-0/notes.deleted",
        "t-0/notes.cleaned",
        "t-0/00000000000000000000.log.bak.deleted",
        "__cluster_metadata-0/mine.checkpoint.part",
    ]
    .map(|name| write(data, name));
    let leftovers = [
        &format!("old-0.{ID}-delete/00000000000000000000.log"),
        &format!("old-1.{ID}-future/00000000000000000000.log"),
        "t-0/00000000000000000007.log.deleted",
        "t-0/00000000000000000007.index.cleaned",
        "__cluster_metadata-0/00000000000000000007-00000000014711.checkpoint.part",
    ]
    .map(|name| write(data, name));

    let mut broker = start(data);
    broker.wait_for_log("old-1.0123456789abcdef0123456789abcdef-future");
    wait_until("the leftovers are gone", || leftovers.iter().all(|path| !path.exists()));
    assert_eq!(read(&broker.address, "t", 1), [b"a"]);
    let (_, log) = broker.end(Some(Signal::TERM));
    for path in foreign {
        assert!(is_intact(&path), "{}", path.display());
    }
    assert_eq!(data.join("backup-2024").read_dir().unwrap().count(), 1);
    assert!(is_intact(&data.join("2024-01-15/a")));
    assert_eq!(data.join("empty-1").read_dir().unwrap().count(), 0);
    assert_logged(&log, &["INFO", "Removed a directory", &format!("old-0.{ID}-delete")]);
    for name in ["to-delete", "backup-2024"] {
        assert_logged(&log, &["WARN", "Ignoring a directory", &format!("\"{name}\"")]);
    }
}

#[test]
fn deleting_a_topic_spares_a_directory_that_had_its_name_and_a_copy_of_its_partition() {
    let directory = tempfile::tempdir().unwrap();
    let data = directory.path();
    format(data);
    write(data, "notes-0/a");
    let copy = data.join("version-of-t-0");
    std::fs::create_dir(&copy).unwrap();
    for file in data.join("t-0").read_dir().unwrap().map(Result::unwrap) {
        std::fs::copy(file.path(), copy.join(file.file_name())).unwrap();
    }

    let broker = start(data);
    create(&broker.address, "notes", vec![1]);
    assert!(matches!(Producer::start(&broker.address, &[]).send("notes", b"a"), Some(Reply::Acked(_))));
    let topics = vec!["notes".to_owned(), "t".to_owned()];
    assert_eq!(administer(&broker.address, AdminCommand::DeleteTopics { topics }), Reply::Done);
    let ending_in = |suffix: &str| {
        let paths = data.read_dir().unwrap().map(|entry| entry.unwrap().path());
        paths
            .filter(|path| path.to_string_lossy().ends_with(suffix))
            .collect::<Vec<_>>()
    };
    wait_until("the topics are gone", || {
        ["/t-0", "/notes-0", "-delete"]
            .iter()
            .all(|end| ending_in(end).is_empty())
    });
    let [stray] = ending_in("-stray").try_into().unwrap();
    assert!(is_intact(&stray.join("a")));
    assert!(copy.join("00000000000000000000.log").metadata().unwrap().len() > 0);
}

#[test]
fn commands_that_choose_file_names_do_not_overwrite_other_files() {
    for (arguments, name) in
        [(&["cluster", "2", "--directory"], "node-2.properties"), (&["java", "hello", "--out"], "HelloApp.java")]
    {
        let directory = tempfile::tempdir().unwrap();
        let file = write(directory.path(), name);
        let output = steplog(&[&arguments[..], &[directory.path().to_str().unwrap()]].concat());
        assert_eq!(output.status.code(), Some(2));
        assert!(stderr(&output).contains(name) && stderr(&output).contains("overwritten"), "{}", stderr(&output));
        assert!(is_intact(&file));
        assert!(!directory.path().join("node-1.properties").exists());
    }
}

#[test]
fn java_replaces_its_own_files_and_keeps_an_edited_one() {
    let directory = tempfile::tempdir().unwrap();
    let generate = |knob: &str| {
        let output = steplog(&["java", "acks-1-loss", "--knob", knob, "--out", directory.path().to_str().unwrap()]);
        assert!(output.status.success(), "{}", stderr(&output));
        output
    };
    let first = generate("acks=0");
    let path = String::from_utf8_lossy(&first.stdout)
        .lines()
        .next()
        .unwrap()
        .to_owned();
    assert_eq!(stderr(&generate("acks=all")), "");
    let generated = std::fs::read_to_string(&path).unwrap();
    for (number, edited) in [(1, generated.replace("class ", "class  ")), (2, generated.clone() + "// mine\n")] {
        std::fs::write(&path, &edited).unwrap();
        let backup = format!("{path}.{number}.bak");
        assert!(stderr(&generate("acks=all")).contains(&backup));
        assert_eq!([&path, &backup].map(|path| std::fs::read_to_string(path).unwrap()), [generated.clone(), edited]);
    }
}
