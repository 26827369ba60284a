//! Finds values in the recordings of Apache Kafka. A source is `FILE#POINTER`, where `{a,b}` stands for each of the
//! choices and `*` for every element of an array.

use serde_json::Value as Json;

/// Every text that a pattern with `{a,b}` stands for, the first brace changing slowest.
pub fn choices(pattern: &str) -> Vec<String> {
    let parts = pattern.split_once('{').and_then(|(before, rest)| Some((before, rest.split_once('}')?)));
    let Some((before, (list, after))) = parts else { return vec![pattern.to_owned()] };
    list.split(',').flat_map(|choice| choices(&format!("{before}{choice}{after}"))).collect()
}

/// One value for each element that `*` stands for. Choices become an array. `None` if any of them is missing.
pub fn find(json: &Json, pointer: &str) -> Option<Vec<Json>> {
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
