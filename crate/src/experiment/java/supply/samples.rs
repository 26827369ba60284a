//! Declarations that suit a name and its use. Most are the rows of `samples.txt`.

use super::flags::flag;
use super::{Candidate, Origin};
use crate::experiment::java::customary::serializer_of;
use crate::experiment::java::settings::ClientKeys;
use crate::java::{ItemKind, Outline, Role, Unresolved};
use crate::script::program::string_literal;
use crate::sorting::SharedSort;

const ROWS: &str = include_str!("samples.txt");
const STRINGS: &str = "String, String";
/// The word before one of these says what a name is.
const SUFFIXES: &str =
    "name names id list map set str string config url address port in out a b one two to commit num count";
/// The last words of objects whose methods are handlers.
const SERVICES: &str = "service dao repository repo handler processor mapper store database manager metrics";

#[derive(Clone, Copy)]
struct Row {
    kind: &'static str,
    of: &'static str,
    words: &'static str,
    methods: &'static str,
    fits: &'static str,
    value: &'static str,
}

impl Row {
    /// It names a topic, a group or an address, and is no data.
    fn is_label(&self) -> bool {
        self.of == "String" && !self.value.contains("$N")
    }
}

fn rows() -> impl Iterator<Item = Row> {
    ROWS.lines().filter(|line| !line.starts_with('#')).map(|line| {
        let mut cells = line.split('|').map(str::trim);
        let [kind, of, words, methods, fits, value] = [(); 6].map(|()| cells.next().unwrap_or_default());
        Row { kind, of, words, methods, fits, value }
    })
}

fn has(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|one| one == word)
}

fn begins(list: &str, text: &str) -> bool {
    list.split_whitespace()
        .any(|one| text.replace(' ', "").starts_with(one))
}

/// In lower case, and without digits.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut last = ' ';
    for c in name.chars() {
        spaced.extend((c.is_ascii_uppercase() && !last.is_ascii_uppercase()).then_some(' '));
        spaced.push(if c.is_ascii_alphabetic() { c.to_ascii_lowercase() } else { ' ' });
        last = c;
    }
    spaced.split_whitespace().map(String::from).collect()
}

/// Whether the whole name or its last word is in the list, or a word that only suffixes follow.
fn is_named(list: &str, name: &str) -> bool {
    let words = words(name);
    let last = words.iter().rposition(|word| !has(SUFFIXES, word)).unwrap_or(0);
    has(list, &words.concat()) || words[last..].iter().any(|word| has(list, word))
}

/// A method that prints its call.
pub(super) fn handler(name: &str, receiver: &str) -> String {
    format!(
        "void {name}(Object... values) {{\n    \
         if (values.length == 1 && values[0] instanceof ConsumerRecords<?, ?> all) all.forEach(one -> {name}(one));\n    \
         else if (values.length == 1 && values[0] instanceof ConsumerRecord<?, ?> it) \
         {name}(it.topic() + \"-\" + it.partition() + \"@\" + it.offset(), it.value());\n    \
         else System.out.println(\"{receiver}{name}: \" + Arrays.deepToString(values));\n}}"
    )
}

fn declaration(name: &Unresolved, of: &str, value: &str) -> String {
    match name.is_method {
        true => format!("static {of} {}(Object... values) {{ return {value}; }}", name.name),
        false => format!("static {of} {} = {value};", name.name),
    }
}

pub(super) struct Samples<'a> {
    outline: &'a Outline<'a>,
    keys: ClientKeys,
    /// A handler or sample data could make them pass.
    pub has_tests: bool,
    /// The type arguments of its records.
    produced: String,
    consumed: String,
}

impl<'a> Samples<'a> {
    pub fn new(outline: &'a Outline<'a>) -> Samples<'a> {
        let arguments = |class: &str| {
            let starts = outline
                .tokens
                .windows(2)
                .enumerate()
                .filter(|(_, pair)| pair[0].starts_with(class) && pair[1] == "<");
            let mut texts = starts.map(|(index, _)| {
                String::from_iter(
                    outline.tokens[index + 2..]
                        .iter()
                        .copied()
                        .take_while(|it| *it != ">"),
                )
            });
            let has_serializers = |text: &String| text.split(',').all(|of| serializer_of(of).is_some());
            texts
                .find(has_serializers)
                .map_or_else(|| STRINGS.to_owned(), |text| text.replace(',', ", "))
        };
        Samples {
            outline,
            keys: ClientKeys::new(),
            has_tests: false,
            produced: arguments("ProducerRecord"),
            consumed: arguments("ConsumerRecord"),
        }
    }

    /// The customary clients, where the listing's records have other types than strings.
    pub fn retyped_clients(&self) -> Vec<(&'static str, String)> {
        let all = [("producer", "KafkaProducer", &self.produced), ("consumer", "KafkaConsumer", &self.consumed)];
        let other = all
            .into_iter()
            .filter(|(name, _, arguments)| *arguments != STRINGS && self.outline.needs(name));
        other
            .map(|(name, class, arguments)| (name, format!("static {class}<{arguments}> {name};")))
            .collect()
    }

    pub fn knows(&self, name: &str) -> bool {
        is_named(SERVICES, name) || rows().any(|row| is_named(row.words, name))
    }

    /// A declaration for the listing's own text.
    pub fn offer(&self, name: &Unresolved) -> String {
        let is_plain = |row: &Row| row.kind != "polled" && !row.value.contains("\\n");
        match self
            .matching_rows(name)
            .into_iter()
            .find(|(row, is_certain)| *is_certain && is_plain(row))
        {
            Some((row, _)) if name.role != Role::Statement => {
                self.filled(&declaration(name, row.of, row.value), &name.name)
            }
            _ => self.placeholder(name).code,
        }
    }

    /// One for the reader to edit.
    pub fn placeholder(&self, name: &Unresolved) -> Candidate {
        // `println` takes almost any type.
        let is_free = |of: &String| of == "String" || of == "Object" || of.len() == 1;
        let of = name
            .wanted
            .first()
            .filter(|_| !name.wanted.iter().any(is_free))
            .map_or("String", String::as_str);
        let code = match (&name.role, of) {
            (Role::Statement, _) => format!("static void {}(Object... values) {{}}", name.name),
            (Role::Receiver { method, .. }, _) if !name.is_method && !has("equals getBytes length", method) => self
                .object(&name.name, &|method| match begins("is has contains", method) {
                    true => format!("boolean {method}(Object... values) {{ return true; }}"),
                    false => format!("String {method}(Object... values) {{ return \"{method}\"; }}"),
                }),
            (_, "String") => declaration(name, of, &string_literal(&name.name)),
            (_, "boolean" | "Boolean") => declaration(name, "boolean", "true"),
            (_, "int" | "Integer") => declaration(name, "int", "1"),
            (_, "long" | "Long" | "short" | "double") => declaration(name, &of.to_ascii_lowercase(), "1"),
            _ => declaration(name, of, if begins("Iterable Collection List", of) { "List.of()" } else { "null" }),
        };
        Candidate { code, origin: Origin::Placeholder, is_certain: false }
    }

    /// The likeliest first.
    pub fn suiting(&self, unresolved: &Unresolved) -> Vec<Candidate> {
        if let Some(flag) = flag(self.outline, unresolved) {
            return vec![flag];
        }
        let mut all = Vec::from_iter(self.special(unresolved));
        if matches!(unresolved.role, Role::Statement | Role::Updated | Role::Class) {
            return all;
        }
        let name = &*unresolved.name;
        for (row @ Row { kind, of, value, .. }, is_certain) in self.matching_rows(unresolved) {
            let (code, origin) = match kind {
                _ if unresolved.role == Role::Assigned => (format!("static {of} $N;"), Origin::Usual),
                "client" if !unresolved.is_method => (format!("static {of} $N;"), Origin::Usual),
                "client" | "usual" => (declaration(unresolved, of, value), Origin::Usual),
                "polled" if !unresolved.is_method && self.can_poll(of) => {
                    (format!("static {of} $N;\n{value}"), Origin::Usual)
                }
                // What a method would compute or look up is not ours to invent.
                _ if unresolved.is_method && !of.starts_with("ProducerRecord") => continue,
                "empty" if self.is_filled(name) => (declaration(unresolved, of, value), Origin::Usual),
                "invented" | "topic" if self.is_filled(name) || (self.has_tests && !row.is_label()) => continue,
                "topic" => (declaration(unresolved, of, value), Origin::InventedTopic),
                "invented" | "empty" => (declaration(unresolved, of, value), Origin::Invented),
                _ => continue,
            };
            all.push(Candidate { code: self.filled(&code, name), origin, is_certain });
        }
        if let (Role::Assigned, [of]) = (&unresolved.role, &unresolved.wanted[..]) {
            all.push(Candidate { code: format!("static {of} {name};"), origin: Origin::Usual, is_certain: false });
        }
        all
    }

    /// Each with whether the name alone selects it.
    fn matching_rows(&self, Unresolved { name, role, wanted, key, .. }: &Unresolved) -> Vec<(Row, bool)> {
        let setting = key.as_deref().filter(|key| self.keys.is_known(key));
        let mut found = Vec::new();
        for row in rows() {
            let is_wanted = wanted.iter().any(|of| begins(row.fits, of));
            let is_used_so = match (role, setting) {
                (Role::Receiver { .. }, Some(_)) => row.of == "Properties",
                (Role::Receiver { method, .. }, None) => {
                    has(row.methods, method) || (row.of == "AdminClient" && begins(row.methods, method))
                }
                (Role::Argument(_), Some(key)) if row.of == "String" && is_named(row.words, key) => true,
                (Role::Argument(_), Some(_)) => continue,
                (Role::Argument(parameters), None) => parameters.iter().any(|it| is_named(row.words, it)),
                _ => false,
            };
            let is_certain = is_named(row.words, name);
            if is_certain || is_wanted || is_used_so {
                let fits = is_wanted
                    || wanted
                        .iter()
                        .any(|of| of == row.of || (row.of == "int" && has("Integer long", of)));
                found.push((
                    (!fits, !is_certain, !is_used_so, found.len()),
                    row,
                    is_certain && (fits || wanted.is_empty() || row.fits.is_empty()),
                ));
            }
        }
        found.shared_sort_by_key(|(rank, ..)| *rank);
        found
            .into_iter()
            .map(|(_, row, is_certain)| (row, is_certain))
            .collect()
    }

    /// What a row cannot express.
    fn special(&self, unresolved: &Unresolved) -> Option<Candidate> {
        let Unresolved { name, role, wanted, key, is_method, .. } = unresolved;
        let setting = key.as_deref().filter(|key| self.keys.is_known(key));
        let (code, origin) = match role {
            Role::Class => self.constants(name)?,
            // A handler in its place would let any test pass.
            _ if *is_method && (name.starts_with("assert") || has("fail verify", name)) => {
                (format!("import static org.junit.jupiter.api.Assertions.{name};"), Origin::Usual)
            }
            Role::Statement if !self.has_tests => (format!("static {}", handler(name, "")), Origin::Usual),
            _ if *is_method => return None,
            Role::Updated => (declaration(unresolved, wanted.first()?, "0"), Origin::Invented),
            Role::Argument(_) => match (setting, wanted.iter().find(|of| of.ends_with("Options"))) {
                (Some(key), _) => (
                    declaration(
                        unresolved,
                        "String",
                        &string_literal(&self.keys.default_of(key).filter(|it| !it.is_empty())?),
                    ),
                    Origin::Invented,
                ),
                (None, of) => (declaration(unresolved, of?, &format!("new {}()", of?)), Origin::Usual),
            },
            Role::Receiver { .. } if is_named(SERVICES, name) && name != "executorService" && !self.has_tests => {
                (self.object(name, &|method| handler(method, &format!("{name}."))), Origin::Usual)
            }
            Role::Receiver { method, arguments }
                if setting.is_none() && self.is_filled(name) && !is_named("props properties", name) =>
            {
                match (&**method, &arguments[..]) {
                    ("contains", [item]) => {
                        (declaration(unresolved, &format!("Set<{item}>"), "new HashSet<>()"), Origin::Usual)
                    }
                    ("add", [item]) => {
                        (declaration(unresolved, &format!("List<{item}>"), "new ArrayList<>()"), Origin::Usual)
                    }
                    ("put" | "getOrDefault" | "putIfAbsent", [key, value]) => {
                        (declaration(unresolved, &format!("Map<{key}, {value}>"), "new HashMap<>()"), Origin::Usual)
                    }
                    _ => return None,
                }
            }
            _ => return None,
        };
        Some(Candidate { code, origin, is_certain: *role == Role::Statement || is_named(SERVICES, name) })
    }

    /// A class that only names a logger, or has constants for topics, groups and addresses.
    fn constants(&self, class: &str) -> Option<(String, Origin)> {
        let mut origin = Origin::Invented;
        let tokens = &self.outline.tokens;
        let mut fields = Vec::new();
        for index in (0..tokens.len()).filter(|index| tokens[*index] == class) {
            let [_, ".", name, ..] = tokens[index..] else { return None };
            if name != "class" || !tokens[..index].ends_with(&["getLogger", "("]) {
                let row = rows().find(|row| row.is_label() && is_named(row.words, name))?;
                if row.kind == "topic" {
                    origin = Origin::InventedTopic;
                }
                let field = self.filled(&format!("\n    static final String $N = {};", row.value), name);
                fields.extend((!fields.contains(&field)).then_some(field));
            }
        }
        Some((format!("static class {class} {{{}\n}}", fields.concat()), origin))
    }

    /// An object with each method that the listing calls on it.
    fn object(&self, name: &str, method: &dyn Fn(&str) -> String) -> String {
        let calls = self
            .outline
            .tokens
            .windows(3)
            .filter(|it| it[0] == name && matches!(it[1], "." | "::"));
        let mut methods = Vec::from_iter(calls.map(|it| format!("\n{}", method(it[2]))));
        methods.shared_sort();
        methods.dedup();
        let methods = methods.concat().replace('\n', "\n    ");
        format!("static Sample_{name} {name} = new Sample_{name}();\nstatic class Sample_{name} {{{methods}\n}}")
    }

    /// A collection that the listing fills itself begins empty, which is no invention.
    pub fn is_filled(&self, name: &str) -> bool {
        self.outline.items.iter().any(|it| {
            it.name == name && matches!(it.kind, ItemKind::Call { method } if has("put putIfAbsent add", method))
        })
    }

    fn consumer(&self) -> Option<&'a str> {
        self.outline
            .mentioned
            .iter()
            .copied()
            .find(|it| it.starts_with(char::is_lowercase) && is_named("consumer", it))
    }

    /// Set-up runs first, so it cannot poll a consumer that the listing has yet to prepare. Only a consumer needs assigned partitions.
    fn can_poll(&self, of: &str) -> bool {
        self.outline.has_statements()
            && !["subscribe", "assign", "props", "ConsumerConfig", "KafkaConsumer"]
                .iter()
                .any(|it| self.outline.has(&[it]))
            && self
                .consumer()
                .map_or(of.starts_with("ConsumerRecord"), |name| self.outline.needs(name))
    }

    fn filled(&self, code: &str, name: &str) -> String {
        let mut topic = words(name);
        topic.retain(|word| !has("topic topics name names list", word));
        topic.extend(topic.is_empty().then(|| "my".to_owned()));
        let topic = format!("{}-topic{}", topic.join("-"), name.replace(|c: char| !c.is_ascii_digit(), ""));
        let consumer = self.consumer().unwrap_or("consumer");
        let values = [
            ("\\n", "\n"),
            ("$T", &topic),
            ("$P", &self.produced),
            ("$R", &self.consumed),
            ("$C", consumer),
            ("$N", name),
        ];
        values
            .into_iter()
            .fold(code.to_owned(), |code, (placeholder, value)| code.replace(placeholder, value))
    }
}
