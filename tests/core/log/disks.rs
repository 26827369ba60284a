//! The `Disk` contract that the log relies on, tested on `MemoryDisk` and `FileDisk`.

use bytes::Bytes;
use steplog::disk::{Disk, DiskError, MemoryDisk, Slice, read_file};
use steplog::internals::native::FileDisk;

fn on_both(test: impl Fn(&mut dyn Disk)) {
    test(&mut MemoryDisk::new());
    let directory = tempfile::tempdir().unwrap();
    test(&mut FileDisk::open(directory.path()).unwrap());
}

fn bytes_of(slice: Slice) -> Bytes {
    match slice {
        Slice::Bytes(bytes) => bytes,
        Slice::File(range) => {
            let mut bytes = vec![0; range.len as usize];
            range.source.read_at(range.position, &mut bytes).unwrap();
            bytes.into()
        }
    }
}

#[test]
fn appended_parts_are_read_back_in_order() {
    on_both(|disk| {
        let file = disk.open_or_create("t-0/a.log").unwrap();
        disk.append(file, &[b"head", b"", b"er"]).unwrap();
        disk.append(file, &[b"records"]).unwrap();
        assert_eq!(disk.len(file), Ok(13));
        assert_eq!(disk.read(file, 0, 6).unwrap(), "header");
        assert_eq!(disk.read(file, 6, 100).unwrap(), "records");
        assert_eq!(disk.read(file, 13, 1).unwrap(), "");
        assert_eq!(bytes_of(disk.slice(file, 4, 5).unwrap()), "errec");
    });
}

#[test]
fn large_files_are_read_across_chunk_boundaries() {
    on_both(|disk| {
        let file = disk.open_or_create("big").unwrap();
        let all: Vec<u8> = (0..200_000u32).map(|i| (i % 251) as u8).collect();
        for piece in all.chunks(7_001) {
            disk.append(file, &[piece]).unwrap();
        }
        for (position, len) in [(0, 200_000), (16_383, 2), (16_384, 16_384), (6_999, 50_000), (199_999, 1)] {
            let expected = &all[position..position + len];
            assert_eq!(disk.read(file, position as u64, len as u64).unwrap(), expected, "{position} {len}");
        }
    });
}

#[test]
fn a_preallocated_file_reads_as_zeros_until_it_is_written_and_can_be_trimmed() {
    on_both(|disk| {
        let file = disk.open_or_create("t-0/a.index").unwrap();
        disk.set_len(file, 10_485_760).unwrap();
        disk.write_at(file, 0, b"first---").unwrap();
        disk.write_at(file, 8, b"second--").unwrap();
        assert_eq!(disk.len(file), Ok(10_485_760));
        assert_eq!(disk.read(file, 4, 16).unwrap(), &b"t---second--\0\0\0\0"[..]);
        disk.set_len(file, 16).unwrap();
        assert_eq!(disk.read(file, 0, 100).unwrap(), "first---second--");
        disk.write_at(file, 4, b"!!").unwrap();
        assert_eq!(disk.read(file, 0, 100).unwrap(), "firs!!--second--");
        disk.append(file, &[b"third"]).unwrap();
        assert_eq!(disk.read(file, 8, 100).unwrap(), "second--third");
    });
}

#[test]
fn an_append_after_truncation_starts_at_the_new_end() {
    on_both(|disk| {
        let file = disk.open_or_create("a").unwrap();
        disk.append(file, &[b"kept and torn"]).unwrap();
        disk.set_len(file, 4).unwrap();
        disk.append(file, &[b"!"]).unwrap();
        assert_eq!(disk.read(file, 0, 100).unwrap(), "kept!");
    });
}

#[test]
fn a_removed_file_stays_readable_while_it_is_open() {
    on_both(|disk| {
        let file = disk.open_or_create("t-0/a.log").unwrap();
        disk.append(file, &[b"still here"]).unwrap();
        let slice = disk.slice(file, 0, 10).unwrap();
        disk.remove("t-0").unwrap();
        assert!(!disk.exists("t-0/a.log"));
        assert_eq!(bytes_of(slice), "still here");
        assert_eq!(disk.read(file, 6, 4).unwrap(), "here");
        disk.close(file);
        disk.remove("t-0").unwrap();
    });
}

#[test]
fn directories_list_their_children_sorted() {
    on_both(|disk| {
        for path in ["b-0/2.log", "b-0/1.log", "a-0/1.log", "meta.properties"] {
            let file = disk.open_or_create(path).unwrap();
            disk.close(file);
        }
        assert_eq!(disk.list("").unwrap(), ["a-0", "b-0", "meta.properties"]);
        assert_eq!(disk.list("b-0").unwrap(), ["1.log", "2.log"]);
        assert_eq!(disk.list("c-0").unwrap(), [""; 0]);
        assert!(disk.exists("b-0"));
        disk.rename("b-0", "b-0.deleted-delete").unwrap();
        assert_eq!(disk.list("b-0.deleted-delete").unwrap(), ["1.log", "2.log"]);
        assert!(!disk.exists("b-0"));
    });
}

#[test]
fn a_replaced_file_holds_the_new_bytes_only() {
    on_both(|disk| {
        disk.replace("t-0/checkpoint", b"a long first version").unwrap();
        disk.replace("t-0/checkpoint", b"short").unwrap();
        assert_eq!(read_file(disk, "t-0/checkpoint").unwrap(), "short");
        assert_eq!(disk.list("t-0").unwrap(), ["checkpoint"]);
    });
}

#[test]
fn a_missing_file_is_an_error_that_names_it() {
    on_both(|disk| {
        assert_eq!(disk.open_existing("t-0/x"), Err(DiskError::NotFound { path: "t-0/x".into() }));
        assert!(disk.rename("x", "y").is_err());
    });
}

#[test]
fn a_second_process_is_locked_out_of_a_directory() {
    let directory = tempfile::tempdir().unwrap();
    let first = FileDisk::open(directory.path()).unwrap();
    assert!(matches!(FileDisk::open(directory.path()), Err(DiskError::Locked { .. })));
    drop(first);
    FileDisk::open(directory.path()).unwrap();
}

#[test]
fn a_removed_log_directory_is_not_recreated() {
    let directory = tempfile::tempdir().unwrap();
    let [root, other] = ["root", "other"].map(|name| directory.path().join(name));
    let mut disk = FileDisk::open(&root).unwrap();
    disk.hold(&other).unwrap();
    let checkpoint = format!("{}/replication-offset-checkpoint", other.display());
    disk.replace(&checkpoint, b"0").unwrap();
    std::fs::remove_dir_all(&other).unwrap();
    assert!(disk.replace(&checkpoint, b"0").is_err());
    assert!(
        disk.open_or_create(&format!("{}/orders-0/0.log", other.display()))
            .is_err()
    );
    assert!(!other.exists());
}

#[test]
fn a_directory_failure_does_not_affect_directories_with_similar_names() {
    let mut disk = MemoryDisk::new();
    disk.fail("/disk1");
    disk.fail("/disk2");
    let works = ["/disk1/a", "/disk2/a", "/disk10/a"].map(|path| disk.open_or_create(path).is_ok());
    assert_eq!(works, [false, false, true]);
}

#[test]
fn a_failed_append_on_a_full_disk_leaves_the_file_unchanged() {
    let mut disk = MemoryDisk::new();
    let file = disk.open_or_create("a").unwrap();
    disk.append(file, &[b"12345678"]).unwrap();
    disk.set_capacity(Some(10));
    assert_eq!(disk.append(file, &[b"9", b"10"]), Err(DiskError::Full { path: "a".into() }));
    assert_eq!(disk.read(file, 0, 100).unwrap(), "12345678");
    disk.set_capacity(None);
    disk.append(file, &[b"9"]).unwrap();
}

#[test]
fn a_killed_process_loses_nothing_and_a_power_cut_what_was_not_flushed() {
    let mut disk = MemoryDisk::new();
    let file = disk.open_or_create("a").unwrap();
    disk.append(file, &[b"flushed"]).unwrap();
    disk.flush(file).unwrap();
    disk.append(file, &[b" and written"]).unwrap();
    disk.replace("checkpoint", b"durable").unwrap();
    let mut killed = disk.clone();
    killed.process_kill();
    assert!(killed.read(file, 0, 1).is_err());
    assert_eq!(read_file(&mut killed, "a").unwrap(), "flushed and written");
    disk.power_cut();
    assert_eq!(read_file(&mut disk, "a").unwrap(), "flushed");
    assert_eq!(read_file(&mut disk, "checkpoint").unwrap(), "durable");
}

#[test]
fn clones_of_a_disk_are_independent() {
    let mut disk = MemoryDisk::new();
    let file = disk.open_or_create("a").unwrap();
    disk.append(file, &[b"common"]).unwrap();
    let mut branch = disk.clone();
    branch.append(file, &[b" branch"]).unwrap();
    disk.append(file, &[b" trunk"]).unwrap();
    assert_eq!(disk.read(file, 0, 100).unwrap(), "common trunk");
    assert_eq!(branch.read(file, 0, 100).unwrap(), "common branch");
}

#[test]
fn a_power_cut_loses_a_new_file_unless_it_or_its_directory_was_flushed() {
    let mut disk = MemoryDisk::new();
    let [flushed, ..] = ["a/flushed", "a/lost", "b/named"].map(|path| disk.open_or_create(path).unwrap());
    disk.flush(flushed).unwrap();
    disk.flush_directory("b").unwrap();
    disk.power_cut();
    assert_eq!(disk.files().map(|(path, _)| path).collect::<Vec<_>>(), ["a/flushed", "b/named"]);
}
