//! One record batch: its codecs, its records, and what a log does with it.

use bytes::Bytes;
use steplog::disk::MemoryDisk;
use steplog::internals::codecs::{Codec, compress, decompress};
use steplog::internals::log::{Log, LogConfig, OpenOptions};
use steplog::internals::view::{BatchSizes, file_text};
use steplog::record::{
    Batch, BatchBuilder, Batches, Compression, ControlRecordType, EndTransactionMarker, LOG_OVERHEAD, ProducerIdentity,
    RECORD_BATCH_OVERHEAD, TimestampType,
};

use super::input::{bit, join, repair_checksums, with_extreme_integers};
use super::server::WALL_MS;
use super::{Target, seeds};

pub const TARGET: Target = Target { name: "batches", run, seeds, words: || with_extreme_integers([]) };

/// Larger records only make an input slow.
const DECOMPRESSED_BYTES_MAX: usize = 1 << 16;

/// Key, value and headers.
type Content = (Option<Vec<u8>>, Option<Vec<u8>>, Vec<(Vec<u8>, Option<Vec<u8>>)>);

/// The input is a byte of options and a batch.
fn run(input: &[u8]) {
    let Some((&options, bytes)) = input.split_first() else { return };
    let codec = Codec::ALL[usize::from(options & 3)];
    let mut bytes = bytes.to_vec();
    if bit(options, 2) && bytes.len() >= RECORD_BATCH_OVERHEAD {
        compress_records(&mut bytes, codec);
    }
    if !bit(options, 3) && bytes.len() >= LOG_OVERHEAD {
        let length = (bytes.len() - LOG_OVERHEAD) as u32;
        bytes[8..LOG_OVERHEAD].copy_from_slice(&length.to_be_bytes());
    }
    repair_checksums(&mut bytes);
    let config = LogConfig {
        compression: bit(options, 4).then(|| if bit(options, 2) { Compression::NONE } else { Compression::of(codec) }),
        compact: bit(options, 5),
        message_timestamp_type: if bit(options, 6) { TimestampType::LogAppendTime } else { TimestampType::CreateTime },
        ..LogConfig::default()
    };
    for batch in Batches::new(bytes.into()) {
        match batch {
            Ok(batch) => check(&batch, &config),
            Err(error) => assert!(!error.to_string().is_empty()),
        }
    }
}

/// Compresses after the mutation, so that malformed records get through the codec.
fn compress_records(batch: &mut Vec<u8>, codec: Codec) {
    let records = batch.split_off(RECORD_BATCH_OVERHEAD);
    // The base offset's last byte doubles as the level. zstd's highest levels take too long.
    let compressed = compress(codec, i32::from(batch[7] % 16) - 2, &records);
    assert_eq!(decompress(codec, &compressed, records.len()), Ok(records));
    batch[22] = (batch[22] & !7) | codec as u8;
    batch.extend(compressed);
}

fn check(batch: &Batch<Bytes>, config: &LogConfig) {
    let decompressed = match batch.decompressed_records(DECOMPRESSED_BYTES_MAX) {
        Ok(decompressed) => decompressed,
        Err(error) => return assert!(!error.to_string().is_empty()),
    };
    assert!(decompressed.len() <= DECOMPRESSED_BYTES_MAX.max(batch.bytes().len()));
    let _ = (EndTransactionMarker::of(batch), batch.last_sequence(), batch.next_offset());
    assert!(file_text([&batch.bytes()[..]]).contains("baseOffset"));
    let records = contents(batch);
    assert_eq!(
        BatchSizes::of(batch).ok().map(|sizes| sizes.uncompressed_bytes()),
        records.as_ref().map(|_| decompressed.len() as u64)
    );
    if records.as_ref().is_some_and(|records| !records.is_empty()) {
        let mut builder = BatchBuilder::new();
        for record in batch.records_in(&decompressed).flatten() {
            let _ = ControlRecordType::of(&record);
            builder.append(record.timestamp, record.key, record.value, record.headers());
        }
        assert_eq!(contents(&Batch::new(builder.build(ProducerIdentity::NONE)).unwrap()), records);
    }

    // What a leader accepts is readable, has the same records, and survives replication and recovery.
    let mut disk = MemoryDisk::new();
    let mut leader = Log::create(&mut disk, "t-0", config.clone(), WALL_MS).unwrap();
    let mut follower = Log::create(&mut disk, "t-1", config.clone(), WALL_MS).unwrap();
    match leader.append_as_leader(&mut disk, batch, 0, WALL_MS) {
        Ok(_) => {
            let stored = leader
                .read(&disk, 0, u64::MAX, i64::MAX, true)
                .unwrap()
                .records
                .unwrap()
                .to_bytes()
                .unwrap();
            let read = Batch::new(stored.clone()).unwrap();
            assert!(read.is_crc_valid() && records.is_some());
            assert_eq!(contents(&read), records);
            follower.append_as_follower(&mut disk, &stored, 0, WALL_MS).unwrap();
            assert_eq!(follower.log_end_offset(), leader.log_end_offset());
        }
        Err(error) => {
            assert!(error.error_code() != 0 && !error.to_string().is_empty());
            assert_eq!(leader.log_end_offset(), 0);
            // A follower trusts its leader further.
            let _ = follower.append_as_follower(&mut disk, batch.bytes(), i32::MAX, WALL_MS);
        }
    }
    let end_offset = leader.log_end_offset();
    leader.close(&mut disk);
    let options = OpenOptions { clean_shutdown: false, recovery_point: 0, log_start_offset: 0, now_ms: WALL_MS };
    let (recovered, _) = Log::open(&mut disk, "t-0", config.clone(), options)
        .unwrap()
        .run(&mut disk)
        .unwrap();
    assert_eq!(recovered.log_end_offset(), end_offset);
}

/// `None` if a record is malformed.
fn contents(batch: &Batch<Bytes>) -> Option<Vec<Content>> {
    let decompressed = batch.decompressed_records(usize::MAX).ok()?;
    let owned = |bytes: Option<&[u8]>| bytes.map(<[u8]>::to_vec);
    let records = batch.records_in(&decompressed).map(|record| {
        let record = record.ok()?;
        let headers = record.headers().map(|(key, value)| (key.to_vec(), owned(value)));
        Some((owned(record.key), owned(record.value), headers.collect()))
    });
    records.collect()
}

fn seeds() -> Vec<Vec<u8>> {
    let segments = seeds::partition_directories()
        .into_iter()
        .flat_map(|directory| seeds::list(directory, ".log"));
    let batches = segments.flat_map(|path| Batches::new(seeds::read(path).into()).flatten().take(4));
    let seeds = batches.flat_map(|mut batch| {
        // Producers send base offset 0.
        batch = Batch::new(Bytes::from([&[0; 8], &batch.bytes()[8..]].concat())).unwrap();
        [0, 4, 5, 6, 7, 0x11, 0x60].map(|options| join(options, [batch.bytes()]))
    });
    seeds.collect()
}
