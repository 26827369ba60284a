//! Applies the table of options, `options.json`, to clap's parser. [`crate::presentation::commands`] describes the table.
//!
//! A shared command is one that the npm package has too. The help, defaults and conflicts of its options come from the
//! table, so the fields of its `Arguments` only give each option a type.

use std::ffi::OsString;
use std::sync::LazyLock;

use clap::{Arg, Command};
use serde::Deserialize;
use serde_json::Value;

static TABLE: LazyLock<Value> = LazyLock::new(|| {
    serde_json::from_str(include_str!("../../presentation/commands/options.json")).expect("options.json is valid")
});

/// An option or an argument in the table.
#[derive(Clone, Copy)]
struct Entry {
    /// What the command's table says about it.
    specific: &'static Value,
    /// The defaults for every option of this name.
    common: &'static Value,
}

impl Entry {
    fn of(command: &'static Value, name: &str) -> Entry {
        Entry {
            specific: command["arguments"].get(name).unwrap_or(&command["options"][name]),
            common: &TABLE["common"][name],
        }
    }

    fn get<T: Deserialize<'static>>(self, key: &str) -> Option<T> {
        let value = self.specific.get(key).or(self.common.get(key))?;
        Some(T::deserialize(value).expect("a key of options.json has its type"))
    }

    fn text(self, key: &str) -> Option<&'static str> {
        self.get(key)
    }

    fn is(self, key: &str) -> bool {
        self.get(key) == Some(true)
    }

    fn conflicts(self) -> Vec<&'static str> {
        self.get("conflicts").unwrap_or_default()
    }
}

/// The command's part of the table. It is null for a command that is not shared.
fn table_of(command: &Command) -> &'static Value {
    &TABLE["commands"][if command.get_name() == "server-start" { "broker" } else { command.get_name() }]
}

fn name_of(arg: &Arg) -> &str {
    arg.get_long().unwrap_or(arg.get_id().as_str())
}

/// Whether only the npm package has `option`, which is given with its dashes.
pub(crate) fn is_only_in_npm(command: &str, option: &str) -> bool {
    option
        .strip_prefix("--")
        .is_some_and(|name| Entry::of(&TABLE["commands"][command], name).text("only") == Some("npm"))
}

/// Completes, from the table, every argument that has no help of its own. In a command that is not shared, these are
/// only the common options. A subcommand that the command line `args` does not name is left as it is.
pub(crate) fn apply(parser: Command, args: &[OsString]) -> Command {
    parser.mut_subcommands(|command| {
        let is_named = command
            .get_all_aliases()
            .chain([command.get_name()])
            .any(|name| args.iter().any(|arg| arg == name));
        if !is_named {
            return command;
        }

        let original = command.clone();
        let is_shared = !table_of(&original).is_null();
        let command = command.args_override_self(is_shared);
        command.mut_args(|arg| if arg.get_help().is_none() { complete(arg, &original) } else { arg })
    })
}

/// Gives an argument its help, requirements, conflicts and default from the table.
fn complete(mut arg: Arg, command: &Command) -> Arg {
    let table = table_of(command);
    let entry = Entry::of(table, name_of(&arg));
    let Some(mut help) = entry.get::<String>("help") else { return arg };
    let named = |name: &str| {
        command
            .get_arguments()
            .find(|arg| name_of(arg) == name)
            .expect("options.json refers to an argument of the command")
    };

    let mut conflicts = entry.conflicts();
    if let Some(required) = entry.text("requires") {
        // Clap does not ask for a required option that conflicts with a given one. So this option must also conflict
        // with everything that its required option conflicts with.
        conflicts.extend(Entry::of(table, required).conflicts());
        arg = arg.requires(named(required).get_id());
        if let Some(long) = named(required).get_long() {
            help = format!("With --{long}: {help}");
        }
    }

    if entry.is("multiple") && !arg.is_positional() {
        help += ". Can be repeated";
    }
    if let Some(value) = entry.text("value") {
        // A placeholder such as `en|zh` already lists the possible values.
        arg = arg
            .value_name(value)
            .default_value(entry.text("default"))
            .hide_possible_values(value.contains('|'));
    }
    // The option may be given without a value, and then has the implied one.
    if let Some(implied) = entry.text("implied") {
        arg = arg.num_args(0..=1).default_missing_value(implied);
    }

    let conflicts = conflicts.into_iter().map(|name| named(name).get_id());
    arg.help(help)
        .required(entry.is("required"))
        .conflicts_with_all(conflicts)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use clap::{ArgAction, CommandFactory};

    use super::*;
    use crate::native::cli::Cli;

    #[test]
    fn a_shared_command_has_a_field_of_the_right_kind_for_each_entry_and_no_other() {
        let parser = Cli::command();
        let mut compared = Vec::new();
        for command in parser
            .get_subcommands()
            .filter(|command| !table_of(command).is_null())
        {
            let table = table_of(command);
            let names = ["arguments", "options"]
                .into_iter()
                .flat_map(|key| table[key].as_object().unwrap().keys());
            let declared: BTreeMap<_, _> = names
                .map(|name| (name.as_str(), Entry::of(table, name)))
                .filter(|(_, entry)| entry.text("only") != Some("npm"))
                .map(|(name, entry)| (name, (entry.text("value").is_some(), entry.is("multiple"))))
                .collect();
            let visible = || command.get_arguments().filter(|arg| !arg.is_hide_set());
            let kind = |action: &ArgAction| (action.takes_values(), matches!(action, ArgAction::Append));
            assert_eq!(declared, visible().map(|arg| (name_of(arg), kind(arg.get_action()))).collect(), "{command}");
            assert!(visible().all(|arg| arg.get_help().is_none()), "the help of {command} belongs in the table");
            compared.push(command.get_name());
        }

        assert_eq!(compared, ["broker", "explain", "grade", "list", "new", "run", "server-start"]);
        let names: Vec<_> = parser
            .get_subcommands()
            .map(|command| command.get_name().into())
            .collect();
        apply(parser, &names).debug_assert();
    }
}
