//! Reads the files that seeds are made from.

use std::path::{Path, PathBuf};

use serde_json::Value;
use steplog::internals::codecs::{Codec, decompress};

/// The entries of a directory whose names end in `suffix`, sorted.
pub fn list(directory: impl AsRef<Path>, suffix: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(directory).expect("the working directory is the repository's root");
    let mut paths: Vec<PathBuf> = entries.map(|entry| entry.unwrap().path()).collect();
    paths.retain(|path| path.to_string_lossy().ends_with(suffix));
    paths.sort();
    paths
}

/// Decompresses a `.gz` file.
pub fn read(path: impl AsRef<Path>) -> Vec<u8> {
    let path = path.as_ref();
    let bytes = std::fs::read(path).unwrap_or_else(|error| panic!("{}: {error}", path.display()));
    if path.extension() == Some("gz".as_ref()) { decompress(Codec::Gzip, &bytes, 1 << 28).unwrap() } else { bytes }
}

pub fn text(path: impl AsRef<Path>) -> String {
    String::from_utf8(read(path)).unwrap()
}

/// The elements of a JSON array, or the lines of a JSON Lines file.
pub fn entries(path: impl AsRef<Path>) -> Vec<Value> {
    let text = text(path);
    if text.starts_with('[') {
        return serde_json::from_str(&text).unwrap();
    }
    text.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// The bytes of an entry's field `hex`.
pub fn hex(entry: &Value) -> Option<Vec<u8>> {
    let digits = entry["hex"].as_str()?;
    Some(
        (0..digits.len())
            .step_by(2)
            .map(|at| u8::from_str_radix(&digits[at..at + 2], 16).unwrap())
            .collect(),
    )
}

/// The recorded directories of partitions.
pub fn partition_directories() -> Vec<PathBuf> {
    let segments = list("tests/fixtures/segments", "")
        .into_iter()
        .filter(|path| path.is_dir());
    segments.chain(["tests/fixtures/transactions/t-0".into()]).collect()
}

/// The text of every experiment, and of those that test the Java generator.
pub fn experiment_files() -> Vec<String> {
    let experiments = list("book/experiments", "")
        .into_iter()
        .map(|path| path.join("experiment.toml"));
    experiments
        .filter(|path| path.is_file())
        .chain(list("tests/java", ".toml"))
        .map(text)
        .collect()
}
