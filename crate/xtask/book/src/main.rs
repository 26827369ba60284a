//! Renders one language of the book with mdBook, after inserting the text that `www/scripts/book` has generated.

use mdbook_driver::MDBook;
use mdbook_driver::book::{BookItem, Chapter, SectionNumber};
use serde::Deserialize;

#[derive(Deserialize)]
struct Insertion {
    placeholder: String,
    text: String,
    /// Pages to add below the chapter that has the placeholder.
    #[serde(default)]
    pages: Vec<Page>,
}

#[derive(Deserialize)]
struct Page {
    title: String,
    path: String,
    text: String,
}

/// Builds the book in `SOURCE` into `DESTINATION`. `INSERTIONS` is a JSON file with a list of [`Insertion`].
fn main() -> Result<(), Box<dyn std::error::Error>> {
    let [_, source, insertions, destination] = &Vec::from_iter(std::env::args())[..] else {
        return Err("usage: xtask-book SOURCE INSERTIONS DESTINATION".into());
    };

    let mut book = MDBook::load(source).map_err(|error| format!("{source}: {error:#}"))?;
    book.config.build.build_dir = std::path::absolute(destination)?;

    for insertion in serde_json::from_slice::<Vec<Insertion>>(&std::fs::read(insertions)?)? {
        let mut found = 0;
        book.book.for_each_chapter_mut(|chapter| {
            if insert(&insertion, chapter) {
                found += 1;
            }
        });
        if found != 1 {
            return Err(format!("{source}: {found} chapters have {}, expected one", insertion.placeholder).into());
        }
    }

    Ok(book.build().map_err(|error| format!("{source}: {error:#}"))?)
}

/// Replaces the placeholder in a chapter, and adds the pages. Returns whether the chapter has the placeholder.
fn insert(insertion: &Insertion, chapter: &mut Chapter) -> bool {
    if !chapter.content.contains(&insertion.placeholder) {
        return false;
    }

    chapter.content = chapter.content.replace(&insertion.placeholder, &insertion.text);
    for (Page { title, path, text }, number) in insertion.pages.iter().zip(1..) {
        let mut page = Chapter::new(title, text.clone(), path, vec![chapter.name.clone()]);
        // The section number tells mdBook where the page belongs.
        page.number = chapter
            .number
            .as_deref()
            .map(|above| SectionNumber::new([above.as_slice(), &[number]].concat()));
        chapter.sub_items.push(BookItem::Chapter(page));
    }
    true
}
