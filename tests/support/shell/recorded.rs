//! Responses recorded from Apache Kafka, and steplog's known differences from them.

use std::collections::BTreeMap;
use std::io::Read;

use serde_json::Value;

/// Reads a JSON fixture, decompressing it if its name ends in `.gz`.
pub fn fixture(name: &str) -> Value {
    let path = format!("{}/tests/fixtures/broker/{name}", env!("CARGO_MANIFEST_DIR"));
    let bytes = std::fs::read(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    let mut text = String::new();
    if name.ends_with(".gz") {
        flate2::read::GzDecoder::new(bytes.as_slice())
            .read_to_string(&mut text)
            .expect("gzip");
    } else {
        text = String::from_utf8(bytes).expect("UTF-8");
    }
    serde_json::from_str(&text).unwrap_or_else(|error| panic!("{path}: {error}"))
}

/// The member id that Kafka generated for a response, with ours. They have the same length.
pub fn member_id_pair(kafkas: &Value, ours: &Value) -> Option<(Vec<u8>, Vec<u8>)> {
    let kafkas = kafkas["memberId"].as_str()?;
    let ours = ours["memberId"].as_str()?;
    (kafkas != ours && kafkas.len() == ours.len()).then(|| (kafkas.into(), ours.into()))
}

/// Replaces every occurrence of `from` by `to`, which has the same length.
pub fn replace(bytes: &mut [u8], from: &[u8], to: &[u8]) {
    let mut at = 0;
    while let Some(found) = bytes[at..].windows(from.len()).position(|window| window == from) {
        bytes[at + found..at + found + from.len()].copy_from_slice(to);
        at += found + from.len();
    }
}

/// The two lists of `differences.json` for one set of cases.
pub struct Differences {
    /// steplog's response, by case.
    deliberate: BTreeMap<String, Value>,
    not_yet: BTreeMap<String, String>,
    problems: Vec<String>,
    seen: Vec<String>,
}

impl Differences {
    pub fn load(set: &str) -> Differences {
        let lists = fixture("differences.json");
        let entries = |list: &str| lists[list][set].as_array().cloned().unwrap_or_default();
        let name = |entry: &Value| entry["case"].as_str().expect("a case").to_string();
        let mut differences = Differences {
            deliberate: BTreeMap::new(),
            not_yet: BTreeMap::new(),
            problems: Vec::new(),
            seen: Vec::new(),
        };
        for entry in entries("deliberate") {
            assert!(entry["reason"].as_str().is_some_and(|reason| !reason.is_empty()), "a reason for {entry}");
            differences.deliberate.insert(name(&entry), entry["ours"].clone());
        }
        for entry in entries("not_yet") {
            for case in entry["cases"].as_array().expect("cases") {
                let issue = entry["issue"].as_str().expect("an issue").to_string();
                differences
                    .not_yet
                    .insert(case.as_str().expect("a case").to_string(), issue);
            }
        }
        differences
    }

    /// Compares one case. A listed case must differ from Kafka as its entry says.
    pub fn compare(&mut self, case: &str, kafka: &Value, ours: &Value) {
        self.seen.push(case.to_string());
        let equal = kafka == ours;
        match (self.deliberate.get(case), self.not_yet.get(case)) {
            (Some(_), Some(_)) => self.problems.push(format!("{case}: is in both lists")),
            (Some(_), None) if equal => self
                .problems
                .push(format!("{case}: is listed as different, but matches Kafka")),
            (Some(listed), None) if listed != ours => {
                self.problems
                    .push(format!("{case}: is listed with\n  {listed}\nbut steplog returned\n  {ours}"));
            }
            (None, Some(issue)) if equal => {
                self.problems
                    .push(format!("{case}: is listed under issue {issue}, but passes: remove it"));
            }
            (None, None) if !equal => {
                self.problems
                    .push(format!("{case}: Kafka returned\n  {kafka}\nbut steplog returned\n  {ours}"));
            }
            _ => {}
        }
    }

    /// Panics if any comparison failed, or if a listed case does not exist.
    pub fn finish(mut self) {
        for listed in self.deliberate.keys().chain(self.not_yet.keys()) {
            if !self.seen.contains(listed) {
                self.problems
                    .push(format!("{listed}: is listed, but there is no such case"));
            }
        }
        assert!(
            self.problems.is_empty(),
            "{} of {} cases:\n{}",
            self.problems.len(),
            self.seen.len(),
            self.problems.join("\n")
        );
    }
}
