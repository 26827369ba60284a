//! The book's page of misconceptions. In: `book/misconceptions.toml` and the recordings of Apache Kafka. Out: its
//! Markdown in one language. A missing lab or recorded value fails the build.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::path::Path;

use serde::Deserialize;
use steplog::experiment::Text;

use crate::Result;
use crate::book::{escape, in_language};
use crate::recordings::recorded;

/// The placeholder for the misconceptions.
pub const PLACE: &str = "<!-- misconceptions -->";

const FILE: &str = "book/misconceptions.toml";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    section: Vec<Section>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Section {
    title: Text,
    misconception: Vec<Misconception>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Misconception {
    id: String,
    myth: Text,
    truth: Text,
    /// Has a `{name}` for each of `values`.
    evidence: Text,
    /// Sources in the recordings, by name.
    values: BTreeMap<String, String>,
    lab: String,
    /// Commands for the reader to run. The lab then opens as a playground.
    console: Option<String>,
}

pub fn markdown(root: &Path, language: &str) -> Result<String> {
    let mut out = String::new();
    for section in read(root).map_err(|error| format!("{FILE}: {error}"))?.section {
        writeln!(out, "\n## {}", in_language(&section.title, language))?;
        for entry in &section.misconception {
            out += &entry.markdown(root, language).map_err(|error| format!("{FILE}: {}: {error}", entry.id))?;
        }
    }
    Ok(out)
}

fn read(root: &Path) -> Result<File> {
    Ok(toml::from_str(&std::fs::read_to_string(root.join(FILE))?)?)
}

impl Misconception {
    fn markdown(&self, root: &Path, language: &str) -> Result<String> {
        let [myth_label, evidence_label, lab_label, instruction] = match language {
            "zh" => ["误解：", "Kafka 4.3.0 实测：", "打开实验：", "把这些命令逐条粘贴到下方实验的控制台里运行："],
            _ => [
                "Myth: ",
                "Measured on Kafka 4.3.0: ",
                "Open the lab: ",
                "Paste these commands, one at a time, into the console of the lab below:",
            ],
        };
        let Misconception { id, lab, .. } = self;
        let title = escape(in_language(&steplog::native::experiment::find(lab)?.title, language));
        let mut out = format!("\n### {myth_label}{} {{#{id}}}\n\n", in_language(&self.myth, language));
        writeln!(out, "{}\n", in_language(&self.truth, language))?;
        writeln!(out, "<div class=\"evidence\">\n\n{evidence_label}{}\n\n</div>\n", self.evidence(root, language)?)?;
        let mode = if self.console.is_some() { " data-mode=\"playground\"" } else { "" };
        writeln!(out, "<details data-experiment=\"{lab}\"{mode}>\n<summary>{lab_label}{title}</summary>\n")?;
        match &self.console {
            Some(commands) => writeln!(out, "{instruction}\n\n```sh\n{commands}```")?,
            None => writeln!(out, "[`{lab}`](experiments/{lab}.md)")?,
        }
        Ok(out + "\n</details>\n")
    }

    /// The evidence with its recorded values in bold.
    fn evidence(&self, root: &Path, language: &str) -> Result<String> {
        let mut text = in_language(&self.evidence, language).to_owned();
        for (name, source) in &self.values {
            let (placeholder, value) = (format!("{{{name}}}"), recorded(root, source)?);
            if !text.contains(&placeholder) {
                return Err(format!("the evidence in {language} lacks {placeholder}").into());
            }
            if value.is_empty() {
                return Err(format!("{source} is empty").into());
            }
            let value = if language == "zh" { value.replace(", ", "、") } else { value };
            text = text.replace(&placeholder, &format!("<b>{}</b>", escape(&value)));
        }
        if text.contains('{') {
            return Err(format!("the evidence in {language} has a placeholder that is not in `values`").into());
        }
        Ok(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ENTRY: &str = r#"
        id = "lag"
        myth = { en = "A", zh = "甲" }
        truth = { en = "B", zh = "乙" }
        evidence = { en = "It read {read} again.", zh = "重读了 {read}。" }
        values.read = "at-least-once.json#/observed/*/kept/reread/offsets"
        lab = "at-least-once"
    "#;

    fn render(entry: &str, language: &str) -> Result<String> {
        toml::from_str::<Misconception>(entry)?.markdown(&crate::root(), language)
    }

    #[test]
    fn the_evidence_has_the_recorded_values() {
        assert!(render(ENTRY, "en").unwrap().contains("It read <b>3, 4</b> again."));
        assert!(render(ENTRY, "zh").unwrap().contains("重读了 <b>3、4</b>。"));
    }

    #[test]
    fn a_missing_value_or_lab_is_an_error() {
        for (from, to, wanted) in [
            ("reread/offsets", "reread/none", "points at nothing"),
            ("reread/offsets", "g/members", "is empty"),
            ("read {read}", "read some", "lacks {read}"),
            ("again", "{often}", "not in `values`"),
            (r#"lab = "at-least-once""#, r#"lab = "absent""#, "absent"),
        ] {
            let error = render(&ENTRY.replace(from, to), "en").unwrap_err().to_string();
            assert!(error.contains(wanted), "{to}: {error}");
        }
    }

    #[test]
    fn every_truth_has_two_sentences() {
        for section in read(&crate::root()).unwrap().section {
            for Misconception { id, truth, .. } in section.misconception {
                assert_eq!((truth.en.split(". ").count(), truth.zh.matches('。').count()), (2, 2), "{id}");
            }
        }
    }
}
