//! A tool's arguments, read without its own parser, because they may be wrong.

use crate::ordered::BTreeMap;
use crate::sh::Field;

/// `--flag=value` is two fields.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Arguments(pub(super) Vec<Field>);

/// The name of `--flag` or `-flag`. A negative number is none.
pub(super) fn flag_name(word: &str) -> Option<&str> {
    Some(word.strip_prefix('-')?.trim_start_matches('-')).filter(|name| name.starts_with(char::is_alphabetic))
}

impl Arguments {
    pub fn new(args: &[String]) -> Arguments {
        Arguments::of_fields(&args.iter().map(|arg| Field::new(arg)).collect::<Vec<_>>())
    }

    pub(super) fn of_fields(fields: &[Field]) -> Arguments {
        let split = |field: &Field| match field
            .value
            .split_once('=')
            .filter(|(flag, _)| flag_name(flag).is_some())
        {
            Some((flag, value)) => vec![Field::new(flag), Field::new(value)],
            None if flag_name(&field.value).is_some() => vec![Field::new(&field.value)],
            None => vec![field.clone()],
        };
        Arguments(fields.iter().flat_map(split).collect())
    }

    /// Each flag's index, name and value.
    pub(super) fn flags(&self) -> impl Iterator<Item = (usize, &str, Option<&str>)> {
        self.0.iter().enumerate().filter_map(|(index, field)| {
            let value = self
                .0
                .get(index + 1)
                .map(|next| next.value.as_str())
                .filter(|next| flag_name(next).is_none());
            Some((index, flag_name(&field.value)?, value))
        })
    }

    pub fn has(&self, flag: &str) -> bool {
        self.flags().any(|(_, name, _)| name == flag)
    }

    pub fn values(&self, flag: &str) -> Vec<&str> {
        self.flags()
            .filter_map(|(_, name, value)| value.filter(|_| name == flag))
            .collect()
    }

    pub fn value(&self, flag: &str) -> Option<&str> {
        self.values(flag).pop()
    }

    /// The value of a flag that may be cut to `shortest` characters.
    pub(super) fn abbreviated(&self, flag: &str, shortest: usize) -> Option<&str> {
        self.flags()
            .find_map(|(_, name, value)| value.filter(|_| name.len() >= shortest && flag.starts_with(name)))
    }

    /// The `KEY=VALUE` pairs of these flags.
    pub fn pairs(&self, flags: &[&str]) -> BTreeMap<String, String> {
        let pairs = flags
            .iter()
            .flat_map(|flag| self.values(flag))
            .filter_map(|pair| pair.split_once('='));
        pairs.map(|(key, value)| (key.to_owned(), value.to_owned())).collect()
    }

    /// Replaces every use of a flag, and its value, with `words` in the place of the first.
    pub(super) fn replace(&mut self, flag: &str, words: &[&str]) {
        let uses = self.flags().filter(|(_, name, _)| *name == flag);
        let uses: Vec<_> = uses
            .map(|(at, _, value)| at..at + 1 + usize::from(value.is_some()))
            .collect();
        for (index, fields) in uses.into_iter().enumerate().rev() {
            self.0
                .splice(fields, words.iter().filter(|_| index == 0).map(|word| Field::new(word)));
        }
    }

    pub(super) fn rename(&mut self, flag: &str, word: &str) {
        let is_flag = |field: &&mut Field| flag_name(&field.value) == Some(flag);
        self.0
            .iter_mut()
            .filter(is_flag)
            .for_each(|field| *field = Field::new(word));
    }

    pub(super) fn push(&mut self, words: &[&str]) {
        self.0.extend(words.iter().map(|word| Field::new(word)));
    }

    pub(super) fn words(&self) -> Vec<String> {
        self.0.iter().map(|field| field.value.clone()).collect()
    }

    /// The command line of `program` with these arguments.
    pub(super) fn after(&self, program: &str) -> String {
        self.0
            .iter()
            .fold(program.to_owned(), |line, field| line + " " + &field.source)
    }
}
