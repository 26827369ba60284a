//! The book's table of output listings. `book/listings.toml` names the figures. Ours are computed by running the
//! experiment, and Kafka's are read from a recording. A cell without a value fails the build.

mod ours;
mod output;
mod table;

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::path::Path;

use serde::Deserialize;
use steplog::experiment::Text;

use self::ours::FinishedRun;
use self::output::Format;
pub use self::table::html;
use crate::Result;
use crate::recordings::{cell, read, recorded};

/// The placeholder for the table.
pub const PLACE: &str = "<!-- listings -->";

const FILE: &str = "book/listings.toml";
/// Has the output of Kafka's tools, by experiment and command.
const TOOL_OUTPUT: &str = "chapters.json";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    listing: Vec<Listing>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Listing {
    id: String,
    title: Text,
    experiment: String,
    /// A tool that runs after the experiment. Both our figures and Kafka's are then taken from its output.
    tool: Option<Tool>,
    /// Required if the two values of any figure differ.
    note: Option<Text>,
    figures: Vec<Figure>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Tool {
    command: String,
    format: Format,
    /// Keeps only the lines that contain one of these.
    #[serde(default)]
    grep: Vec<String>,
    /// The range of those lines that the listing shows.
    #[serde(default)]
    skip: usize,
    take: Option<usize>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Figure {
    /// With a tool: the field or column.
    name: String,
    /// Without a tool: an expression over the finished run.
    ours: Option<String>,
    /// Without a tool: a source in `tests/oracle/facts`.
    kafka: Option<String>,
    /// Whether our value may differ from Kafka's.
    #[serde(default)]
    varies: bool,
}

/// A listing with the cells that the build fills, one pair for each figure.
pub struct Compared {
    listing: Listing,
    cells: Vec<Cells>,
}

struct Cells {
    ours: String,
    kafka: String,
}

pub fn compare(root: &Path) -> Result<Vec<Compared>> {
    let text = std::fs::read_to_string(root.join(FILE)).map_err(|error| format!("{FILE}: {error}"))?;
    compare_text(root, &text).map_err(|error| format!("{FILE}: {error}").into())
}

fn compare_text(root: &Path, text: &str) -> Result<Vec<Compared>> {
    let mut runs = BTreeMap::new();
    let mut compared = Vec::new();
    for listing in toml::from_str::<File>(text)?.listing {
        let in_listing = |error| format!("{}: {error}", listing.id);
        let run = match runs.entry(listing.experiment.clone()) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(FinishedRun::of(&listing.experiment).map_err(in_listing)?),
        };
        let cells = listing.cells(root, run).map_err(in_listing)?;
        compared.push(Compared { listing, cells });
    }
    Ok(compared)
}

impl Listing {
    fn cells(&self, root: &Path, run: &FinishedRun) -> Result<Vec<Cells>> {
        if self.figures.is_empty() {
            return Err("it has no figures".into());
        }
        let outputs = match &self.tool {
            Some(tool) => Some((tool, run.console(&tool.command)?, tool.recorded(root, &self.experiment)?)),
            None => None,
        };
        let mut all = Vec::new();
        for figure in &self.figures {
            let name = &figure.name;
            let cells = match (&outputs, &figure.ours, &figure.kafka) {
                (Some((tool, ours, kafka)), None, None) => {
                    Cells { ours: tool.figure(ours, name), kafka: tool.figure(kafka, name) }
                }
                (None, Some(expression), Some(source)) => {
                    Cells { ours: cell(&run.value(expression)?), kafka: recorded(root, source)? }
                }
                _ => return Err(format!("{name}: give either `ours` and `kafka`, or the listing a `tool`").into()),
            };
            let Cells { ours, kafka } = &cells;
            if let Some((whose, _)) =
                [("our", ours), ("Kafka's", kafka)].iter().find(|(_, text)| text.trim().is_empty())
            {
                return Err(format!("{name}: {whose} cell is empty").into());
            }
            if ours != kafka && !(figure.varies && self.note.is_some()) {
                let remedy = "fix it, or set `varies` and explain why in `note`";
                return Err(format!("{name}: ours is {ours:?}, but Kafka's is {kafka:?}: {remedy}").into());
            }
            all.push(cells);
        }
        Ok(all)
    }
}

impl Tool {
    /// What Kafka's tool printed after the experiment.
    fn recorded(&self, root: &Path, experiment: &str) -> Result<String> {
        let recording = read(root, TOOL_OUTPUT)?;
        let output = recording["experiments"][experiment]["commands"][&self.command].as_str();
        Ok(output
            .ok_or("Kafka's output is not recorded: add the command to tests/oracle/chapters.ts and run it")?
            .into())
    }

    fn figure(&self, output: &str, name: &str) -> String {
        let is_kept = |line: &&str| self.grep.is_empty() || self.grep.iter().any(|text| line.contains(text));
        let lines = output.lines().filter(|line| !line.trim().is_empty()).filter(is_kept);
        let lines: Vec<&str> = lines.skip(self.skip).take(self.take.unwrap_or(usize::MAX)).collect();
        cell(&self.format.values(&lines, name).into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LISTING: &str = r#"
        [[listing]]
        id = "lag"
        title = { en = "Lag", zh = "积压" }
        experiment = "at-least-once"
        [[listing.figures]]
        name = "LAG"
        ours = "g.lag"
        kafka = "at-least-once.json#/observed/*/kept/g/lag"
    "#;

    #[test]
    fn a_cell_without_a_value_or_a_difference_without_a_note_is_an_error() {
        let [Compared { cells, .. }] = &compare_text(&crate::root(), LISTING).unwrap()[..] else { panic!() };
        assert_eq!((cells[0].ours.as_str(), cells[0].kafka.as_str()), ("2", "2"));
        let tool = r#"tool = { command = "kafka-topics.sh --bootstrap-server x:1 --list", format = "lines" }"#;
        for (from, to, wanted) in [
            (r#""g.lag""#, r#""g.members""#, "LAG: our cell is empty"),
            (r#""g.lag""#, r#""first(failed)""#, "LAG: our cell is empty"),
            ("g/lag", "g/members", "LAG: Kafka's cell is empty"),
            ("g/lag", "g/none", "points at nothing"),
            ("ours =", "# ours =", "give either `ours` and `kafka`"),
            ("[[listing.figures]]", &format!("{tool}\n[[listing.figures]]"), "Kafka's output is not recorded"),
        ] {
            let error = compare_text(&crate::root(), &LISTING.replace(from, to)).err().expect(to).to_string();
            assert!(error.starts_with("lag: ") && error.contains(wanted), "{to}: {error}");
        }
        let different = LISTING.replace("g/lag", "g/committed");
        let noted = different.replace("experiment =", "note = { en = \"a\", zh = \"甲\" }\nexperiment =");
        for text in [&different, &noted, &format!("{different}varies = true")] {
            let error = compare_text(&crate::root(), text).err().unwrap().to_string();
            assert!(error.contains(r#"ours is "2", but Kafka's is "3""#), "{error}");
        }
        assert!(compare_text(&crate::root(), &format!("{noted}varies = true")).is_ok());
    }
}
