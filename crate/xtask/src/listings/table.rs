//! The table as HTML. It has no blank lines, so Markdown leaves it alone. `book/theme/head.hbs` has its styles.

use std::collections::BTreeSet;
use std::fmt::Write;

use super::{Compared, Listing, TOOL_OUTPUT};
use crate::Result;
use crate::book::{escape, in_language};

/// On a phone, a row with a longer cell shows its cells one below the other.
const SHORT_CELL_MAX: usize = 14;

pub fn html(compared: &[Compared], language: &str) -> Result<String> {
    let [figure_label, experiment_label, recording_label] = match language {
        "zh" => ["输出项", "实验：", "Kafka 实测记录："],
        _ => ["Figure", "Experiment: ", "Kafka's recording: "],
    };
    let columns = ["steplog", "Kafka 4.3.0"];
    let mut out = format!("<table class=\"listings\">\n<thead><tr><th scope=\"col\">{figure_label}</th>");
    for column in columns {
        write!(out, "<th scope=\"col\">{column}</th>")?;
    }
    out += "</tr></thead>\n";
    for Compared { listing, cells } in compared {
        let Listing { id, experiment, .. } = listing;
        let title = escape(in_language(&listing.title, language));
        writeln!(out, "<tbody id=\"{id}\">\n<tr class=\"listing\"><th colspan=\"3\" scope=\"rowgroup\">{title}")?;
        writeln!(out, "<small>{experiment_label}<a href=\"experiments/{experiment}.html\">{experiment}</a></small>")?;
        if let Some(tool) = &listing.tool {
            writeln!(out, "<small><code>{}</code></small>", escape(&tool.command))?;
        }
        writeln!(out, "<small>{recording_label}{}</small></th></tr>", recordings(listing))?;
        for (figure, cells) in listing.figures.iter().zip(cells) {
            let texts = [&cells.ours, &cells.kafka];
            let is_long = texts.iter().any(|text| text.chars().count() > SHORT_CELL_MAX);
            let classes = [("long", is_long), ("differs", cells.ours != cells.kafka)];
            let classes: Vec<&str> = classes.into_iter().filter(|(_, is)| *is).map(|(class, _)| class).collect();
            write!(out, "<tr class=\"{}\"><th scope=\"row\">{}</th>", classes.join(" "), escape(&figure.name))?;
            for (column, text) in columns.into_iter().zip(texts) {
                let text = escape(text).replace('\n', "<br>");
                write!(out, "<td data-label=\"{column}\"><samp>{text}</samp></td>")?;
            }
            out += "</tr>\n";
        }
        if let Some(note) = &listing.note {
            writeln!(out, "<tr class=\"note\"><td colspan=\"3\">{}</td></tr>", escape(in_language(note, language)))?;
        }
        out += "</tbody>\n";
    }
    Ok(out + "</table>\n")
}

/// The files that Kafka's column comes from.
fn recordings(listing: &Listing) -> String {
    let sources = listing.figures.iter().map(|figure| figure.kafka.as_deref().unwrap_or(TOOL_OUTPUT));
    let files: BTreeSet<&str> = sources.filter_map(|source| source.split('#').next()).collect();
    Vec::from_iter(files).join(", ")
}
