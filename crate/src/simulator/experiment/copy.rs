//! Copies a built-in experiment to a self-contained file, for an author to edit.
//!
//! A twin is another experiment that a knob value switches to. The copy includes the twins of the experiment.
//!
//! It edits lines, so that comments and layout are kept. That relies on the style of the built-in files, with one key
//! or header at the start of a line. `tests/native/new_command.rs` compares each copy with its original.

use super::reader::{Catalog, read_lesson};
use crate::basics::message::{Argument, Language, Message, message};

/// The keys that a copy leaves out, as pairs of a table's header and a key. They tie a file to our recordings of Kafka,
/// and would be wrong once the copy is edited.
const OMITTED: [(&str, &str); 3] = [("[lesson]", "full_size"), ("[[fact]]", "source"), ("[[fact]]", "book")];

/// The file of `name`, followed by each of its twins as `[twin.NAME]`. `language` is for the comments that it adds.
pub(crate) fn standalone_copy(name: &str, catalog: Catalog<'_>, language: Language) -> Result<String, Message> {
    let text = catalog
        .text_of(name)
        .map_err(|error| error.with_detail(&message!("new-see-list")))?;
    let lesson = read_lesson(name, &Catalog::file_of(name), text, Some(catalog)).map_err(|error| error.to_message())?;

    let mut copy = format!("# {}\n{}", message!("new-copy-comment", name).text(language), copy_lines(text, ""));
    for (twin, text) in catalog.experiments {
        let is_twin = twin != name && lesson.variants.iter().any(|variant| variant.experiment.name == *twin);
        if is_twin {
            let comment = message!("new-twin-comment").text(language);
            copy += &format!("\n# {comment}\n[twin.{twin}]\n{}", copy_lines(text, &format!("twin.{twin}.")));
        }
    }

    Ok(copy)
}

/// Copies a file without the [`OMITTED`] keys, and puts `prefix` before the name in each table header. With the prefix
/// `twin.a.`, `[[fact]]` becomes `[[twin.a.fact]]`.
fn copy_lines(text: &str, prefix: &str) -> String {
    let mut copy = String::new();
    let mut header = "";
    // Inside a multi-line string, a line is text, even if it looks like a header or a key.
    let mut in_string = false;

    for line in text.lines() {
        let key = line.split([' ', '.', '=']).next().unwrap_or(line);
        if !in_string && line.starts_with('[') {
            header = key;
            let (brackets, name) = line.split_at(if line.starts_with("[[") { 2 } else { 1 });
            copy.extend([brackets, prefix, name, "\n"]);
        } else if in_string || !OMITTED.contains(&(header, key)) {
            copy.extend([line, "\n"]);
        }

        let triple_quotes = line.matches("\"\"\"").count() + line.matches("'''").count();
        if triple_quotes % 2 == 1 {
            in_string = !in_string;
        }
    }

    // Leaving out `full_size` often empties the `[lesson]` table. Its header is then removed too.
    copy.replace("\n[lesson]\n\n[", "\n[")
}
