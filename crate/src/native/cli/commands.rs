//! The table of commands, `commands.json`. The npm package's command bundles the same file.

use std::sync::LazyLock;

use serde::Deserialize;

#[derive(Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Build {
    Native,
    Npm,
}

#[derive(Debug, Deserialize)]
struct Entry {
    name: String,
    builds: Vec<Build>,
    /// One line of help.
    about: String,
}

static TABLE: LazyLock<Vec<Entry>> = LazyLock::new(|| {
    serde_json::from_str(include_str!("../../presentation/commands/commands.json")).expect("commands.json is valid")
});

fn native() -> impl Iterator<Item = &'static Entry> {
    TABLE.iter().filter(|entry| entry.builds.contains(&Build::Native))
}

/// Gives each subcommand its line of help.
pub(crate) fn describe(parser: clap::Command) -> clap::Command {
    native().fold(parser, |parser, entry| {
        parser.mut_subcommand(&entry.name, |command| command.about(&entry.about).long_about(None))
    })
}

pub(crate) fn is_only_in_npm(name: &str) -> bool {
    TABLE
        .iter()
        .any(|entry| entry.name == name && entry.builds == [Build::Npm])
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::native::cli::{Cli, tools};

    #[test]
    fn the_table_has_exactly_the_commands_that_are_parsed() {
        let parser = Cli::command();
        let parsed: Vec<&str> = parser.get_subcommands().map(clap::Command::get_name).collect();
        assert_eq!(native().map(|entry| entry.name.as_str()).collect::<Vec<_>>(), parsed);
    }

    #[test]
    fn a_tool_is_described_as_in_its_own_help() {
        for kind in tools::native_tools() {
            let entry = native().find(|entry| entry.name == tools::subcommand(kind)).unwrap();
            assert_eq!(entry.about, format!("{} (kafka-{})", kind.about().trim_end_matches('.'), kind.name()));
        }
    }
}
