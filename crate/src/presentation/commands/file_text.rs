//! Dumps the record batches of a log file as text. Each batch gets the line that Kafka's dump-log prints for it,
//! followed by its bytes in hexadecimal.

use std::fmt::Write;

use crate::kafka::tools::dump_log::BatchLine;
use crate::protocol::record::Batch;

const BYTES_PER_ROW: usize = 16;

/// `batches` are in file order, from position 0. An invalid batch gets only the hex dump.
pub fn file_text<'a>(batches: impl IntoIterator<Item = &'a [u8]>) -> String {
    let mut text = String::new();
    let mut position = 0;
    for bytes in batches {
        if let Ok(batch) = Batch::new(bytes) {
            let _ = writeln!(text, "{}", BatchLine::new(&batch, position));
        }

        for (row, chunk) in bytes.chunks(BYTES_PER_ROW).enumerate() {
            let _ = write!(text, "  {:08x} ", position + (row * BYTES_PER_ROW) as u64);
            for byte in chunk {
                let _ = write!(text, " {byte:02x}");
            }
            text.push('\n');
        }

        position += bytes.len() as u64;
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_batch_reads_as_in_kafkas_dump_log() {
        const BATCH_SIZE: usize = 72;
        let file = include_bytes!("../../../../tests/fixtures/segments/one-by-one/00000000000000000000.log");
        let recorded = include_str!("../../../../tests/fixtures/segments/one-by-one/00000000000000000000.log.dump.txt");
        let first = &file[..BATCH_SIZE];
        let second = &file[BATCH_SIZE..2 * BATCH_SIZE];
        let text = file_text([first, second]);
        let lines: Vec<&str> = text.lines().filter(|line| line.starts_with("baseOffset")).collect();
        let wanted: Vec<&str> = recorded
            .lines()
            .filter(|line| line.starts_with("baseOffset"))
            .take(2)
            .collect();
        assert_eq!(lines, wanted);
        assert!(text.contains("\n  00000048  00 00 00 00 00 00 00 01 00 00 00 3c"), "{text}");
    }
}
