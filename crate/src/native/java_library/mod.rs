//! The source of the Java interpreter's class library.
//!
//! Every build embeds it. A debug build prefers the source tree it was built from, so editing it needs no recompilation.

mod sources;

use std::path::Path;

const EMBEDDED: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/java_library.rs"));

/// Set by the build script in debug builds.
const SOURCE_DIRECTORY: Option<&str> = option_env!("STEPLOG_JAVA_SOURCES");

/// The name and text of each file. This always returns `Some`: only the page's version of this function can lack the
/// files.
pub(crate) fn files() -> Option<Vec<(String, String)>> {
    if let Some(directory) = SOURCE_DIRECTORY
        && let Ok(files) = sources::read_directory(Path::new(directory))
    {
        return Some(files);
    }

    Some(
        EMBEDDED
            .iter()
            .map(|(name, text)| (name.to_string(), text.to_string()))
            .collect(),
    )
}
