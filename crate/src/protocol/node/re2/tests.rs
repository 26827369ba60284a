//! Compares patterns with the answers of RE2/J, which `tests/oracle/programs/Patterns.java` has recorded.

use flate2::read::GzDecoder;
use serde::Deserialize;

use super::compile;

#[derive(Deserialize)]
struct Recording {
    names: Vec<String>,
    /// Each pattern, with the description of its error, or else with a 1 or a 0 for each name.
    patterns: Vec<(String, String)>,
}

#[test]
fn patterns_have_the_errors_and_the_matches_of_re2j() {
    let compressed = include_bytes!("../../../../../tests/fixtures/broker/patterns.json.gz");
    let Recording { names, patterns } = serde_json::from_reader(GzDecoder::new(&compressed[..])).unwrap();
    assert!(patterns.len() > 1_000);

    let mut differences = Vec::new();
    for (pattern, recorded) in patterns {
        let ours = match compile(&pattern) {
            Ok(regex) => names
                .iter()
                .map(|name| if regex.is_match(name) { '1' } else { '0' })
                .collect(),
            Err(description) => description.to_owned(),
        };
        if ours != recorded {
            differences.push(format!("{pattern:?}\n  RE2/J: {recorded}\n  ours:  {ours}"));
        }
    }
    assert!(differences.is_empty(), "{} differ:\n{}", differences.len(), differences.join("\n"));
}

#[test]
fn a_pattern_past_the_limits_is_refused() {
    let deep = format!("{}a{}", "(".repeat(10_000), ")".repeat(10_000));
    for pattern in ["((a{1000}){1000}){1000}", &deep] {
        assert_eq!(compile(pattern).err(), Some("expression too large"));
    }
}
