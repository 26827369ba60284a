//! Reads and edits a tool's arguments in order to correct them. The tool's own parser is not used, because it would
//! reject arguments that are wrong.

use crate::basics::ordered::BTreeMap;
use crate::basics::sh::Field;

/// The words after a program's name. `--flag=value` is stored as two fields.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Arguments(pub(super) Vec<Field>);

/// One use of a flag.
pub(super) struct Flag<'a> {
    /// The flag's position among the fields.
    pub index: usize,
    /// The name without its dashes.
    pub name: &'a str,
    /// The next field, unless that is a flag too.
    pub value: Option<&'a str>,
}

/// The name in `--flag` or `-flag`. A negative number is not a flag.
pub(super) fn flag_name(word: &str) -> Option<&str> {
    let name = word.strip_prefix('-')?.trim_start_matches('-');
    name.starts_with(char::is_alphabetic).then_some(name)
}

impl Arguments {
    pub(crate) fn new(args: &[String]) -> Arguments {
        Arguments::of_fields(&args.iter().map(|arg| Field::new(arg)).collect::<Vec<_>>())
    }

    pub(super) fn of_fields(fields: &[Field]) -> Arguments {
        let mut split = Vec::new();
        for field in fields {
            match field.value.split_once('=') {
                Some((flag, value)) if flag_name(flag).is_some() => split.extend([Field::new(flag), Field::new(value)]),
                // A flag is stored without the quotes that it was written with. Any other field keeps its spelling.
                _ if flag_name(&field.value).is_some() => split.push(Field::new(&field.value)),
                _ => split.push(field.clone()),
            }
        }
        Arguments(split)
    }

    pub(super) fn flags(&self) -> impl Iterator<Item = Flag<'_>> {
        self.0.iter().enumerate().filter_map(|(index, field)| {
            let name = flag_name(&field.value)?;
            let next = self.0.get(index + 1).map(|next| next.value.as_str());
            Some(Flag { index, name, value: next.filter(|next| flag_name(next).is_none()) })
        })
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.flags().any(|flag| flag.name == name)
    }

    /// Whether each flag has one of these names, which are separated by spaces.
    pub(crate) fn has_only(&self, names: &str) -> bool {
        self.flags()
            .all(|flag| names.split(' ').any(|name| name == flag.name))
    }

    pub(crate) fn values(&self, name: &str) -> Vec<&str> {
        self.flags()
            .filter(|flag| flag.name == name)
            .filter_map(|flag| flag.value)
            .collect()
    }

    /// The value of the flag's last use.
    pub(crate) fn value(&self, flag: &str) -> Option<&str> {
        self.values(flag).pop()
    }

    /// The value of a flag whose name may be abbreviated to as few as `shortest` characters, such as `--boot` for
    /// `--bootstrap-server`.
    pub(super) fn abbreviated(&self, name: &str, shortest: usize) -> Option<&str> {
        self.flags()
            .filter(|flag| flag.name.len() >= shortest && name.starts_with(flag.name))
            .find_map(|flag| flag.value)
    }

    /// The `KEY=VALUE` pairs of these flags.
    pub(crate) fn pairs(&self, flags: &[&str]) -> BTreeMap<String, String> {
        let pairs = flags
            .iter()
            .flat_map(|flag| self.values(flag))
            .filter_map(|pair| pair.split_once('='));
        pairs.map(|(key, value)| (key.to_owned(), value.to_owned())).collect()
    }

    /// Removes every use of a flag with its value, and puts `words` in the place of the first.
    pub(super) fn replace(&mut self, name: &str, words: &[&str]) {
        let mut uses = Vec::new();
        for flag in self.flags().filter(|flag| flag.name == name) {
            let len = if flag.value.is_some() { 2 } else { 1 };
            uses.push(flag.index..flag.index + len);
        }
        let Some(first) = uses.first().map(|fields| fields.start) else { return };

        for fields in uses.into_iter().rev() {
            self.0.drain(fields);
        }
        self.0.splice(first..first, words.iter().map(|word| Field::new(word)));
    }

    pub(super) fn rename(&mut self, name: &str, word: &str) {
        for field in &mut self.0 {
            if flag_name(&field.value) == Some(name) {
                *field = Field::new(word);
            }
        }
    }

    pub(super) fn push(&mut self, words: &[&str]) {
        self.0.extend(words.iter().map(|word| Field::new(word)));
    }

    pub(super) fn words(&self) -> Vec<String> {
        self.0.iter().map(|field| field.value.clone()).collect()
    }

    /// The command line of `program` with these arguments.
    pub(super) fn command_line(&self, program: &str) -> String {
        self.0
            .iter()
            .fold(program.to_owned(), |line, field| line + " " + &field.source)
    }
}
