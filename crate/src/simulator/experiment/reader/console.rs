//! `[console]`: the commands that a playground suggests, and the files that its tools can read.

use super::section::Section;
use super::source::Read;
use crate::basics::message::message;
use crate::basics::spelling::excerpt;
use crate::simulator::experiment::ConsoleSetup;
use crate::simulator::script::syntax::is_bare;

/// The number of commands that fit in the empty console on a phone.
const COMMANDS_MAX: usize = 8;

const FILES_MAX: usize = 16;
const FILE_KIB_MAX: usize = 64;

pub(super) fn read(mut section: Section<'_>) -> Read<ConsoleSetup> {
    let source = section.source;
    let commands = section
        .optional("commands", Section::one_or_more_texts)?
        .unwrap_or_default();
    if commands.len() > COMMANDS_MAX {
        let message = message!("file-too-many-commands", max = COMMANDS_MAX);
        source.report_at(section.byte_of("commands"), message);
    }

    let mut setup = ConsoleSetup { commands, ..ConsoleSetup::default() };
    // The table is read like Kafka settings, so that a path with dots, such as `client.properties`, needs no quotes.
    for (path, text) in section.config("files") {
        let problem = if !path.chars().all(|c| is_bare(c) || c == '/') || path.is_empty() {
            message!("file-invalid-console-path", path = excerpt(&path))
        } else if text.value.len() > FILE_KIB_MAX * 1024 {
            message!("file-console-file-too-large", max = FILE_KIB_MAX)
        } else if setup.files.len() == FILES_MAX {
            message!("file-too-many-console-files", max = FILES_MAX)
        } else {
            setup
                .files
                .insert(path.trim_start_matches("./").to_string(), text.value);
            continue;
        };
        source.report_at(text.byte, problem);
    }

    section.finish();
    Ok(setup)
}
