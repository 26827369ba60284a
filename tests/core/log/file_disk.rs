//! What only the file disk has: a limit on descriptors, and deferred work on another thread.

use std::path::Path;

use steplog::disk::{Disk, FileId, Slice, read_file};
use steplog::internals::native::FileDisk;

const DESCRIPTORS: usize = 16;

fn numbered_files(disk: &mut FileDisk, count: usize) -> Vec<FileId> {
    let mut create = |number| {
        let file = disk
            .open_or_create(&format!("t-{}/{number}.log", number % 3))
            .unwrap();
        disk.append(file, &[format!("{number}").as_bytes()]).unwrap();
        file
    };
    (0..count).map(&mut create).collect()
}

/// The segment files that this process has open below a directory.
#[cfg(target_os = "linux")]
fn open_below(directory: &Path) -> Vec<String> {
    let links = std::fs::read_dir("/proc/self/fd")
        .unwrap()
        .filter_map(|entry| entry.ok()?.path().read_link().ok());
    let directory = directory.canonicalize().unwrap();
    let below = links.filter_map(|path| Some(path.strip_prefix(&directory).ok()?.to_str()?.to_owned()));
    below.filter(|path| path.contains(".log")).collect()
}

#[test]
#[cfg(target_os = "linux")]
fn files_unsent_ranges_and_queued_flushes_stay_within_the_limit() {
    let directory = tempfile::tempdir().unwrap();
    let mut disk = FileDisk::with_descriptors(directory.path(), DESCRIPTORS).unwrap();
    let files = numbered_files(&mut disk, 60);
    let slices: Vec<Slice> = files.iter().map(|file| disk.slice(*file, 0, 9).unwrap()).collect();
    let flushes: Vec<_> = files.iter().map(|file| disk.flush_job(*file)).collect();
    files.iter().for_each(|file| disk.append(*file, &[b"!"]).unwrap());
    assert!(open_below(directory.path()).len() <= DESCRIPTORS);
    flushes.into_iter().take(3).for_each(|flush| flush().unwrap());
    for (number, (file, slice)) in files.iter().zip(slices).enumerate() {
        assert_eq!(slice.to_bytes().unwrap(), format!("{number}"));
        assert_eq!(disk.read(*file, 0, 9).unwrap(), format!("{number}!"));
    }
    assert!(matches!(disk.slice(files[0], 0, 9), Ok(Slice::File(_))), "ranges are not copied once the others are sent");
}

#[test]
#[cfg(target_os = "linux")]
fn the_least_recently_used_file_is_closed_first_and_none_stays_open_in_a_renamed_directory() {
    let directory = tempfile::tempdir().unwrap();
    let mut disk = FileDisk::with_descriptors(directory.path(), DESCRIPTORS).unwrap();
    let files = numbered_files(&mut disk, 60);
    for file in &files[1..] {
        disk.read(files[0], 0, 1).unwrap();
        disk.read(*file, 0, 1).unwrap();
    }
    disk.read(files[1], 0, 1).unwrap();
    let open = open_below(directory.path());
    let is_open = ["t-0/0.log", "t-2/59.log", "t-2/2.log"].map(|path| open.iter().any(|open| open == path));
    assert_eq!(is_open, [true, true, false]);
    disk.rename("t-0", "moved").unwrap();
    assert!(
        open_below(directory.path())
            .iter()
            .all(|path| !path.starts_with("moved"))
    );
}

#[test]
fn a_file_without_a_descriptor_survives_renames_and_its_removal() {
    let directory = tempfile::tempdir().unwrap();
    let mut disk = FileDisk::with_descriptors(directory.path(), DESCRIPTORS).unwrap();
    let files = numbered_files(&mut disk, 60);
    let queued = disk.flush_job(files[4]);
    disk.rename_deferred("t-0", "t-0-delete").unwrap();
    let successor = disk.open_or_create("t-0/0.log").unwrap();
    disk.rename("t-1/1.log", "t-1/one.log").unwrap();
    disk.remove("t-2/2.log").unwrap();
    disk.close(files[4]);
    disk.remove("t-1/4.log").unwrap();
    files[5..].iter().for_each(|file| _ = disk.read(*file, 0, 1).unwrap());
    files[..3]
        .iter()
        .for_each(|file| disk.append(*file, &[b"!"]).unwrap());
    let content = |path: &str| std::fs::read_to_string(directory.path().join(path)).unwrap();
    assert_eq!(["t-0-delete/0.log", "t-0/0.log", "t-1/one.log"].map(content), ["0!", "", "1!"]);
    assert_eq!((disk.read(files[2], 0, 9).unwrap(), disk.len(successor)), ("2!".into(), Ok(0)));
    assert_eq!(queued(), Ok(()));
}

#[test]
fn a_flush_completes_the_deferred_replacements_of_its_directory() {
    let directory = tempfile::tempdir().unwrap();
    let mut disk = FileDisk::open(directory.path()).unwrap();
    let on_disk = || std::fs::read_to_string(directory.path().join("t-0/epochs")).unwrap();
    let log = disk.open_or_create("t-0/0.log").unwrap();
    disk.replace_deferred("t-0/epochs", b"new").unwrap();
    assert_eq!(on_disk(), "new");
    (0..50).for_each(|version| {
        disk.replace_deferred("t-0/epochs", format!("{version}").as_bytes())
            .unwrap()
    });
    assert_eq!(disk.list("t-0").unwrap(), ["0.log", "epochs"]);
    disk.flush_job(log)().unwrap();
    assert_eq!(on_disk(), "49");
    disk.replace_deferred("t-0/epochs", b"last").unwrap();
    assert_eq!(read_file(&mut disk, "t-0/epochs").unwrap(), "last");
}

#[test]
fn a_deferred_replacement_follows_its_directory_and_leaves_the_successor_alone() {
    let directory = tempfile::tempdir().unwrap();
    let mut disk = FileDisk::open(directory.path()).unwrap();
    for round in 0..10 {
        disk.replace_deferred("t-0/epochs", b"first").unwrap();
        disk.replace_deferred("t-0/epochs", format!("{round}").as_bytes())
            .unwrap();
        disk.rename_deferred("t-0", &format!("old-{round}")).unwrap();
    }
    disk.finish_deferred("").unwrap();
    for round in 0..10 {
        let path = Path::new(&format!("old-{round}")).join("epochs");
        assert_eq!(std::fs::read_to_string(directory.path().join(path)).unwrap(), format!("{round}"));
    }
    assert!(!disk.exists("t-0"));
}
