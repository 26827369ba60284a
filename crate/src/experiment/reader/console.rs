//! `[console]`: the commands that a playground suggests, and the files that its tools can read.

use super::section::Section;
use super::source::Read;
use crate::experiment::ConsoleSetup;
use crate::script::syntax::{excerpt, is_bare};

/// What fits in the empty console of a phone.
const COMMANDS_MAX: usize = 8;

const FILES_MAX: usize = 16;
const FILE_KIB_MAX: usize = 64;

pub(super) fn read(mut section: Section<'_>) -> Read<ConsoleSetup> {
    let source = section.source;
    let commands = section.optional("commands", Section::one_or_more_texts)?.unwrap_or_default();
    if commands.len() > COMMANDS_MAX {
        let message = format!("at most {COMMANDS_MAX} commands are suggested: remove one");
        source.report_at(section.byte_of("commands"), message);
    }
    let mut setup = ConsoleSetup { commands, ..ConsoleSetup::default() };
    // As with settings, `client.properties = …` needs no quotes.
    for (path, text) in section.config("files") {
        let problem = if !path.chars().all(|c| is_bare(c) || c == '/') || path.is_empty() {
            format!("`{}` cannot name a file: use letters, digits, `.`, `_`, `-` and `/`", excerpt(&path))
        } else if text.value.len() > FILE_KIB_MAX << 10 {
            format!("a file of the console can have at most {FILE_KIB_MAX} KiB")
        } else if setup.files.len() == FILES_MAX {
            format!("the console can have at most {FILES_MAX} files")
        } else {
            setup.files.insert(path.trim_start_matches("./").to_string(), text.value);
            continue;
        };
        source.report_at(text.byte, problem);
    }
    section.finish();
    Ok(setup)
}
