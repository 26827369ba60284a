//! Creates, configures and closes the clients that a fragment does not create itself.
//!
//! A *fragment* is a listing that is not a whole Java file. Its [`Outline`] divides it into *parts*, which are its
//! top-level statements and declarations. Some parts belong to the *set-up*, which is code that the reader does not
//! see. The code that is generated around the fragment is collected in its [`Context`].
//!
//! A *supplied* client is one that this module creates. There are two sorts ([`DeclaredBy`]): the *customary* clients
//! `producer` and `consumer`, which a fragment may use without any declaration, and the clients that the set-up
//! declares without a value.
//!
//! [`Fragment::add_clients`] takes three steps for each supplied client:
//!
//! 1. [`opening`] finds out whether the fragment prepares settings before it first uses the client.
//! 2. [`factory`] generates a method that creates the client from settings.
//! 3. The client is declared, with code that closes it. If the fragment has prepared settings, `main` creates the
//!    client from them, right before its first use. Otherwise it is a static field with the default settings.

mod factory;
mod opening;

use self::opening::Opening;
use super::Customs;
use super::topics::{ReadableTopics, TOPICS_METHOD, topics_method};
use crate::java::{Context, Inserted, ItemKind, Outline, Reference, ReferenceKind};
use crate::simulator::experiment::java::Config;
use crate::simulator::script::ClientKind;

/// The kind of client that a fully qualified class name stands for.
pub(crate) fn client_kind(class: &str) -> Option<ClientKind> {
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
pub(crate) fn serializer_of(type_name: &str) -> Option<&str> {
    match type_name {
        "byte[]" => Some("ByteArray"),
        "String" | "Integer" | "Long" | "Double" => Some(type_name),
        _ => None,
    }
}

/// The declared type of a customary client. `name` is `producer` or `consumer`.
pub(crate) fn customary_type(name: &str) -> &'static str {
    if name == "producer" { "KafkaProducer<String, String>" } else { "KafkaConsumer<String, String>" }
}

/// A listing to which clients are supplied.
pub(crate) struct Fragment<'a> {
    pub outline: &'a Outline<'a>,
    /// Each use of a variable, method or constructor in the fragment. A reference that `is_to_context()` means a name
    /// that is generated for the fragment, such as `props`, and not one that the fragment declares.
    pub references: &'a [&'a Reference],
    /// The client settings of the experiment.
    pub config: &'a Config,
    /// The topics to which a supplied consumer subscribes, if the fragment does not subscribe it.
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
    /// The fragment's references to the client, in the order of the text. There is at least one.
    uses: Vec<&'a Reference>,
    declared_by: DeclaredBy,
}

#[derive(Clone, Copy)]
enum DeclaredBy {
    /// The client is the customary `producer` or `consumer`, which has no declaration.
    Nobody,
    /// The set-up declares the client without a value, in the part with this index. Nothing assigns the client.
    Setup { part: usize },
}

impl<'a> Client<'a> {
    /// Returns `None` if the client is never used, or if its type is not one that can be supplied.
    fn new(name: &'a str, type_name: &'a str, uses: Vec<&'a Reference>, declared_by: DeclaredBy) -> Option<Client<'a>> {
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
        let suffix = if class == "KafkaProducer" { "Serializer" } else { "Deserializer" };

        let creation = match (class, serializers) {
            ("AdminClient", _) => "AdminClient.create(config)".to_owned(),
            // The default settings already name the serializers for strings.
            ("KafkaProducer" | "KafkaConsumer", Some(("String", "String"))) => format!("new {class}<>(config)"),
            ("KafkaProducer" | "KafkaConsumer", Some((key, value))) => {
                format!("new {class}<>(config, new {key}{suffix}(), new {value}{suffix}())")
            }
            _ => return None,
        };
        Some(Client { name, type_name, kind: kind_named(class)?, creation, uses, declared_by })
    }

    fn is_assigned(&self) -> bool {
        self.uses
            .iter()
            .any(|reference| reference.kind == ReferenceKind::Write)
    }

    fn is_assigned_before_use(&self) -> bool {
        self.uses[0].kind == ReferenceKind::Write
    }

    fn shutdown_hook(&self) -> String {
        format!("Runtime.getRuntime().addShutdownHook(new Thread(() -> {}.close()));", self.name)
    }

    /// The name of the generated method that creates the client, such as `customaryKafkaProducer` or `create_admin`.
    fn factory_name(&self) -> String {
        match self.declared_by {
            DeclaredBy::Nobody => format!("customary{}", self.type_name.split('<').next().unwrap_or_default()),
            DeclaredBy::Setup { .. } => format!("create_{}", self.name),
        }
    }
}

impl<'a> Fragment<'a> {
    /// Adds to `context` the code that creates and closes each supplied client.
    ///
    /// `customs` is the summary of all that is supplied. It gets the kinds of the clients, and notes for the reader.
    pub(crate) fn add_clients(&self, context: &mut Context, customs: &mut Customs) {
        let mut clients = self.customary_clients();
        clients.extend(self.setup_clients());

        let mut supplies_subscription = false;
        for client in &clients {
            match client.declared_by {
                // A generated declaration takes the place of the set-up's.
                DeclaredBy::Setup { part } => context.replaced.push(part),
                // The fragment begins with `producer = …`, so it creates the client itself and needs only the field.
                DeclaredBy::Nobody if client.is_assigned_before_use() => {
                    context
                        .members
                        .push(format!("static {} {};", client.type_name, client.name));
                    continue;
                }
                DeclaredBy::Nobody => {}
            }

            customs.clients.push(client.kind);
            let variable = self.settings_variable(client.kind);
            let opening = variable.and_then(|variable| self.opening(client, variable));
            if let Some(variable) = variable {
                customs
                    .notes
                    .extend(self.late_setting_note(client, variable, opening));
            }

            context.members.push(self.factory(client, &clients, opening));
            match opening {
                Some(opening) => self.declare_in_main(client, opening, context),
                None => self.declare_as_field(client, context),
            }
            supplies_subscription |= self.needs_subscription(client, &clients);
        }

        if supplies_subscription {
            customs.takes_topics = true;
            // A subscription to certain topics gets them from a generated method. If the fragment calls that method
            // itself, `Analysis::customs` declares it, like any other customary name.
            if *self.topics != ReadableTopics::All && !self.outline.has(&[TOPICS_METHOD]) {
                context.members.push(topics_method(self.topics));
            }
        }
    }

    /// `producer` and `consumer`, as far as the fragment uses them without a declaration.
    fn customary_clients(&self) -> Vec<Client<'a>> {
        let mut clients = Vec::new();
        for name in ["producer", "consumer"] {
            let uses = self.references_where(&|reference| reference.is_to_context() && reference.name == name);
            clients.extend(Client::new(name, customary_type(name), uses, DeclaredBy::Nobody));
        }
        clients
    }

    /// The clients that the set-up declares without a value, and that the fragment uses but never assigns.
    fn setup_clients(&self) -> Vec<Client<'a>> {
        let mut clients = Vec::new();
        for item in self.outline.top_level() {
            let ItemKind::Variable { of: type_name, has_value: false } = item.kind else { continue };
            let part = self.outline.part_at(item.at);
            if !self.outline.parts[part].is_setup {
                continue;
            }

            let uses = self.references_where(&|reference| reference.declared_at == Some(item.at));
            if let Some(client) = Client::new(item.name, type_name, uses, DeclaredBy::Setup { part })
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
    ///
    /// ```java
    /// static final KafkaProducer<String, String> producer = customaryKafkaProducer(Map.of());
    /// ```
    fn declare_as_field(&self, client: &Client<'_>, context: &mut Context) {
        let Client { name, type_name, .. } = client;
        let modifiers = if client.is_assigned() { "static" } else { "static final" };
        let factory = client.factory_name();
        context
            .members
            .push(format!("{modifiers} {type_name} {name} = {factory}(Map.of());"));

        if self.needs_shutdown_hook(client) {
            // static { Runtime.getRuntime().addShutdownHook(…); }
            context
                .members
                .push(format!("static {{\n    {}\n}}", client.shutdown_hook()));
        } else if client.is_assigned() {
            // try (var producerResource = producer) { the statements of main }
            // A resource of `try` must be effectively final, which the field is not.
            context.resources.push(format!("var {name}Resource = {name}"));
        } else {
            // try (producer) { the statements of main }
            context.resources.push(name.to_string());
        }
    }

    /// Declares a client that is created among the statements of `main`, from the settings that they have prepared.
    fn declare_in_main(&self, client: &Client<'_>, opening: Opening<'_>, context: &mut Context) {
        let Client { name, type_name, .. } = client;
        let field = format!("static {type_name} {name};");
        let assignment = format!("{name} = {}({})", client.factory_name(), opening.variable);

        let code = if self.needs_shutdown_hook(client) {
            // producer = customaryKafkaProducer(props);
            // Runtime.getRuntime().addShutdownHook(…);
            context.members.push(field);
            Inserted::Statements(format!("{assignment};\n{}", client.shutdown_hook()))
        } else if self.can_be_local(client, opening.before_part) {
            // try (KafkaProducer<String, String> producer = customaryKafkaProducer(props)) { the rest of main }
            Inserted::Resource(format!("{type_name} {assignment}"))
        } else {
            // try (var producerResource = producer = customaryKafkaProducer(props)) { the rest of main }
            context.members.push(field);
            Inserted::Resource(format!("var {name}Resource = {assignment}"))
        };
        context.inserted.push((opening.before_part, code));
    }

    /// Whether the client is a producer that the end of `main` cannot close. Either other threads may still use the
    /// producer then, or there is no generated `main`.
    fn needs_shutdown_hook(&self, client: &Client<'_>) -> bool {
        client.kind == ClientKind::Producer && (self.leaves_threads() || !self.has_main)
    }

    /// Whether the client can be a local variable of `main`, declared before the part with the index `first_part`.
    ///
    /// It cannot if the fragment assigns or declares that name, uses it as a member (`this.producer`), or uses it
    /// anywhere but in the top-level statements from `first_part` on.
    fn can_be_local(&self, client: &Client<'_>, first_part: usize) -> bool {
        !client.is_assigned()
            && !self.outline.declares(client.name)
            && !self.outline.has(&[".", client.name])
            && client
                .uses
                .iter()
                .all(|reference| self.is_statement_from(reference, first_part))
    }

    /// Whether the reference is in a top-level statement, in the part `first_part` or a later one.
    fn is_statement_from(&self, reference: &Reference, first_part: usize) -> bool {
        let index = self.outline.part_at(reference.at);
        index >= first_part && self.outline.parts[index].is_statement()
    }

    /// Guesses whether threads that the fragment starts may still run after its last statement.
    ///
    /// The calls are not matched with each other: a single `join` anywhere counts as waiting for all threads.
    fn leaves_threads(&self) -> bool {
        let starts_thread = |call: &&Reference| {
            let is_pool = call.owner.starts_with("java.util.concurrent.") && call.owner.contains("Executor");
            is_pool || call.owner == "java.util.Timer" || (call.owner == "java.lang.Thread" && call.calls("start"))
        };
        let ends_threads = |call: &&Reference| {
            (call.owner == "java.lang.Thread" && call.calls("join"))
                || (call.owner.starts_with("java.") && call.calls("awaitTermination addShutdownHook"))
        };
        self.references.iter().any(starts_thread) && !self.references.iter().any(ends_threads)
    }
}
