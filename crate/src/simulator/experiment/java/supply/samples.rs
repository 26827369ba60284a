//! Guesses declarations for an unresolved name, from the name itself and from how the listing uses it.
//!
//! For example, `log.info(…)` suggests a `Logger`. There are three sources of guesses:
//!
//! - Most are [`Row`]s of the table in `samples.txt`. `matching_rows` ranks them, and `template` makes the declaration.
//! - `special_candidate` has those that no row can express, such as a *handler*: a method that prints its arguments.
//! - A *placeholder* has a dummy value. No program runs with it; it is offered to the reader to edit.
//!
//! The compiler describes an [`Unresolved`] name by its [`Role`], which is how the listing uses it, and by the types
//! that are `wanted` there. Each guess has an [`Origin`]. `Usual` means that it behaves as the real thing, as a client
//! does. `Invented` means made-up data, which is used only if it does not decide a branch of the program.

use super::flags::flag;
use super::{Candidate, Origin};
use crate::basics::sorting::SharedSort;
use crate::java::{ItemKind, Outline, Role, Unresolved};
use crate::simulator::experiment::java::customary::serializer_of;
use crate::simulator::experiment::java::settings::ClientKeys;
use crate::simulator::script::program::string_literal;

const ROWS: &str = include_str!("samples.txt");
/// The default type arguments of records and clients.
const STRINGS: &str = "String, String";
/// Words that may end a name without saying what it is. In `topicName`, the word before `name` says that.
const SUFFIXES: &str =
    "name names id list map set str string config url address port in out a b one two to commit num count";
/// The last words of names such as `orderService`. Such an object is supplied with methods that print their calls.
const SERVICES: &str = "service dao repository repo handler processor mapper store database manager metrics";

/// A row of `samples.txt`, whose first lines explain the columns. Lists are separated by spaces.
#[derive(Clone, Copy)]
struct Row {
    /// `client`, `usual` (see [`Origin::Usual`]), `polled` (a statement polls the value), `invented`, `empty` (an empty
    /// collection) or `data` (see [`Origin::InventedData`]).
    kind: &'static str,
    type_name: &'static str,
    /// The last words of the names that the row suits.
    words: &'static str,
    /// The methods that are called on such a value.
    methods: &'static str,
    /// The row fits where the compiler wants a type whose name begins with one of these.
    fits: &'static str,
    /// Java code, in which [`Samples::expand_variables`] replaces `$N` and the like.
    value: &'static str,
}

/// A row that suits an unresolved name.
struct RowMatch {
    row: Row,
    /// Whether the name alone selects the row.
    is_certain: bool,
}

/// What the use of a name says about a row.
#[derive(Clone, Copy, PartialEq, Eq)]
enum UseFit {
    Suggested,
    /// The use neither suggests the row nor rules it out.
    Neutral,
    RuledOut,
}

/// A row's declaration, with its `$` variables still in it.
struct Template {
    code: String,
    origin: Origin,
}

impl Row {
    /// Whether the value is a single expression: not a statement that polls, and not several lines.
    fn is_single_expression(&self) -> bool {
        self.kind != "polled" && !self.value.contains("\\n")
    }

    /// Whether the value names a topic, a group or an address. A string of sample data contains `$N` instead, which
    /// stands for the variable's name.
    fn is_label(&self) -> bool {
        self.type_name == "String" && !self.value.contains("$N")
    }

    /// How well the row suits the way in which a name is used.
    ///
    /// `setting` is the Kafka setting in a call such as `name.put(key, …)` or `props.put(key, name)`.
    fn fit_to_use(&self, role: &Role, setting: Option<&str>) -> UseFit {
        let is_suggested = match (role, setting) {
            // `name.put("acks", …)`
            (Role::Receiver { .. }, Some(_)) => self.type_name == "Properties",
            // `name.method(…)`. The row of `AdminClient` lists prefixes of its methods.
            (Role::Receiver { method, .. }, None) => {
                contains_word(self.methods, method)
                    || (self.type_name == "AdminClient" && contains_prefix_of(self.methods, method))
            }
            // `props.put("group.id", name)`. Only a string that is named like the setting can be its value.
            (Role::Argument(_), Some(key)) if self.type_name == "String" && is_named(self.words, key) => true,
            (Role::Argument(_), Some(_)) => return UseFit::RuledOut,
            // `method(name)`, where the names of the method's parameters say what it expects.
            (Role::Argument(parameters), None) => parameters.iter().any(|parameter| is_named(self.words, parameter)),
            _ => false,
        };
        if is_suggested { UseFit::Suggested } else { UseFit::Neutral }
    }

    /// Whether a value of the row's type can stand where this type is wanted.
    fn has_type(&self, wanted: &str) -> bool {
        wanted == self.type_name || (self.type_name == "int" && contains_word("Integer long", wanted))
    }
}

fn rows() -> impl Iterator<Item = Row> {
    ROWS.lines().filter(|line| !line.starts_with('#')).map(|line| {
        let mut cells = line.split('|').map(str::trim);
        let [kind, type_name, words, methods, fits, value] = std::array::from_fn(|_| cells.next().unwrap_or_default());
        Row { kind, type_name, words, methods, fits, value }
    })
}

/// Whether a list that is separated by spaces has this word.
fn contains_word(list: &str, word: &str) -> bool {
    list.split_whitespace().any(|listed| listed == word)
}

/// Whether `text`, without its spaces, begins with a word of the list.
fn contains_prefix_of(list: &str, text: &str) -> bool {
    list.split_whitespace()
        .any(|prefix| text.replace(' ', "").starts_with(prefix))
}

/// The words of a name, in lower case and without digits: `inputTopic2` has `input` and `topic`.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut previous = ' ';
    for c in name.chars() {
        if c.is_ascii_uppercase() && !previous.is_ascii_uppercase() {
            spaced.push(' ');
        }
        spaced.push(if c.is_ascii_alphabetic() { c.to_ascii_lowercase() } else { ' ' });
        previous = c;
    }
    spaced.split_whitespace().map(String::from).collect()
}

/// Whether the name is of a kind that the list has a word for.
///
/// The whole name counts, and so do its last meaningful word and the [`SUFFIXES`] after that. So `inputTopicName`
/// matches a list with `topic`, but not a list with only `input`.
fn is_named(list: &str, name: &str) -> bool {
    let words = words(name);
    let last_meaningful = words
        .iter()
        .rposition(|word| !contains_word(SUFFIXES, word))
        .unwrap_or(0);
    contains_word(list, &words.concat()) || words[last_meaningful..].iter().any(|word| contains_word(list, word))
}

/// A Java method that prints its name and arguments. `receiver` is printed before the name, and may be empty.
pub(super) fn handler(name: &str, receiver: &str) -> String {
    format!(
        "void {name}(Object... values) {{\n    \
         if (values.length == 1 && values[0] instanceof ConsumerRecords<?, ?> all) all.forEach(one -> {name}(one));\n    \
         else if (values.length == 1 && values[0] instanceof ConsumerRecord<?, ?> it) \
         {name}(it.topic() + \"-\" + it.partition() + \"@\" + it.offset(), it.value());\n    \
         else System.out.println(\"{receiver}{name}: \" + Arrays.deepToString(values));\n}}"
    )
}

/// Declares the name as a variable with this value, or as a method that returns it.
fn declaration(name: &Unresolved, type_name: &str, value: &str) -> String {
    if name.is_method {
        format!("static {type_name} {}(Object... values) {{ return {value}; }}", name.name)
    } else {
        format!("static {type_name} {} = {value};", name.name)
    }
}

/// A method of a placeholder object. It returns `true` if its name is a question, and otherwise its name.
fn placeholder_method(method: &str) -> String {
    if contains_prefix_of("is has contains", method) {
        format!("boolean {method}(Object... values) {{ return true; }}")
    } else {
        format!("String {method}(Object... values) {{ return \"{method}\"; }}")
    }
}

/// Declares an empty collection on which this call is valid. For `add` with a `String`, it is a `List<String>`.
fn empty_collection(name: &Unresolved, method: &str, arguments: &[String]) -> Option<String> {
    let (type_name, value) = match (method, arguments) {
        ("contains", [item]) => (format!("Set<{item}>"), "new HashSet<>()"),
        ("add", [item]) => (format!("List<{item}>"), "new ArrayList<>()"),
        ("put" | "getOrDefault" | "putIfAbsent", [key, value]) => (format!("Map<{key}, {value}>"), "new HashMap<>()"),
        _ => return None,
    };
    Some(declaration(name, &type_name, value))
}

/// The type arguments with which the listing first uses `class`, such as `String, Long`. Uses with a type for which
/// Kafka has no serializer are skipped. The default is [`STRINGS`].
fn type_arguments(outline: &Outline<'_>, class: &str) -> String {
    for (index, pair) in outline.tokens.windows(2).enumerate() {
        // A prefix is enough, so that `ConsumerRecords` counts as a use of `ConsumerRecord`.
        let begins_generic_use = matches!(*pair, [type_name, "<"] if type_name.starts_with(class));
        if !begins_generic_use {
            continue;
        }

        // The arguments follow the two tokens of the class and `<`.
        let tokens = outline.tokens[index + 2..].iter().copied();
        let arguments = String::from_iter(tokens.take_while(|token| *token != ">"));
        if arguments.split(',').all(|argument| serializer_of(argument).is_some()) {
            return arguments.replace(',', ", ");
        }
    }
    STRINGS.to_owned()
}

/// Makes the guesses for the names of one listing.
pub(super) struct Samples<'a> {
    outline: &'a Outline<'a>,
    keys: ClientKeys,
    /// The listing has tests, which a handler or sample data could make pass.
    pub has_tests: bool,
    /// The type arguments of the records that the listing produces.
    produced: String,
    /// The type arguments of the records that it consumes.
    consumed: String,
}

impl<'a> Samples<'a> {
    pub(crate) fn new(outline: &'a Outline<'a>) -> Samples<'a> {
        Samples {
            outline,
            keys: ClientKeys::new(),
            has_tests: false,
            produced: type_arguments(outline, "ProducerRecord"),
            consumed: type_arguments(outline, "ConsumerRecord"),
        }
    }

    /// The name and declaration of each customary client that needs other type arguments than `String, String`.
    pub(crate) fn retyped_clients(&self) -> Vec<(&'static str, String)> {
        let clients = [("producer", "KafkaProducer", &self.produced), ("consumer", "KafkaConsumer", &self.consumed)];
        let mut retyped = Vec::new();
        for (name, class, arguments) in clients {
            if arguments != STRINGS && self.outline.needs(name) {
                retyped.push((name, format!("static {class}<{arguments}> {name};")));
            }
        }
        retyped
    }

    /// Whether the name suggests a service, or the value of a row.
    pub(crate) fn knows(&self, name: &str) -> bool {
        is_named(SERVICES, name) || rows().any(|row| is_named(row.words, name))
    }

    /// A declaration that the reader can add to the listing's own text.
    pub(crate) fn offer(&self, name: &Unresolved) -> String {
        let certain = self
            .matching_rows(name)
            .into_iter()
            .find(|found| found.is_certain && found.row.is_single_expression());
        match certain {
            Some(RowMatch { row, .. }) if name.role != Role::Statement => {
                self.expand_variables(&declaration(name, row.type_name, row.value), &name.name)
            }
            _ => self.placeholder(name).code,
        }
    }

    /// A declaration with a dummy value, for the reader to edit.
    pub(crate) fn placeholder(&self, name: &Unresolved) -> Candidate {
        // A method such as `println` accepts many types, and a string is then the best choice. A type with a name of
        // one letter is a type parameter, which accepts a string too.
        let accepts_string = name
            .wanted
            .iter()
            .any(|wanted| wanted == "String" || wanted == "Object" || wanted.len() == 1);
        let type_name = match name.wanted.first() {
            Some(wanted) if !accepts_string => wanted.as_str(),
            _ => "String",
        };

        let code = match (&name.role, type_name) {
            (Role::Statement, _) => format!("static void {}(Object... values) {{}}", name.name),
            // A method that a string does not have needs an object of its own.
            (Role::Receiver { method, .. }, _)
                if !name.is_method && !contains_word("equals getBytes length", method) =>
            {
                self.object(&name.name, &placeholder_method)
            }
            (_, "String") => declaration(name, type_name, &string_literal(&name.name)),
            (_, "boolean" | "Boolean") => declaration(name, "boolean", "true"),
            (_, "int" | "Integer") => declaration(name, "int", "1"),
            (_, "long" | "Long" | "short" | "double") => declaration(name, &type_name.to_ascii_lowercase(), "1"),
            _ if contains_prefix_of("Iterable Collection List", type_name) => declaration(name, type_name, "List.of()"),
            _ => declaration(name, type_name, "null"),
        };
        Candidate { code, origin: Origin::Placeholder, is_certain: false }
    }

    /// The declarations that suit a name, the likeliest first.
    pub(crate) fn suiting(&self, unresolved: &Unresolved) -> Vec<Candidate> {
        if let Some(flag) = flag(self.outline, unresolved) {
            return vec![flag];
        }

        let mut all = Vec::from_iter(self.special_candidate(unresolved));
        // The rows have values, which suit neither a call whose result is unused, nor a counter, nor a class.
        if matches!(unresolved.role, Role::Statement | Role::Updated | Role::Class) {
            return all;
        }

        let name = &*unresolved.name;
        for RowMatch { row, is_certain } in self.matching_rows(unresolved) {
            if let Some(Template { code, origin }) = self.template(row, unresolved) {
                all.push(Candidate { code: self.expand_variables(&code, name), origin, is_certain });
            }
        }

        // A variable that the listing assigns needs only the type of the assigned value.
        if let (Role::Assigned, [type_name]) = (&unresolved.role, &unresolved.wanted[..]) {
            all.push(Candidate {
                code: format!("static {type_name} {name};"),
                origin: Origin::Usual,
                is_certain: false,
            });
        }
        all
    }

    /// The declaration that a row gives a name. `None` if the row must not be used.
    fn template(&self, row: Row, unresolved: &Unresolved) -> Option<Template> {
        let Row { kind, type_name, value, .. } = row;
        let Unresolved { name, role, is_method, .. } = unresolved;

        // The variable needs no value here: the listing assigns it, or it is a client, which is created elsewhere.
        if *role == Role::Assigned || (kind == "client" && !is_method) {
            return Some(Template { code: format!("static {type_name} $N;"), origin: Origin::Usual });
        }
        if kind == "polled" && !is_method && self.can_poll(type_name) {
            return Some(Template { code: format!("static {type_name} $N;\n{value}"), origin: Origin::Usual });
        }

        let origin = match kind {
            "client" | "usual" => Origin::Usual,
            // The result of a method is not invented, unless the method only builds a record.
            _ if *is_method && !type_name.starts_with("ProducerRecord") => return None,
            // A collection that the listing fills itself starts empty, and must not get sample data.
            "empty" if self.is_filled(name) => Origin::Usual,
            "invented" | "data" if self.is_filled(name) => return None,
            // Sample data could make the listing's tests pass.
            "invented" | "data" if self.has_tests && !row.is_label() => return None,
            "data" => Origin::InventedData,
            "invented" | "empty" => Origin::Invented,
            // A `polled` row whose value cannot be polled here.
            _ => return None,
        };
        Some(Template { code: declaration(unresolved, type_name, value), origin })
    }

    /// The rows that suit a name, its wanted type or its use, the best first.
    fn matching_rows(&self, Unresolved { name, role, wanted, key, .. }: &Unresolved) -> Vec<RowMatch> {
        let setting = key.as_deref().filter(|key| self.keys.is_known(key));
        let mut found = Vec::new();
        for row in rows() {
            let use_fit = row.fit_to_use(role, setting);
            if use_fit == UseFit::RuledOut {
                continue;
            }

            let suits_use = use_fit == UseFit::Suggested;
            let suits_name = is_named(row.words, name);
            let fits_wanted_prefix = wanted.iter().any(|type_name| contains_prefix_of(row.fits, type_name));
            if !suits_name && !fits_wanted_prefix && !suits_use {
                continue;
            }

            // That the row has a wanted type improves its rank, but is not enough to select it.
            let suits_type = fits_wanted_prefix || wanted.iter().any(|type_name| row.has_type(type_name));
            let is_type_unconstrained = wanted.is_empty() || row.fits.is_empty();
            let is_certain = suits_name && (suits_type || is_type_unconstrained);
            // The type counts most, then the name, then the use, and last the order of the rows. The flags are negated
            // because `false` sorts first.
            let rank = (!suits_type, !suits_name, !suits_use, found.len());
            found.push((rank, RowMatch { row, is_certain }));
        }

        found.shared_sort_by_key(|(rank, _)| *rank);
        found.into_iter().map(|(_, row_match)| row_match).collect()
    }

    /// A declaration that no row can express, such as a handler, a counter or a setting's default.
    fn special_candidate(&self, unresolved: &Unresolved) -> Option<Candidate> {
        let Unresolved { name, role, wanted, key, is_method, .. } = unresolved;
        let setting = key.as_deref().filter(|key| self.keys.is_known(key));
        let (code, origin) = match role {
            Role::Class => self.class_of_constants(name)?,
            // An assertion is imported from JUnit. A handler in its place would let any test pass.
            _ if *is_method && (name.starts_with("assert") || contains_word("fail verify", name)) => {
                (format!("import static org.junit.jupiter.api.Assertions.{name};"), Origin::Usual)
            }
            // A call whose result is unused gets a handler.
            Role::Statement if !self.has_tests => (format!("static {}", handler(name, "")), Origin::Usual),
            _ if *is_method => return None,
            // A variable that is updated, as in `count++`, starts at zero.
            Role::Updated => (declaration(unresolved, wanted.first()?, "0"), Origin::Invented),
            Role::Argument(_) => self.argument_value(unresolved, setting)?,
            // A service gets a handler for each method that is called on it. `executorService` is named like a service,
            // but has a row with a real thread pool.
            Role::Receiver { .. } if is_named(SERVICES, name) && name != "executorService" && !self.has_tests => {
                (self.object(name, &|method| handler(method, &format!("{name}."))), Origin::Usual)
            }
            // A collection that the listing fills starts empty. Client settings, as in `config.put("acks", …)` or
            // `props.put(…)`, are left to the rows, which give them the defaults.
            Role::Receiver { method, arguments }
                if setting.is_none() && self.is_filled(name) && !is_named("props properties", name) =>
            {
                (empty_collection(unresolved, method, arguments)?, Origin::Usual)
            }
            _ => return None,
        };
        let is_certain = *role == Role::Statement || is_named(SERVICES, name);
        Some(Candidate { code, origin, is_certain })
    }

    /// Declares a name that is passed as an argument. The value of a `setting` gets that setting's default, and an
    /// `…Options` argument gets a new object.
    fn argument_value(&self, unresolved: &Unresolved, setting: Option<&str>) -> Option<(String, Origin)> {
        if let Some(key) = setting {
            let default = self.keys.default_of(key).filter(|default| !default.is_empty())?;
            return Some((declaration(unresolved, "String", &string_literal(&default)), Origin::Invented));
        }

        let options = unresolved
            .wanted
            .iter()
            .find(|type_name| type_name.ends_with("Options"))?;
        Some((declaration(unresolved, options, &format!("new {options}()")), Origin::Usual))
    }

    /// Declares a class that the listing uses only as in `getLogger(App.class)`, or for constants that name topics,
    /// groups and addresses, as in `Config.TOPIC`. Returns `None` if the class has any other use.
    fn class_of_constants(&self, class: &str) -> Option<(String, Origin)> {
        let mut origin = Origin::Invented;
        let tokens = &self.outline.tokens;
        let mut fields = Vec::new();
        for index in (0..tokens.len()).filter(|index| tokens[*index] == class) {
            let [_, ".", name, ..] = tokens[index..] else { return None };
            let names_logger = name == "class" && tokens[..index].ends_with(&["getLogger", "("]);
            if names_logger {
                continue;
            }

            let row = rows().find(|row| row.is_label() && is_named(row.words, name))?;
            if row.kind == "data" {
                origin = Origin::InventedData;
            }
            let field = self.expand_variables(&format!("\n    static final String $N = {};", row.value), name);
            if !fields.contains(&field) {
                fields.push(field);
            }
        }
        Some((format!("static class {class} {{{}\n}}", fields.concat()), origin))
    }

    /// Declares an object with each method that the listing calls on it. `method` writes the method with a given name.
    fn object(&self, name: &str, method: &dyn Fn(&str) -> String) -> String {
        let mut methods = Vec::new();
        for tokens in self.outline.tokens.windows(3) {
            if let [receiver, "." | "::", called] = *tokens
                && receiver == name
            {
                methods.push(format!("\n{}", method(called)));
            }
        }
        methods.shared_sort();
        methods.dedup();

        let methods = methods.concat().replace('\n', "\n    ");
        format!("static Sample_{name} {name} = new Sample_{name}();\nstatic class Sample_{name} {{{methods}\n}}")
    }

    /// Whether the name is a collection that the listing fills itself. Declaring it empty then invents no data.
    pub(crate) fn is_filled(&self, name: &str) -> bool {
        self.outline.items.iter().any(|item| {
            item.name == name
                && matches!(item.kind, ItemKind::Call { method } if contains_word("put putIfAbsent add", method))
        })
    }

    /// The name of the first variable that seems to be a consumer.
    fn consumer(&self) -> Option<&'a str> {
        self.outline
            .mentioned
            .iter()
            .copied()
            .find(|name| name.starts_with(char::is_lowercase) && is_named("consumer", name))
    }

    /// Whether supplied code, which runs before the listing's statements, can get a value of this type by polling.
    fn can_poll(&self, type_name: &str) -> bool {
        // The supplied code cannot poll a consumer that the listing has yet to prepare.
        let preparations = ["subscribe", "assign", "props", "ConsumerConfig", "KafkaConsumer"];
        if !self.outline.has_statements() || preparations.iter().any(|word| self.outline.has(&[word])) {
            return false;
        }

        match self.consumer() {
            Some(consumer) => self.outline.needs(consumer),
            // Without a consumer, a listing has a use for records, but not for assigned partitions.
            None => type_name.starts_with("ConsumerRecord"),
        }
    }

    /// Replaces the variables of a row's code: `$N` by the name, `$T` by a topic that is named after it, `$C` by the
    /// consumer's name, and `$P` and `$R` by the type arguments of the produced and the consumed records.
    fn expand_variables(&self, code: &str, name: &str) -> String {
        // `inputTopic2` becomes `input-topic2`.
        let mut topic_words = words(name);
        topic_words.retain(|word| !contains_word("topic topics name names list", word));
        if topic_words.is_empty() {
            topic_words.push("my".to_owned());
        }
        let digits = name.replace(|c: char| !c.is_ascii_digit(), "");
        let topic = format!("{}-topic{digits}", topic_words.join("-"));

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
