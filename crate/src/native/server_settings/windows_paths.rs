//! Checks log directory names on Windows, where a properties file silently drops single backslashes.

use std::collections::BTreeMap;

use crate::protocol::config::{ConfigError, invalid};

const KEYS: [&str; 3] = ["log.dirs", "log.dir", "metadata.log.dir"];
const ADVICE: &str = r"In a properties file a backslash starts an escape: write C:/kafka/logs or C:\\kafka\\logs.";

/// Fails if a log directory has a name that is invalid on Windows, or that has probably lost its backslashes.
pub(super) fn check(keys: &BTreeMap<String, String>) -> Result<(), ConfigError> {
    for (key, value) in KEYS.into_iter().filter_map(|key| keys.get_key_value(key)) {
        if let Some(problem) = value.split(',').find_map(|path| problem_of(path.trim())) {
            return Err(invalid(key, format!("{value:?}"), format!("{problem}. {ADVICE}")));
        }
    }
    Ok(())
}

fn problem_of(path: &str) -> Option<String> {
    let after_drive = path
        .strip_prefix(|c: char| c.is_ascii_alphabetic())
        .and_then(|rest| rest.strip_prefix(':'));
    // A second colon would name an alternate data stream.
    let is_invalid = |c: &char| c.is_ascii_control() || "<>:\"|?*".contains(*c);
    if let Some(invalid) = after_drive.unwrap_or(path).chars().find(is_invalid) {
        return Some(format!("a Windows path cannot contain {invalid:?}"));
    }

    // A path such as `C:kafka` depends on the drive's current directory. It is what remains of `C:\kafka` in a file.
    if after_drive.is_some_and(|rest| !rest.starts_with(['/', '\\'])) {
        return Some("no separator follows the drive".to_owned());
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn paths_that_lost_their_backslashes_are_rejected() {
        for valid in [r"C:\kafka\logs", "d:/日志", r"\\host\share\logs", "/tmp/kafka-logs", "logs"] {
            assert_eq!(problem_of(valid), None, "{valid}");
        }
        for invalid in ["C:kafkalogs", "C:\tmp", "C:/logs:9092", "C:"] {
            assert!(problem_of(invalid).is_some(), "{invalid}");
        }
    }
}
