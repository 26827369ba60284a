//! Creates, configures and closes the clients that a fragment does not create itself.
//!
//! These supplied clients are `producer`, `consumer`, and any client that the set-up declares as a field and that
//! nothing assigns. A fragment is a listing that is not a whole file. Its outline divides it into parts: its top-level
//! statements and declarations.
//!
//! Each client gets a generated factory method. If the fragment prepares settings before it first uses the client,
//! `main` creates the client at that point, from those settings. Otherwise the client is a static field with the
//! default settings.

use super::topics::{ALL_TOPICS, ReadableTopics, TOPICS_METHOD, topics_method};
use super::{Customs, put};
use crate::experiment::ClientKind;
use crate::experiment::java::Config;
use crate::experiment::java::settings::{ClientKeys, set_key};
use crate::java::{Context, Inserted, ItemKind, Outline, PartKind, Reference, ReferenceKind};
use crate::message::{Message, message};

/// Java that polls until the consumer has partitions, and seeks back before the records that it got on the way. It
/// gives up if no topic exists.
const AWAIT_ASSIGNMENT: &str = "    for (int i = 0; i < 100 && CONSUMER.assignment().isEmpty(); i++) {
        var early = CONSUMER.poll(Duration.ofMillis(100));
        for (var one : early.partitions()) CONSUMER.seek(one, early.records(one).get(0).offset());
    }
";

/// The kind of client that a fully qualified class name stands for.
pub fn client_kind(class: &str) -> Option<ClientKind> {
    kind_named(class.strip_prefix("org.apache.kafka.clients.")?.rsplit('.').next()?)
}

fn kind_named(class: &str) -> Option<ClientKind> {
    match class {
        "KafkaProducer" | "Producer" => Some(ClientKind::Producer),
        "KafkaConsumer" | "Consumer" => Some(ClientKind::Consumer),
        "KafkaShareConsumer" | "ShareConsumer" => Some(ClientKind::ShareConsumer),
        "KafkaAdminClient" | "AdminClient" | "Admin" => Some(ClientKind::Admin),
        _ => None,
    }
}

/// The prefix of Kafka's serializer and deserializer for a type: `ByteArray` for `byte[]`, as in `ByteArraySerializer`.
pub fn serializer_of(type_name: &str) -> Option<&str> {
    match type_name {
        "byte[]" => Some("ByteArray"),
        "String" | "Integer" | "Long" | "Double" => Some(type_name),
        _ => None,
    }
}

/// The declared type of a customary client. `name` is `producer` or `consumer`.
pub fn customary_type(name: &str) -> &'static str {
    if name == "producer" { "KafkaProducer<String, String>" } else { "KafkaConsumer<String, String>" }
}

/// A listing to which clients are supplied.
pub struct Fragment<'a> {
    pub outline: &'a Outline<'a>,
    pub references: &'a [&'a Reference],
    pub config: &'a Config,
    pub topics: &'a ReadableTopics,
    /// Whether the fragment gets a generated `main`, which can open and close clients.
    pub has_main: bool,
}

/// A client that is supplied to the fragment.
struct Client<'a> {
    name: &'a str,
    type_name: &'a str,
    kind: ClientKind,
    /// A Java expression that creates the client from `config`.
    creation: String,
    /// The fragment's references to the client, in the order of the text.
    uses: Vec<&'a Reference>,
    /// The part of the set-up that declares the client. `None` for `producer` and `consumer`.
    part: Option<usize>,
}

/// Where `main` creates a client from settings that the fragment has prepared.
#[derive(Clone, Copy)]
struct Opening<'a> {
    /// The variable with the settings.
    variable: &'a str,
    /// The index of the part before which the client is created.
    part: usize,
}

/// The settings from which a client's factory starts, before it applies those of its caller.
#[derive(Clone, Copy)]
enum BaseSettings {
    Defaults,
    Empty,
}

impl<'a> Client<'a> {
    /// Returns `None` if the client is never used, or if its type is not one that can be supplied.
    fn new(name: &'a str, type_name: &'a str, uses: Vec<&'a Reference>, part: Option<usize>) -> Option<Client<'a>> {
        if uses.is_empty() {
            return None;
        }

        // `KafkaProducer<String, byte[]>` has the class `KafkaProducer`, and the serializers `String` and `ByteArray`.
        let (class, arguments) = type_name
            .trim_end_matches('>')
            .split_once('<')
            .unwrap_or((type_name, ""));
        let serializers = arguments
            .split_once(',')
            .and_then(|(key, value)| serializer_of(key).zip(serializer_of(value.trim())));
        let plugin = if class == "KafkaProducer" { "Serializer" } else { "Deserializer" };

        let creation = match (class, serializers) {
            ("AdminClient", _) => "AdminClient.create(config)".to_owned(),
            ("KafkaProducer" | "KafkaConsumer", Some(("String", "String"))) => format!("new {class}<>(config)"),
            ("KafkaProducer" | "KafkaConsumer", Some((key, value))) => {
                format!("new {class}<>(config, new {key}{plugin}(), new {value}{plugin}())")
            }
            _ => return None,
        };
        Some(Client { name, type_name, kind: kind_named(class)?, creation, uses, part })
    }

    fn is_assigned(&self) -> bool {
        self.uses
            .iter()
            .any(|reference| reference.kind == ReferenceKind::Write)
    }

    fn shutdown_hook(&self) -> String {
        format!("Runtime.getRuntime().addShutdownHook(new Thread(() -> {}.close()));", self.name)
    }

    fn factory_name(&self) -> String {
        match self.part {
            None => format!("customary{}", self.type_name.split('<').next().unwrap_or_default()),
            Some(_) => format!("create_{}", self.name),
        }
    }
}

impl<'a> Fragment<'a> {
    /// Adds to `context` the code that creates and closes each supplied client, and records the clients in `customs`.
    pub fn add_clients(&self, context: &mut Context, customs: &mut Customs) {
        let clients = self.clients();
        let mut takes_topics = false;
        for client in &clients {
            // The set-up's declaration of the client, if it has one, is replaced by the one that is generated below.
            context.replaced.extend(client.part);
            // A fragment that begins by assigning the client needs only the field.
            if client.uses[0].kind == ReferenceKind::Write {
                context
                    .members
                    .push(format!("static {} {};", client.type_name, client.name));
                continue;
            }

            customs.clients.push(client.kind);
            let variable = self.settings_variable(client.kind);
            let opening = variable.and_then(|variable| self.opening(client, variable));
            if let Some(variable) = variable {
                customs.notes.extend(self.late_setting(client, variable, opening));
            }

            let base = self.base_settings(opening);
            context.members.push(self.factory(client, &clients, base));
            match opening {
                Some(opening) => self.declare_in_main(client, opening, context),
                None => self.declare_as_field(client, context),
            }
            takes_topics |= self.needs_subscription(client, &clients);
        }

        customs.takes_topics |= takes_topics;
        if takes_topics && *self.topics != ReadableTopics::All && !self.outline.has(&[TOPICS_METHOD]) {
            context.members.push(topics_method(self.topics));
        }
    }

    /// Where `main` creates the client from the settings in `variable`: right before the client's first use.
    ///
    /// Returns `None` if the fragment has neither declared nor used `variable` by then.
    fn opening(&self, client: &Client<'_>, variable: &'a str) -> Option<Opening<'a>> {
        let part = self.first_use(client)?;
        self.is_prepared(variable, part).then_some(Opening { variable, part })
    }

    /// A factory normally starts from the default settings. It must not if it gets the supplied `props`, and the
    /// fragment removes a key from them: the defaults would restore that key.
    fn base_settings(&self, opening: Option<Opening<'_>>) -> BaseSettings {
        let gets_props = opening.is_some_and(|opening| opening.variable == "props");
        let are_props_supplied = self.declaring_part("props").is_none();
        let is_removal = |call: &&Reference| call.calls("remove") && call.receiver.as_deref() == Some("props");
        if gets_props && are_props_supplied && self.references.iter().any(is_removal) {
            BaseSettings::Empty
        } else {
            BaseSettings::Defaults
        }
    }

    /// A note for the reader if the fragment sets one of the client's keys too late, after the client is created.
    ///
    /// Without an `opening`, the client is created before any statement runs, so every setting is too late.
    fn late_setting(&self, client: &Client<'_>, variable: &str, opening: Option<Opening<'_>>) -> Option<Message> {
        // The reader does not see a client that only the set-up uses.
        let is_in_setup = |reference: &&Reference| self.outline.parts[self.outline.part_at(reference.at)].is_setup;
        if client.uses.iter().all(is_in_setup) {
            return None;
        }

        let keys = client.kind.known_keys();
        let late = self.references.iter().find(|call| {
            call.receiver.as_deref() == Some(variable)
                && set_key(call).is_some_and(|key| keys.iter().any(|known| known.name == key))
                && opening.is_none_or(|opening| self.is_statement_from(call, opening.part))
        })?;
        Some(message!("fragment-late-setting", client = client.name, line = late.at.line, variable))
    }

    /// The clients that the fragment needs: the customary ones, and then those that the set-up declares.
    fn clients(&self) -> Vec<Client<'a>> {
        let mut clients = Vec::new();
        for name in ["producer", "consumer"] {
            let uses = self.references_where(&|reference| reference.is_to_context() && reference.name == name);
            clients.extend(Client::new(name, customary_type(name), uses, None));
        }

        for item in self.outline.top_level() {
            let ItemKind::Variable { of: type_name, has_value: false } = item.kind else { continue };
            let part = self.outline.part_at(item.at);
            if !self.outline.parts[part].is_setup {
                continue;
            }

            let uses = self.references_where(&|reference| reference.declared_at == Some(item.at));
            if let Some(client) = Client::new(item.name, type_name, uses, Some(part))
                && !client.is_assigned()
            {
                clients.push(client);
            }
        }
        clients
    }

    fn references_where(&self, is_wanted: &dyn Fn(&Reference) -> bool) -> Vec<&'a Reference> {
        self.references
            .iter()
            .copied()
            .filter(|reference| is_wanted(reference))
            .collect()
    }

    /// Declares the client as a static field, which is initialized with the default settings before `main` runs.
    fn declare_as_field(&self, client: &Client<'_>, context: &mut Context) {
        let Client { name, type_name, .. } = client;
        let modifiers = if client.is_assigned() { "static" } else { "static final" };
        let factory = client.factory_name();
        context
            .members
            .push(format!("{modifiers} {type_name} {name} = {factory}(Map.of());"));

        if self.closes_at_exit(client) {
            context
                .members
                .push(format!("static {{\n    {}\n}}", client.shutdown_hook()));
        } else if client.is_assigned() {
            // A resource of `try` must be effectively final.
            context.resources.push(format!("var {name}Resource = {name}"));
        } else {
            context.resources.push(name.to_string());
        }
    }

    /// Declares a client that is created among the statements of `main`.
    fn declare_in_main(&self, client: &Client<'_>, opening: Opening<'_>, context: &mut Context) {
        let Client { name, type_name, .. } = client;
        let closes_at_exit = self.closes_at_exit(client);
        let is_local = !closes_at_exit && self.can_be_local(client, opening.part);
        if !is_local {
            context.members.push(format!("static {type_name} {name};"));
        }

        let assignment = format!("{name} = {}({})", client.factory_name(), opening.variable);
        let code = if is_local {
            Inserted::Resource(format!("{type_name} {assignment}"))
        } else if closes_at_exit {
            Inserted::Statements(format!("{assignment};\n{}", client.shutdown_hook()))
        } else {
            Inserted::Resource(format!("var {name}Resource = {assignment}"))
        };
        context.inserted.push((opening.part, code));
    }

    /// Whether the client is a producer that a shutdown hook closes, because the end of `main` cannot.
    fn closes_at_exit(&self, client: &Client<'_>) -> bool {
        client.kind == ClientKind::Producer && (self.leaves_threads() || !self.has_main)
    }

    /// Whether the client can be a local variable of `main`, declared before the part with the index `first`.
    ///
    /// It cannot if the fragment assigns or declares that name, uses it as a member (`this.producer`), or uses it
    /// anywhere but in the top-level statements from `first` on.
    fn can_be_local(&self, client: &Client<'_>, first: usize) -> bool {
        !client.is_assigned()
            && !self.outline.declares(client.name)
            && !self.outline.has(&[".", client.name])
            && client
                .uses
                .iter()
                .all(|reference| self.is_statement_from(reference, first))
    }

    /// Whether the reference is in a top-level statement, in the part `first` or a later one.
    fn is_statement_from(&self, reference: &Reference, first: usize) -> bool {
        let index = self.outline.part_at(reference.at);
        index >= first && self.outline.parts[index].is_statement()
    }

    /// The index of the first statement that uses the client, directly or through methods and classes. If no statement
    /// does, the index is past the last part.
    ///
    /// Returns `None` if there is no `main`, or if a field's initializer needs the client before `main` runs.
    fn first_use(&self, client: &Client<'_>) -> Option<usize> {
        if !self.has_main {
            return None;
        }

        let outline = self.outline;
        let mut is_user = self.parts_using(client);
        // A method uses the client only when it is called.
        for method in outline.top_level().filter(|item| item.kind == ItemKind::Method) {
            is_user[outline.part_at(method.at)] = false;
        }

        let mut first_statement = None;
        for (index, part) in outline.parts.iter().enumerate() {
            if !is_user[index] {
                continue;
            }
            if part.kind == PartKind::Member {
                return None;
            }
            if part.is_statement() && first_statement.is_none() {
                first_statement = Some(index);
            }
        }
        Some(first_statement.unwrap_or(outline.parts.len()))
    }

    /// For each part, whether it uses the client, directly or through what other parts declare.
    fn parts_using(&self, client: &Client<'_>) -> Vec<bool> {
        let outline = self.outline;
        let mut dependencies = Vec::new();
        for reference in self.references {
            if !reference.is_to_context()
                && let Some(declared_at) = reference.declared_at
            {
                let declaration = outline.part_at(declared_at);
                let user = outline.part_at(reference.at);
                dependencies.push((declaration, user));
            }
        }

        let mut pending = Vec::from_iter(client.uses.iter().map(|reference| outline.part_at(reference.at)));
        let mut is_user = vec![false; outline.parts.len()];
        while let Some(part) = pending.pop() {
            if is_user[part] {
                continue;
            }
            is_user[part] = true;
            for (declaration, user) in &dependencies {
                if *declaration == part {
                    pending.push(*user);
                }
            }
        }
        is_user
    }

    /// The index of the part that declares `name` at the top level.
    fn declaring_part(&self, name: &str) -> Option<usize> {
        let item = self.outline.top_level().find(|item| item.name == name)?;
        Some(self.outline.part_at(item.at))
    }

    /// Whether a part before `before` declares the variable, or uses the supplied one of that name.
    fn is_prepared(&self, variable: &str, before: usize) -> bool {
        let is_earlier_use = |reference: &&Reference| {
            reference.is_to_context() && reference.name == variable && self.outline.part_at(reference.at) < before
        };
        self.references.iter().any(is_earlier_use) || self.declaring_part(variable).is_some_and(|part| part < before)
    }

    /// The variable with the settings for a supplied client: `props`, or else a map that has no other purpose.
    ///
    /// Returns `None` if the fragment creates a client of this kind itself.
    fn settings_variable(&self, kind: ClientKind) -> Option<&'a str> {
        let constructors = self.references.iter().filter(|call| call.is_constructor());
        let created = Vec::from_iter(constructors.filter_map(|call| client_kind(&call.owner)));
        if created.contains(&kind) {
            return None;
        }

        // If the fragment creates a client itself, the `props` that it declares are for that client.
        let declares_spare_props = created.is_empty() && self.declaring_part("props").is_some();
        let uses_supplied_props = self
            .references
            .iter()
            .any(|reference| reference.is_to_context() && reference.name == "props");
        if declares_spare_props || uses_supplied_props {
            return Some("props");
        }

        let keys = ClientKeys::new();
        self.outline
            .top_level()
            .map(|item| item.name)
            .find(|name| self.holds_only_settings(name, kind, &keys))
    }

    /// Whether the variable is a map that holds only settings for this kind of client.
    ///
    /// At least one client key must be put into it, and each such key must be valid for `kind`. The variable must also
    /// appear only as the receiver of calls, as in `config.put(…)`, and so is not passed to anything else.
    fn holds_only_settings(&self, variable: &str, kind: ClientKind, keys: &ClientKeys) -> bool {
        let calls = self.references_where(&|call| call.receiver.as_deref() == Some(variable));
        let mentions = self
            .outline
            .mentioned
            .iter()
            .filter(|name| **name == variable)
            .count();

        let put_keys = calls.iter().filter_map(|call| set_key(call));
        let client_keys = Vec::from_iter(put_keys.filter(|key| keys.is_known(key)));
        let has_only_keys_of_kind =
            !client_keys.is_empty() && client_keys.iter().all(|key| keys.find(kind, key).is_some());
        let is_only_receiver = calls.len() == mentions;
        has_only_keys_of_kind && is_only_receiver
    }

    /// Whether threads that the fragment starts may still run after its last statement.
    fn leaves_threads(&self) -> bool {
        let starts = |call: &&Reference| {
            let is_pool = call.owner.starts_with("java.util.concurrent.") && call.owner.contains("Executor");
            is_pool || call.owner == "java.util.Timer" || (call.owner == "java.lang.Thread" && call.calls("start"))
        };
        let awaits = |call: &&Reference| {
            (call.owner == "java.lang.Thread" && call.calls("join"))
                || (call.owner.starts_with("java.") && call.calls("awaitTermination addShutdownHook"))
        };
        self.references.iter().any(starts) && !self.references.iter().any(awaits)
    }

    /// Whether the fragment may call one of these methods on the client.
    ///
    /// A call on a parameter or any other variable counts, unless that variable is another supplied client.
    fn may_call(&self, client: &Client<'_>, all: &[Client<'_>], methods: &str) -> bool {
        let is_on_other_client = |call: &Reference| {
            let mut others = all
                .iter()
                .filter(|other| other.kind == client.kind && other.name != client.name);
            others.any(|other| call.receiver.as_deref() == Some(other.name))
        };
        self.references
            .iter()
            .any(|call| call.calls(methods) && client_kind(&call.owner).is_some() && !is_on_other_client(call))
    }

    fn needs_subscription(&self, client: &Client<'_>, all: &[Client<'_>]) -> bool {
        client.kind == ClientKind::Consumer && !self.may_call(client, all, "subscribe assign")
    }

    /// Whether a top-level statement calls `seek` or a similar method, which needs an assigned partition, before the
    /// fragment has polled.
    fn seeks_before_poll(&self) -> bool {
        let first_part = |methods| {
            let calls = self
                .references
                .iter()
                .filter(|call| call.calls(methods) && client_kind(&call.owner).is_some());
            calls.map(|call| self.outline.part_at(call.at)).min()
        };

        let Some(seek) = first_part("seek seekToBeginning seekToEnd position") else { return false };
        self.outline.parts[seek].is_statement() && first_part("poll assignment").is_none_or(|poll| poll > seek)
    }

    /// The Java method that creates the client, with the settings and the first call that the fragment relies on.
    ///
    /// For example, a producer that begins transactions gets a `transactional.id` and a call of `initTransactions`.
    fn factory(&self, client: &Client<'_>, all: &[Client<'_>], base: BaseSettings) -> String {
        let Client { name, type_name, kind, creation, .. } = client;
        let calls = |methods| self.may_call(client, all, methods);

        let mut settings = Vec::new();
        let mut first_call = None;
        if *kind == ClientKind::Producer && calls("initTransactions beginTransaction") {
            settings.push(("transactional.id", if *name == "producer" { "my-transactional-id" } else { name }));
            if !calls("initTransactions") {
                first_call = Some("initTransactions()".to_owned());
            }
        } else if *kind == ClientKind::Consumer {
            if calls("commitSync commitAsync sendOffsetsToTransaction") {
                settings.push(("enable.auto.commit", "false"));
            }
            if self.needs_subscription(client, all) {
                first_call = Some(match self.topics {
                    ReadableTopics::All => format!("subscribe({ALL_TOPICS})"),
                    ReadableTopics::Only(_) => format!("subscribe({TOPICS_METHOD}())"),
                });
                // By default, a pattern finds a new topic only after five minutes.
                settings.push(("metadata.max.age.ms", "1000"));
            }
        }

        // The experiment's own settings take precedence over those above.
        settings.retain(|(key, _)| !self.config.contains_key(*key));
        let puts: String = settings
            .iter()
            .map(|(key, value)| put("config", key, value))
            .collect();

        let mut preparation = first_call
            .map(|call| format!("    {name}.{call};\n"))
            .unwrap_or_default();
        if self.needs_subscription(client, all) && self.seeks_before_poll() {
            preparation += &AWAIT_ASSIGNMENT.replace("CONSUMER", name);
        }

        let factory = client.factory_name();
        let base = match base {
            BaseSettings::Defaults => "customaryProperties()",
            BaseSettings::Empty => "new Properties()",
        };
        format!(
            "static {type_name} {factory}(Map<?, ?> changes) {{\n    Properties config = {base};\n{puts}    \
             config.putAll(changes);\n    {type_name} {name} = {creation};\n{preparation}    return {name};\n}}"
        )
    }
}
