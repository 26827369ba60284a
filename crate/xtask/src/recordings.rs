//! Finds values in the recordings of Apache Kafka. A source is `FILE#POINTER`, where `{a,b}` stands for each of the
//! choices and `*` for every element of an array.

use std::path::Path;

use serde_json::Value as Json;

use crate::Result;

const FACTS: &str = "tests/oracle/facts";

/// Every text that a pattern with `{a,b}` stands for, the first brace changing slowest.
pub fn choices(pattern: &str) -> Vec<String> {
    let parts = pattern.split_once('{').and_then(|(before, rest)| Some((before, rest.split_once('}')?)));
    let Some((before, (list, after))) = parts else { return vec![pattern.to_owned()] };
    list.split(',').flat_map(|choice| choices(&format!("{before}{choice}{after}"))).collect()
}

/// One value for each element that `*` stands for. Choices become an array. `None` if any of them is missing.
fn find(json: &Json, pointer: &str) -> Option<Vec<Json>> {
    if let Some((before, after)) = pointer.split_once("/*") {
        let found: Option<Vec<_>> = json.pointer(before)?.as_array()?.iter().map(|one| find(one, after)).collect();
        return Some(found?.concat());
    }
    let value = match choices(pointer).as_slice() {
        [only] => json.pointer(only)?.clone(),
        several => several.iter().map(|one| json.pointer(one).cloned()).collect::<Option<Json>>()?,
    };
    Some(vec![value])
}

/// A file of `tests/oracle/facts`.
pub fn read(root: &Path, file: &str) -> Result<Json> {
    let bytes = std::fs::read(root.join(FACTS).join(file)).map_err(|error| format!("{FACTS}/{file}: {error}"))?;
    Ok(serde_json::from_slice(&bytes).map_err(|error| format!("{FACTS}/{file}: {error}"))?)
}

/// The value that all recorded runs have, or the range of their numbers.
pub fn recorded(root: &Path, source: &str) -> Result<String> {
    let (file, pointer) = source.split_once('#').ok_or_else(|| format!("{source} is not FILE#POINTER"))?;
    let runs = find(&read(root, file)?, pointer).unwrap_or_default();
    let first = runs.first().ok_or_else(|| format!("{source} points at nothing"))?;
    if runs.iter().all(|run| run == first) {
        return Ok(cell(first));
    }
    let numbers: Vec<i64> = runs.iter().map(Json::as_i64).collect::<Option<_>>().unwrap_or_default();
    match (numbers.iter().min(), numbers.iter().max()) {
        (Some(min), Some(max)) => Ok(format!("{min}–{max}")),
        _ => Err(format!("{source} differs between the runs: point at one of them").into()),
    }
}

/// A list of words or numbers is one line. Other lists have a line for each item.
pub fn cell(value: &Json) -> String {
    match value {
        Json::Null => String::new(),
        Json::String(text) => text.clone(),
        Json::Array(items) => {
            let items: Vec<String> = items.iter().map(cell).collect();
            items.join(if items.iter().any(|item| item.contains(char::is_whitespace)) { "\n" } else { ", " })
        }
        other => other.to_string(),
    }
}
