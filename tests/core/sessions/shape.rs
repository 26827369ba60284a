//! The shape of a response: its fields, their types and its error codes. Other values vary between runs, as do the
//! length and order of a list, so a list becomes the set of its elements' shapes.

use serde_json::{Map, Value, json};

pub fn shape(value: &Value) -> Value {
    match value {
        Value::Null => json!("null"),
        Value::Bool(_) => json!("bool"),
        Value::Number(_) => json!("number"),
        Value::String(_) => json!("string"),
        Value::Array(items) => {
            let mut shapes: Vec<Value> = Vec::new();
            for shape in items.iter().map(shape) {
                if !shapes.contains(&shape) {
                    shapes.push(shape);
                }
            }
            shapes.sort_by_key(Value::to_string);
            Value::Array(shapes)
        }
        Value::Object(fields) => Value::Object(fields.iter().map(|(name, value)| field(name, value)).collect()),
    }
}

fn field(name: &str, value: &Value) -> (String, Value) {
    let shape = match name {
        _ if name.to_ascii_lowercase().ends_with("errorcode") => value.clone(),
        // steplog returns no config documentation.
        "documentation" => json!("text or null"),
        "recordsSizeInBytes" => json!(if value == &json!(0) { "no records" } else { "records" }),
        _ => shape(value),
    };
    (name.to_string(), shape)
}

#[test]
fn a_shape_depends_on_error_codes_and_fields_but_not_on_values() {
    let of = |text: &str| shape(&serde_json::from_str::<Map<String, Value>>(text).expect("JSON").into());
    assert_eq!(of(r#"{"a":[{"errorCode":0,"x":1}]}"#), of(r#"{"a":[{"errorCode":0,"x":2},{"errorCode":0,"x":3}]}"#));
    assert_ne!(of(r#"{"a":[{"errorCode":0}]}"#), of(r#"{"a":[{"errorCode":3}]}"#));
    assert_ne!(of(r#"{"a":[]}"#), of(r#"{"a":[{"errorCode":0}]}"#));
    assert_ne!(of(r#"{"a":"text"}"#), of(r#"{"a":null}"#));
}
