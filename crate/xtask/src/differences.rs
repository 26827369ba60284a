//! The book's page on where steplog differs from Apache Kafka. In: the list that the tests hold the broker to. Out: its
//! Markdown in one language.

use std::fmt::Write;
use std::path::Path;

use serde::Deserialize;

use crate::Result;
use crate::book::escape;

/// Where the page's own text leaves room for the differences.
pub const PLACE: &str = "<!-- differences -->";

const LIST: &str = "tests/fixtures/broker/differences.json";

#[derive(Deserialize)]
struct Told {
    case: String,
    reason: String,
}

#[derive(Deserialize)]
struct Difference {
    #[serde(flatten)]
    en: Told,
    zh: Told,
}

pub fn markdown(root: &Path, language: &str) -> Result<String> {
    let mut out = String::new();
    for Difference { en, zh } in read(root).map_err(|error| format!("{LIST}: {error}"))? {
        let Told { mut case, reason } = if language == "zh" { zh } else { en };
        if let Some(initial) = case.get_mut(..1).filter(|_| language == "en") {
            initial.make_ascii_uppercase();
        }
        writeln!(out, "<p><strong>{}</strong><br>{}</p>", escape(&case), escape(&reason))?;
    }
    Ok(out)
}

fn read(root: &Path) -> Result<Vec<Difference>> {
    let lists: serde_json::Value = serde_json::from_slice(&std::fs::read(root.join(LIST))?)?;
    Ok(Vec::deserialize(&lists["deliberate"]["behaviour"])?)
}
