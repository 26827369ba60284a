//! The built-in experiments.
//!
//! Every build embeds them. A debug build prefers the source tree it was built from, so editing an experiment needs no
//! recompilation.

use std::path::Path;
use std::sync::LazyLock;

use super::sources::read_directory;

const EMBEDDED: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/experiments.rs"));

/// Set by the build script in debug builds.
const SOURCE_DIRECTORY: Option<&str> = option_env!("STEPLOG_EXPERIMENT_SOURCES");

/// The name and text of each experiment, sorted by name.
pub(super) static EXPERIMENTS: LazyLock<Vec<(String, String)>> = LazyLock::new(|| {
    if let Some(directory) = SOURCE_DIRECTORY.map(Path::new)
        && directory.is_dir()
    {
        match read_directory(directory) {
            Ok(sources) => return sources,
            Err(error) => eprintln!("warning: using the experiments embedded at build time: {error}"),
        }
    }

    EMBEDDED
        .iter()
        .map(|(name, text)| (name.to_string(), text.to_string()))
        .collect()
});
