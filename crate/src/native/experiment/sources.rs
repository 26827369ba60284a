//! Reads a directory of experiments. The build script includes this file too.

use std::path::Path;
use std::{fs, io};

/// The name and text of every `<directory>/<name>/experiment.toml`, sorted by name.
pub(super) fn read_directory(directory: &Path) -> io::Result<Vec<(String, String)>> {
    let mut sources = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let file = entry.path().join("experiment.toml");
        if file.is_file() {
            let locate = |error: io::Error| io::Error::new(error.kind(), format!("{}: {error}", file.display()));
            let text = fs::read_to_string(&file).map_err(locate)?;
            sources.push((entry.file_name().to_string_lossy().into_owned(), text));
        }
    }
    sources.sort_by_cached_key(|(name, _)| sort_key(name));
    Ok(sources)
}

/// Pads the numbers between hyphens, so that `challenge-10` follows `challenge-9`.
fn sort_key(name: &str) -> Vec<String> {
    name.split('-')
        .map(|word| {
            word.parse::<u32>()
                .map_or_else(|_| word.to_string(), |n| format!("{n:010}"))
        })
        .collect()
}
