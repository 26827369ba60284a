//! Parses arguments as jopt-simple, the parser of Kafka's tools, does: `--flag value`, `--flag=value` and unique
//! prefixes.

use std::iter::Peekable;
use std::slice::Iter;
use std::str::FromStr;

use super::FileKind;
use super::console::with_advice;
use crate::basics::message::{Message, message};
use crate::basics::spelling::nearest_within;

/// Placeholders that mark a flag's value as the path of a file.
pub(crate) const PROPERTIES: &str = "PROPERTIES-FILE";
pub(crate) const JSON: &str = "JSON-FILE";
pub(crate) const CSV: &str = "CSV-FILE";
pub(crate) const TEXT: &str = "TEXT-FILE";
/// The placeholder of a flag that takes all following words up to the next flag.
pub(crate) const PAIRS: &str = "KEY=VALUE ...";

/// A flag's name, placeholder and help.
///
/// The placeholder is empty for a switch, in brackets if the value is optional, and ends in
/// `...` if the flag may be repeated. A flag without help is a deprecated spelling and is not listed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Flag(pub &'static str, pub &'static str, pub &'static str);

impl Flag {
    pub(crate) fn name(&self) -> &'static str {
        self.0
    }

    pub(crate) fn placeholder(&self) -> &'static str {
        self.1
    }

    pub(crate) fn is_switch(&self) -> bool {
        self.placeholder().is_empty()
    }

    pub(crate) fn has_optional_value(&self) -> bool {
        self.placeholder().starts_with('[')
    }

    fn is_repeatable(&self) -> bool {
        self.placeholder().ends_with("...")
    }

    /// The flag's value in one use. That is `attached`, which followed a `=`, or else the next of the `args`.
    fn take_value(
        &self,
        attached: Option<&str>,
        args: &mut Peekable<Iter<'_, String>>,
    ) -> Result<Option<String>, Message> {
        let error = |problem: &str| Message::verbatim(format!("Option {} {problem}", self.name()));
        match attached {
            Some(_) if self.is_switch() => Err(error("does not take an argument")),
            Some(value) => Ok(Some(value.to_owned())),
            None if self.is_switch() => Ok(None),
            None if self.has_optional_value() => Ok(args.next_if(|next| !next.starts_with('-')).cloned()),
            None => match args.next() {
                Some(value) => Ok(Some(value.clone())),
                None => Err(error("requires an argument")),
            },
        }
    }
}

pub(crate) const BOOTSTRAP_SERVER: Flag = Flag("bootstrap-server", "HOST:PORT", "The brokers to connect to. Required.");
pub(crate) const COMMAND_CONFIG: Flag = Flag("command-config", PROPERTIES, "Client configuration.");
const COMMON: [Flag; 2] = [Flag("help", "", "Print this help."), Flag("version", "", "Print the version.")];

/// What to use instead of a flag that tutorials use, and that this tool does not have.
fn replacement(tool: &str, flag: &str) -> Option<Message> {
    Some(match (tool, flag) {
        ("console-share-consumer", "from-beginning") => message!("tool-share-group-start"),
        (_, "zookeeper") => message!("tool-no-zookeeper"),
        (_, "broker-list") => message!("tool-use-instead", flag = "bootstrap-server"),
        (_, "whitelist") => message!("tool-use-instead", flag = "include"),
        (_, "new-consumer") => message!("tool-only-one-consumer"),
        _ => return None,
    })
}

fn unsupported_subcommand(name: &str) -> Message {
    match name {
        "format" => message!("tool-unsupported-format"),
        "info" => message!("tool-unsupported-info"),
        "unregister" => message!("tool-unsupported-unregister"),
        "version-mapping" | "feature-dependencies" => message!("tool-unsupported-offline", name),
        _ => message!("tool-unsupported-subcommand", name),
    }
}

/// A word that selects what a tool does, such as `describe` in `kafka-features describe`.
#[derive(Debug)]
pub(crate) struct Subcommand {
    pub name: &'static str,
    /// The flags that it takes. A flag that no subcommand lists is allowed with all of them.
    pub flags: &'static [&'static str],
    pub help: &'static str,
}

/// The command line that a tool accepts, and its help.
#[derive(Debug)]
pub(crate) struct Usage {
    pub name: &'static str,
    pub about: &'static str,
    pub subcommands: &'static [Subcommand],
    pub flags: &'static [Flag],
    /// Flags and subcommands that Kafka's tool has and this one lacks.
    pub unsupported: &'static [&'static str],
}

impl Usage {
    fn all_flags(&self) -> impl Iterator<Item = &'static Flag> + use<> {
        self.flags.iter().chain(&COMMON)
    }

    /// The subcommands, and the flags with their dashes.
    pub(crate) fn words(&self) -> Vec<String> {
        let subcommands = self.subcommands.iter().map(|subcommand| subcommand.name.to_owned());
        subcommands
            .chain(self.all_flags().map(|Flag(name, ..)| format!("--{name}")))
            .collect()
    }

    pub(crate) fn help(&self) -> String {
        let subcommands = self
            .subcommands
            .iter()
            .map(|subcommand| (subcommand.name.to_owned(), subcommand.help));
        let flags = self
            .all_flags()
            .map(|Flag(name, value, help)| (format!("--{name} {value}"), *help));
        let rows: Vec<_> = subcommands
            .chain(flags)
            .filter(|(_, help)| !help.is_empty())
            .collect();

        let width = rows.iter().map(|(left, _)| left.len()).max().unwrap_or(0);
        let rows: String = rows
            .iter()
            .map(|(left, help)| format!("  {left:width$}  {help}\n"))
            .collect();
        format!("{}\n\n{rows}", self.about)
    }

    /// The flag of this name, or the only one that begins with it.
    pub(crate) fn find(&self, name: &str) -> Result<&'static Flag, Message> {
        if let Some(flag) = self.all_flags().find(|flag| flag.name() == name) {
            return Ok(flag);
        }
        if self.unsupported.contains(&name) {
            return Err(message!("tool-unsupported-option", name));
        }

        let candidates: Vec<_> = self
            .all_flags()
            .filter(|flag| flag.name().starts_with(name))
            .collect();
        // A prefix is ambiguous if it also begins a flag that only Kafka's tool has. A single letter is exempt, because
        // in the tools that use argparse4j it is a short option, such as `-b`.
        let is_ambiguous = name.len() > 1
            && self
                .unsupported
                .iter()
                .any(|unsupported| unsupported.starts_with(name));
        match candidates[..] {
            [flag] if !is_ambiguous => Ok(flag),
            _ => Err(self.unknown_flag(name, &candidates)),
        }
    }

    /// The error for an unknown flag, with advice if there is any. `candidates` are the flags that begin with its name.
    fn unknown_flag(&self, name: &str, candidates: &[&Flag]) -> Message {
        let mut meant: Vec<&str> = candidates.iter().map(|flag| flag.name()).collect();
        if meant.is_empty() {
            meant.extend(nearest_within(name, self.all_flags().map(Flag::name), 2));
        }
        let alternatives = meant
            .iter()
            .map(|name| Message::verbatim(format!("--{name}")))
            .reduce(|one, other| message!("tool-either-option", one, other));

        let error = format!("{name} is not a recognized option");
        match replacement(self.name, name).or(alternatives.map(|options| message!("tool-did-you-mean", options))) {
            Some(advice) => with_advice(&error, advice),
            None => Message::verbatim(error),
        }
    }
}

/// Parsed arguments. Every error is a message for the user.
#[derive(Debug, Clone)]
pub(crate) struct Options {
    pub subcommand: Option<&'static str>,
    /// Each use of a flag, with its value, in the order of the command line.
    given: Vec<(&'static Flag, Option<String>)>,
}

impl Options {
    pub(crate) fn parse(usage: &Usage, args: &[String]) -> Result<Options, Message> {
        let mut options = Options { subcommand: None, given: Vec::new() };
        let mut args = args.iter().peekable();
        while let Some(arg) = args.next() {
            let word = arg.strip_prefix("--").or(arg.strip_prefix('-')).unwrap_or_default();
            // An argument without a leading dash is a subcommand.
            if word.is_empty() {
                options.set_subcommand(usage, arg)?;
                continue;
            }

            let (name, attached) = match word.split_once('=') {
                Some((name, value)) => (name, Some(value)),
                None => (word, None),
            };
            let flag = usage.find(name)?;
            let name = flag.name();
            let value = flag.take_value(attached, &mut args)?;

            if value.is_some() && options.has(name) && !flag.is_repeatable() {
                return Err(Message::verbatim(format!(
                    "Found multiple arguments for option {name}, but you asked for only one"
                )));
            }
            options.given.push((flag, value));

            while flag.placeholder() == PAIRS
                && let Some(pair) = args.next_if(|next| !next.starts_with('-'))
            {
                options.given.push((flag, Some(pair.clone())));
            }
        }

        options.check_subcommand_flags(usage)?;
        Ok(options)
    }

    fn set_subcommand(&mut self, usage: &Usage, word: &str) -> Result<(), Message> {
        match usage.subcommands.iter().find(|subcommand| subcommand.name == word) {
            Some(subcommand) if self.subcommand.is_none() => {
                self.subcommand = Some(subcommand.name);
                Ok(())
            }
            _ if usage.unsupported.contains(&word) => Err(unsupported_subcommand(word)),
            _ => Err(message!("tool-unexpected-argument", word)),
        }
    }

    /// Fails if a flag belongs only to other subcommands than the given one.
    fn check_subcommand_flags(&self, usage: &Usage) -> Result<(), Message> {
        let subcommand = usage
            .subcommands
            .iter()
            .find(|subcommand| Some(subcommand.name) == self.subcommand);
        let Some(Subcommand { name, flags: allowed, .. }) = subcommand else { return Ok(()) };

        let mut subcommand_flags = usage.subcommands.iter().flat_map(|subcommand| subcommand.flags);
        match subcommand_flags.find(|flag| self.has(flag) && !allowed.contains(flag)) {
            Some(flag) => Err(message!("tool-option-of-other-subcommand", flag, name)),
            None => Ok(()),
        }
    }

    /// The files that the flags name, so that the caller can read them before the tool starts.
    pub(crate) fn files(&self) -> Vec<(FileKind, String)> {
        let files = self
            .given
            .iter()
            .filter_map(|(flag, value)| match (flag.placeholder(), value.clone()?) {
                (PROPERTIES, path) => Some((FileKind::Properties, path)),
                (JSON | CSV | TEXT, path) if !is_inline_json(&path) => Some((FileKind::Text, path)),
                _ => None,
            });
        files.collect()
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.given.iter().any(|(flag, _)| flag.name() == name)
    }

    /// The flags among `names` that are given, in the order of `names`.
    pub(crate) fn given_among<'n>(&self, names: &[&'n str]) -> Vec<&'n str> {
        names.iter().copied().filter(|name| self.has(name)).collect()
    }

    pub(crate) fn values(&self, name: &str) -> Vec<&str> {
        self.given
            .iter()
            .filter(|(flag, _)| flag.name() == name)
            .filter_map(|(_, value)| value.as_deref())
            .collect()
    }

    pub(crate) fn value(&self, name: &str) -> Option<&str> {
        self.values(name).pop()
    }

    /// Fails if the flag is not given.
    pub(crate) fn require(&self, name: &str) -> Result<(), String> {
        if self.has(name) { Ok(()) } else { Err(missing(name)) }
    }

    pub(crate) fn required(&self, name: &str) -> Result<&str, String> {
        self.value(name).ok_or_else(|| missing(name))
    }

    pub(crate) fn number<T: FromStr>(&self, name: &str) -> Result<Option<T>, String> {
        let parse = |value: &str| {
            value
                .parse()
                .map_err(|_| format!("Cannot parse argument '{value}' of option {name}"))
        };
        self.value(name).map(parse).transpose()
    }

    pub(crate) fn required_number<T: FromStr>(&self, name: &str) -> Result<T, String> {
        self.number(name)?.ok_or_else(|| missing(name))
    }

    /// Fails if `name` is given together with one of `others`.
    pub(crate) fn forbid_together(&self, name: &str, others: &[&str]) -> Result<(), String> {
        if !self.has(name) {
            return Ok(());
        }

        match others.iter().find(|other| **other != name && self.has(other)) {
            Some(other) => Err(format!("Option \"[{name}]\" can't be used with option \"[{other}]\"")),
            None => Ok(()),
        }
    }
}

fn missing(name: &str) -> String {
    format!("Missing required argument \"[{name}]\"")
}

/// Whether a flag's value is JSON in place of a file's path. steplog accepts that, because a playground may have no
/// files.
pub(crate) fn is_inline_json(value: &str) -> bool {
    value.trim_start().starts_with('{')
}
