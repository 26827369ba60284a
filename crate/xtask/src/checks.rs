//! Tests that the recordings of Apache Kafka have the values in `tests/oracle/checks.toml`.

use std::io::Read;

use serde::Deserialize;
use serde_json::Value as Json;

use crate::recordings::choices;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    check: Vec<Check>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Check {
    shows: String,
    source: String,
    recorded: Vec<Json>,
}

/// The value at `FILE#POINTER`. The file may be compressed.
fn value_at(source: &str) -> Json {
    let (file, pointer) = source.split_once('#').unwrap_or_else(|| panic!("{source} has no pointer"));
    let bytes = std::fs::read(crate::root().join(file)).unwrap_or_else(|error| panic!("{file}: {error}"));
    let mut text = String::new();
    match file.ends_with(".gz") {
        true => flate2::read::GzDecoder::new(bytes.as_slice()).read_to_string(&mut text).unwrap(),
        false => bytes.as_slice().read_to_string(&mut text).unwrap(),
    };
    let json: Json = serde_json::from_str(&text).unwrap_or_else(|error| panic!("{file}: {error}"));
    json.pointer(pointer).unwrap_or_else(|| panic!("{source} points at nothing")).clone()
}

#[test]
fn the_recordings_have_the_values_that_the_book_relies_on() {
    let text = std::fs::read_to_string(crate::root().join("tests/oracle/checks.toml")).unwrap();
    for Check { shows, source, recorded } in toml::from_str::<File>(&text).unwrap().check {
        let found: Vec<Json> = choices(&source).iter().map(|source| value_at(source)).collect();
        assert_eq!(found, recorded, "{shows}");
    }
}
