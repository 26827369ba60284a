//! Renders the book, one mdBook per language, into `book/out/<language>`. Four pages are generated: the
//! misconceptions, the output listings, the differences from Apache Kafka, and the list of experiments with a page
//! for each.

use std::fmt::Write;
use std::path::Path;

use mdbook_driver::MDBook;
use mdbook_driver::book::{BookItem, Chapter, SectionNumber};
use serde::Deserialize;
use steplog::experiment::{Experiment, RunMode, Text};

use crate::{Result, differences, listings, misconceptions};

pub const LANGUAGES: [&str; 2] = ["en", "zh"];

/// The placeholder for the list of experiments.
const LIST: &str = "<!-- experiments -->";
const CATALOG: &str = "www/public/experiments/index.json";

pub fn build(root: &Path) -> Result {
    let listings = listings::compare(root)?;
    let sections = sections(root)?;
    for language in LANGUAGES {
        let source = root.join("book").join(language);
        let mut book = MDBook::load(&source).map_err(|error| format!("{}: {error:#}", source.display()))?;
        book.config.build.build_dir = root.join("book/out").join(language);
        let texts = [
            (misconceptions::PLACE, misconceptions::markdown(root, language)?),
            (listings::PLACE, listings::html(&listings, language)?),
            (differences::PLACE, differences::markdown(root, language)?),
        ];
        let mut places = 0;
        book.book.for_each_chapter_mut(|chapter| {
            for (place, text) in &texts {
                places += usize::from(chapter.content.contains(place));
                chapter.content = chapter.content.replace(place, text);
            }
            if chapter.content.contains(LIST) {
                places += 1;
                chapter.content = chapter.content.replace(LIST, &list(&sections, language));
                chapter.sub_items = pages(&sections, language, chapter);
            }
        });
        if places != 4 {
            return Err(format!("{}: found {places} of the 4 placeholders for generated text", source.display()).into());
        }
        book.build().map_err(|error| format!("{}: {error:#}", source.display()))?;
    }
    Ok(())
}

pub fn in_language<'a>(text: &'a Text, language: &str) -> &'a str {
    if language == "zh" { &text.zh } else { &text.en }
}

/// Escapes text for HTML.
pub fn escape(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

/// The part of the page's `index.json` that gives the learning order.
#[derive(Deserialize)]
struct Catalog {
    groups: Vec<Group>,
}

#[derive(Deserialize)]
struct Group {
    title: Text,
    lessons: Vec<String>,
}

/// One heading of the list, with its experiments.
struct Section {
    title: Text,
    experiments: Vec<Experiment>,
    /// Lessons are numbered in learning order, as on the landing page.
    numbered: bool,
}

/// The groups of lessons, then all other built-in experiments.
fn sections(root: &Path) -> Result<Vec<Section>> {
    let json = std::fs::read(root.join(CATALOG))
        .map_err(|error| format!("{CATALOG}: {error}; run `cargo xtask experiments` first"))?;
    let catalog: Catalog = serde_json::from_slice(&json).map_err(|error| format!("{CATALOG}: {error}"))?;
    let mut others = steplog::native::experiment::all()?;
    let mut sections = Vec::new();
    for Group { title, lessons } in catalog.groups {
        let take = |name: &String| others.iter().position(|other| other.name == *name).map(|at| others.remove(at));
        sections.push(Section { title, experiments: lessons.iter().filter_map(take).collect(), numbered: true });
    }
    let title = Text { en: "More experiments".into(), zh: "更多实验".into() };
    sections.push(Section { title, experiments: others, numbered: false });
    Ok(sections)
}

fn list(sections: &[Section], language: &str) -> String {
    let mut list = String::new();
    let mut number = 0;
    for section in sections {
        let _ = writeln!(list, "\n## {}\n", in_language(&section.title, language));
        for experiment in &section.experiments {
            number += 1;
            let marker = if section.numbered { format!("{number}.") } else { "-".into() };
            let (name, title) = (&experiment.name, escape(in_language(&experiment.title, language)));
            let _ = writeln!(list, "{marker} [{title}](experiments/{name}.md) · `{name}`");
        }
    }
    list
}

/// A page for each experiment, in the order of the list. The section number tells mdBook where it belongs.
fn pages(sections: &[Section], language: &str, list: &Chapter) -> Vec<BookItem> {
    let page = |(experiment, number): (&Experiment, u32)| {
        let title = in_language(&experiment.title, language);
        let path = format!("experiments/{}.md", experiment.name);
        let mut page = Chapter::new(title, page(experiment, language), path, vec![list.name.clone()]);
        page.number = list.number.as_deref().map(|above| SectionNumber::new([above.as_slice(), &[number]].concat()));
        BookItem::Chapter(page)
    };
    sections.iter().flat_map(|section| &section.experiments).zip(1..).map(page).collect()
}

fn page(experiment: &Experiment, language: &str) -> String {
    let name = &experiment.name;
    let (other, label) = if language == "zh" { ("en", "English") } else { ("zh", "中文") };
    let mut page = format!(
        "<p class=\"languages\"><a href=\"../../{other}/experiments/{name}.html\" lang=\"{other}\" \
         hreflang=\"{other}\">{label}</a></p>\n\n# {}\n\n",
        escape(in_language(&experiment.title, language)),
    );
    if experiment.places.contains(&RunMode::Page) {
        // www/scripts/prerender.ts adds the picture, and the text for readers without script.
        let _ = writeln!(page, "<step-lab experiment=\"{name}\">\n</step-lab>\n");
    } else {
        let _ = writeln!(page, "{}\n", in_language(&experiment.about, language).trim());
    }
    page.push_str("```text\n");
    for (place, option) in
        [(RunMode::Run, ""), (RunMode::Real, " --real"), (RunMode::Bootstrap, " --bootstrap HOST:PORT")]
    {
        if experiment.places.contains(&place) {
            let _ = writeln!(page, "steplog run {name}{option}");
        }
    }
    page.push_str("```\n");
    for left in &experiment.left_out {
        let _ = writeln!(page, "\n`{}`: {}", left.place.name(), in_language(&left.reason, language));
    }
    page
}
