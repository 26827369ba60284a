//! A command that fails leaves the user's files as they were, and none writes outside the directory that it was given.

use std::collections::BTreeMap;
use std::fs::{self, Permissions};
use std::os::unix::fs::{MetadataExt, PermissionsExt, chown, symlink};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use super::broker_process::stderr;
use crate::support::binary;

const JAVA: &str = "java lose-no-order Billing --out .";
const CLUSTER: &str = "cluster 1 --memory --until-eof --directory .";

/// `setup` is a command of the shell that then runs steplog.
fn run(directory: &Path, setup: &str, arguments: &str) -> Output {
    let mut shell = Command::new("sh");
    shell
        .arg("-c")
        .arg(format!("{setup}; exec \"$0\" {arguments}"))
        .arg(binary());
    shell.current_dir(directory).stdin(Stdio::null()).output().unwrap()
}

fn succeed(directory: &Path, arguments: &str) {
    let output = run(directory, "true", arguments);
    assert!(output.status.success(), "{}", stderr(&output));
}

/// Every file and directory below `directory`, with the contents of the files.
fn tree(directory: &Path) -> BTreeMap<PathBuf, Option<String>> {
    let mut all = BTreeMap::new();
    for entry in fs::read_dir(directory).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            all.extend(tree(&path));
        }
        all.insert(path.clone(), fs::read_to_string(path).ok());
    }
    all
}

/// A write past the limit, which is in blocks of 512 bytes, fails like one to a full disk.
#[track_caller]
fn assert_fails_without_a_trace(directory: &Path, blocks: u32, arguments: &str, file: &str, outcome: &str) {
    let before = tree(directory);
    let output = run(directory, &format!("trap '' XFSZ; ulimit -f {blocks}"), arguments);
    let error = stderr(&output);
    assert_eq!(output.status.code(), Some(1), "{error}");
    assert!(error.contains(file) && error.contains(outcome), "{error}");
    assert_eq!(tree(directory), before);
}

#[test]
fn a_failed_write_leaves_a_java_file_unchanged() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("Billing.java");
    assert_fails_without_a_trace(directory.path(), 1, JAVA, "Billing.java", "was not created");

    succeed(directory.path(), JAVA);
    assert_fails_without_a_trace(directory.path(), 1, JAVA, "Billing.java", "is unchanged");

    // The limit stops the copy of a long edited file, and the new program after the copy of a short one.
    let generated = fs::read_to_string(&file).unwrap();
    for kept in [generated.as_str(), generated.lines().last().unwrap()] {
        fs::write(&file, format!("{kept}\n// mine\n")).unwrap();
        assert_fails_without_a_trace(directory.path(), 1, JAVA, "Billing.java", "is unchanged");
    }
}

#[test]
fn a_failed_write_leaves_a_nodes_properties_unchanged() {
    let directory = tempfile::tempdir().unwrap();
    succeed(directory.path(), CLUSTER);
    assert_fails_without_a_trace(directory.path(), 0, CLUSTER, "node-1.properties", "is unchanged");
}

#[test]
fn a_failed_write_leaves_no_part_of_a_new_lesson() {
    let directory = tempfile::tempdir().unwrap();
    assert_fails_without_a_trace(directory.path(), 1, "new mine", "mine.toml", "was not created");
}

#[test]
fn a_replaced_file_keeps_its_symbolic_link_and_its_mode() {
    for (arguments, name) in [(JAVA, "Billing.java"), (CLUSTER, "node-1.properties")] {
        let directory = tempfile::tempdir().unwrap();
        let link = directory.path().join(name);
        let target = directory.path().join("elsewhere/file");
        fs::create_dir(target.parent().unwrap()).unwrap();
        symlink("elsewhere/file", &link).unwrap();
        succeed(directory.path(), arguments);
        assert!(link.is_symlink() && target.is_file(), "{name}");

        fs::write(&target, "").unwrap();
        fs::set_permissions(&target, Permissions::from_mode(0o640)).unwrap();
        succeed(directory.path(), arguments);
        let metadata = target.metadata().unwrap();
        assert!(link.is_symlink() && metadata.len() > 0, "{name}");
        assert_eq!(metadata.permissions().mode() & 0o777, 0o640, "{name}");
    }
}

#[test]
fn a_replaced_file_keeps_its_owner_and_its_group() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("Billing.java");
    succeed(directory.path(), JAVA);
    if chown(&file, Some(4001), Some(4000)).is_err() {
        eprintln!("skipped: only root can give a file to another user");
        return;
    }

    succeed(directory.path(), JAVA);
    let metadata = file.metadata().unwrap();
    assert_eq!((metadata.uid(), metadata.gid()), (4001, 4000));
}

#[test]
fn a_data_directory_with_a_comma_is_refused() {
    let directory = tempfile::tempdir().unwrap();
    fs::create_dir(directory.path().join("Temp,old")).unwrap();
    let before = tree(directory.path());
    for (setup, arguments, advice) in [
        ("export TMPDIR=$PWD/Temp,old", "run hello --real", "Set TMPDIR"),
        ("export TMPDIR=$PWD/Temp,old", "cluster 1 --until-eof", "Set TMPDIR"),
        ("true", "cluster 1 --until-eof --directory data,old", "another --directory"),
        ("cd Temp,old", "cluster 1 --until-eof --directory data", "another --directory"),
    ] {
        let output = run(directory.path(), setup, arguments);
        let error = stderr(&output);
        assert!(!output.status.success() && error.contains("has a comma") && error.contains(advice), "{error}");
        assert_eq!(tree(directory.path()), before, "{arguments}");
    }
}
