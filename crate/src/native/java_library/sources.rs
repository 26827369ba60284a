//! Reads the library's directory. The build script includes this file too.

use std::path::Path;
use std::{fs, io};

/// The relative path and text of every Java or text file below the directory, sorted by path.
pub(super) fn read_directory(directory: &Path) -> io::Result<Vec<(String, String)>> {
    let mut sources = Vec::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.file_type()?.is_dir() {
            let inner = read_directory(&entry.path())?;
            sources.extend(inner.into_iter().map(|(path, text)| (format!("{name}/{path}"), text)));
        } else if name.ends_with(".java") || name.ends_with(".txt") {
            sources.push((name, fs::read_to_string(entry.path())?));
        }
    }
    sources.sort();
    Ok(sources)
}
