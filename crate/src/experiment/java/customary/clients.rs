//! Creates, configures and closes the clients that a fragment does not create itself.
//!
//! They are `producer`, `consumer`, and any client that the set-up declares as a field and nothing assigns.

use super::topics::{ALL_TOPICS, ReadableTopics, TOPICS_METHOD, topics_method};
use super::{Customs, put};
use crate::experiment::ClientKind;
use crate::experiment::java::Config;
use crate::experiment::java::settings::{ClientKeys, set_key};
use crate::java::{Context, Inserted, ItemKind, Outline, PartKind, Reference, ReferenceKind};
use crate::message::{Message, message};

/// It gives up if no topic exists, and puts back the records that it has polled.
const AWAIT_ASSIGNMENT: &str = "    for (int i = 0; i < 100 && CONSUMER.assignment().isEmpty(); i++) {
        var early = CONSUMER.poll(Duration.ofMillis(100));
        for (var one : early.partitions()) CONSUMER.seek(one, early.records(one).get(0).offset());
    }
";

/// Of a class with this full name.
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

/// How the names of Kafka's serializer and deserializer for a type begin.
pub fn serializer_of(of: &str) -> Option<&str> {
    match of {
        "byte[]" => Some("ByteArray"),
        "String" | "Integer" | "Long" | "Double" => Some(of),
        _ => None,
    }
}

pub fn customary_type(name: &str) -> &'static str {
    if name == "producer" { "KafkaProducer<String, String>" } else { "KafkaConsumer<String, String>" }
}

pub struct Fragment<'a> {
    pub outline: &'a Outline<'a>,
    pub references: &'a [&'a Reference],
    pub config: &'a Config,
    pub topics: &'a ReadableTopics,
    /// Whether it gets one, which can open and close clients.
    pub has_main: bool,
}

struct Client<'a> {
    name: &'a str,
    of: &'a str,
    kind: ClientKind,
    /// An expression that creates it from `config`.
    creation: String,
    uses: Vec<&'a Reference>,
    /// The part of the set-up that declares it.
    part: Option<usize>,
}

impl<'a> Client<'a> {
    fn new(name: &'a str, of: &'a str, uses: Vec<&'a Reference>, part: Option<usize>) -> Option<Client<'a>> {
        let (class, arguments) = of.trim_end_matches('>').split_once('<').unwrap_or((of, ""));
        let arguments = arguments
            .split_once(',')
            .and_then(|(key, value)| serializer_of(key).zip(serializer_of(value.trim())));
        let plugin = if class == "KafkaProducer" { "Serializer" } else { "Deserializer" };
        let creation = match (class, arguments) {
            ("AdminClient", _) => "AdminClient.create(config)".to_owned(),
            ("KafkaProducer" | "KafkaConsumer", Some(("String", "String"))) => format!("new {class}<>(config)"),
            ("KafkaProducer" | "KafkaConsumer", Some((key, value))) => {
                format!("new {class}<>(config, new {key}{plugin}(), new {value}{plugin}())")
            }
            _ => return None,
        };
        (!uses.is_empty()).then_some(Client { name, of, kind: kind_named(class)?, creation, uses, part })
    }

    fn is_assigned(&self) -> bool {
        self.uses.iter().any(|it| it.kind == ReferenceKind::Write)
    }

    fn factory_name(&self) -> String {
        match self.part {
            None => format!("customary{}", self.of.split('<').next().unwrap_or_default()),
            Some(_) => format!("create_{}", self.name),
        }
    }
}

impl<'a> Fragment<'a> {
    pub fn add_clients(&self, context: &mut Context, customs: &mut Customs) {
        let clients = self.clients();
        let mut takes_topics = false;
        for client @ Client { name, of, .. } in &clients {
            context.replaced.extend(client.part);
            if client.uses[0].kind == ReferenceKind::Write {
                context.members.push(format!("static {of} {name};"));
                continue;
            }
            customs.clients.push(client.kind);
            let variable = self.settings_variable(client.kind);
            let first_use = self.first_use(client);
            let opening = variable
                .zip(first_use)
                .filter(|(variable, index)| self.is_prepared(variable, *index));
            customs
                .notes
                .extend(variable.and_then(|it| self.late_setting(client, it, opening.map(|(_, index)| index))));
            let removes_keys = opening
                .is_some_and(|(variable, _)| variable == "props" && self.own_variable(variable).is_none())
                && self
                    .references
                    .iter()
                    .any(|it| it.calls("remove") && it.receiver.as_deref() == variable);
            context.members.push(self.factory(client, &clients, removes_keys));
            self.declare(client, opening, context);
            takes_topics |= self.needs_subscription(client, &clients);
        }
        customs.takes_topics |= takes_topics;
        if takes_topics && *self.topics != ReadableTopics::All && !self.outline.has(&[TOPICS_METHOD]) {
            context.members.push(topics_method(self.topics));
        }
    }

    /// A note on the first of its keys that is set after the client is created, if the reader sees the client in use.
    fn late_setting(&self, client: &Client<'_>, variable: &str, opening: Option<usize>) -> Option<Message> {
        client
            .uses
            .iter()
            .find(|it| !self.outline.parts[self.outline.part_at(it.at)].is_setup)?;
        let keys = client.kind.known_keys();
        let late = self.references.iter().find(|it| {
            it.receiver.as_deref() == Some(variable)
                && set_key(it).is_some_and(|key| keys.iter().any(|known| known.name == key))
                && opening.is_none_or(|index| self.is_statement_from(it, index))
        })?;
        Some(message!("fragment-late-setting", client = client.name, line = late.at.line, variable))
    }

    fn clients(&self) -> Vec<Client<'a>> {
        let uses =
            |is_it: &dyn Fn(&Reference) -> bool| Vec::from_iter(self.references.iter().copied().filter(|it| is_it(it)));
        let customary = ["producer", "consumer"].into_iter().filter_map(|name| {
            Client::new(name, customary_type(name), uses(&|it| it.is_to_context() && it.name == name), None)
        });
        let declared = self.outline.top_level().filter_map(|item| {
            let ItemKind::Variable { of, has_value: false } = item.kind else { return None };
            let part = Some(self.outline.part_at(item.at)).filter(|part| self.outline.parts[*part].is_setup)?;
            Client::new(item.name, of, uses(&|it| it.declared_at == Some(item.at)), Some(part))
                .filter(|it| !it.is_assigned())
        });
        customary.chain(declared).collect()
    }

    /// `opening` is the variable with its settings, and the part before which it is created.
    fn declare(&self, client: &Client<'_>, opening: Option<(&str, usize)>, context: &mut Context) {
        let Client { name, of, .. } = client;
        let closes_at_exit = client.kind == ClientKind::Producer && (self.leaves_threads() || !self.has_main);
        let hook = format!("Runtime.getRuntime().addShutdownHook(new Thread(() -> {name}.close()));");
        let assignment = format!("{name} = {}({})", client.factory_name(), opening.map_or("Map.of()", |it| it.0));
        let Some((_, index)) = opening else {
            let modifiers = if client.is_assigned() { "static" } else { "static final" };
            context.members.push(format!("{modifiers} {of} {assignment};"));
            return match closes_at_exit {
                true => context.members.push(format!("static {{\n    {hook}\n}}")),
                false if client.is_assigned() => context.resources.push(format!("var {name}Resource = {name}")),
                false => context.resources.push(name.to_string()),
            };
        };
        let is_local = !closes_at_exit
            && !client.is_assigned()
            && !self.outline.declares(name)
            && !self.outline.has(&[".", name])
            && client.uses.iter().all(|it| self.is_statement_from(it, index));
        context
            .members
            .extend((!is_local).then(|| format!("static {of} {name};")));
        context.inserted.push((
            index,
            match is_local {
                true => Inserted::Resource(format!("{of} {assignment}")),
                false if closes_at_exit => Inserted::Statements(format!("{assignment};\n{hook}")),
                false => Inserted::Resource(format!("var {name}Resource = {assignment}")),
            },
        ));
    }

    fn is_statement_from(&self, reference: &Reference, first: usize) -> bool {
        let index = self.outline.part_at(reference.at);
        index >= first && self.outline.parts[index].is_statement()
    }

    /// The first statement that uses the client, also through methods and classes. `None` if a field's value needs it.
    fn first_use(&self, client: &Client<'_>) -> Option<usize> {
        let Fragment { outline, .. } = self;
        let own = self.references.iter().filter(|it| !it.is_to_context());
        let edges =
            Vec::from_iter(own.filter_map(|it| Some((outline.part_at(it.declared_at?), outline.part_at(it.at)))));
        let mut pending = Vec::from_iter(client.uses.iter().map(|it| outline.part_at(it.at)));
        let mut is_user = vec![false; outline.parts.len()];
        while let Some(part) = pending.pop() {
            if !std::mem::replace(&mut is_user[part], true) {
                pending.extend(
                    edges
                        .iter()
                        .filter(|(target, _)| *target == part)
                        .map(|(_, user)| user),
                );
            }
        }
        for method in outline.top_level().filter(|item| item.kind == ItemKind::Method) {
            is_user[outline.part_at(method.at)] = false;
        }
        let mut users = outline.parts.iter().enumerate().filter(|(index, _)| is_user[*index]);
        (self.has_main && users.clone().all(|(_, part)| part.kind != PartKind::Member)).then(|| {
            users
                .find(|(_, part)| part.is_statement())
                .map_or(outline.parts.len(), |(index, _)| index)
        })
    }

    /// The part that declares it at the top level.
    fn own_variable(&self, name: &str) -> Option<usize> {
        Some(
            self.outline
                .part_at(self.outline.top_level().find(|item| item.name == name)?.at),
        )
    }

    fn is_prepared(&self, variable: &str, before: usize) -> bool {
        let uses = self
            .references
            .iter()
            .filter(|it| it.is_to_context() && it.name == variable);
        uses.map(|it| self.outline.part_at(it.at))
            .chain(self.own_variable(variable))
            .any(|part| part < before)
    }

    /// `props`, or else a map that gets only this client's keys and has no other purpose.
    fn settings_variable(&self, kind: ClientKind) -> Option<&'a str> {
        let created = Vec::from_iter(
            self.references
                .iter()
                .filter(|it| it.is_constructor())
                .filter_map(|it| client_kind(&it.owner)),
        );
        if created.contains(&kind) {
            return None;
        }
        // If it creates a client itself, the `props` that it declares are for that.
        let has_own_props = created.is_empty() && self.own_variable("props").is_some();
        if has_own_props
            || self
                .references
                .iter()
                .any(|it| it.is_to_context() && it.name == "props")
        {
            return Some("props");
        }
        let keys = ClientKeys::new();
        self.outline.top_level().map(|item| item.name).find(|name| {
            let calls = self
                .references
                .iter()
                .filter(|it| it.receiver.as_deref() == Some(name));
            let mut known = calls
                .clone()
                .filter_map(|it| set_key(it))
                .filter(|key| keys.is_known(key))
                .peekable();
            known.peek().is_some()
                && known.all(|key| keys.find(kind, key).is_some())
                && calls.count() == self.outline.mentioned.iter().filter(|it| *it == name).count()
        })
    }

    /// Whether threads that it starts may still run after its last statement.
    fn leaves_threads(&self) -> bool {
        let starts = |it: &&Reference| {
            let is_pool = it.owner.starts_with("java.util.concurrent.") && it.owner.contains("Executor");
            is_pool || it.owner == "java.util.Timer" || (it.owner == "java.lang.Thread" && it.calls("start"))
        };
        let awaits = |it: &&Reference| {
            (it.owner == "java.lang.Thread" && it.calls("join"))
                || (it.owner.starts_with("java.") && it.calls("awaitTermination addShutdownHook"))
        };
        self.references.iter().any(starts) && !self.references.iter().any(awaits)
    }

    /// Whether the fragment calls one of these methods of a client. A call on a parameter or another variable may be one.
    fn calls(&self, client: &Client<'_>, all: &[Client<'_>], methods: &str) -> bool {
        let is_rival = |it: &Reference| {
            let mut rivals = all
                .iter()
                .filter(|other| other.kind == client.kind && other.name != client.name);
            rivals.any(|other| it.receiver.as_deref() == Some(other.name))
        };
        self.references
            .iter()
            .any(|it| it.calls(methods) && client_kind(&it.owner).is_some() && !is_rival(it))
    }

    fn needs_subscription(&self, client: &Client<'_>, all: &[Client<'_>]) -> bool {
        client.kind == ClientKind::Consumer && !self.calls(client, all, "subscribe assign")
    }

    /// Whether a statement needs a partition to be assigned, and no earlier one has polled.
    fn seeks_before_poll(&self) -> bool {
        let first_part = |methods| {
            let calls = self
                .references
                .iter()
                .filter(|it| it.calls(methods) && client_kind(&it.owner).is_some());
            calls.map(|it| self.outline.part_at(it.at)).min()
        };
        first_part("seek seekToBeginning seekToEnd position").is_some_and(|seek| {
            self.outline.parts[seek].is_statement() && first_part("poll assignment").is_none_or(|poll| poll > seek)
        })
    }

    fn factory(&self, client: &Client<'_>, all: &[Client<'_>], removes_keys: bool) -> String {
        let Client { name, of, kind, creation, .. } = client;
        let calls = |methods| self.calls(client, all, methods);
        let mut settings = Vec::new();
        let mut first_call = None;
        if *kind == ClientKind::Producer && calls("initTransactions beginTransaction") {
            settings.push(("transactional.id", if *name == "producer" { "my-transactional-id" } else { name }));
            first_call = (!calls("initTransactions")).then(|| "initTransactions()".to_owned());
        } else if *kind == ClientKind::Consumer {
            settings.extend(
                calls("commitSync commitAsync sendOffsetsToTransaction").then_some(("enable.auto.commit", "false")),
            );
            first_call = self.needs_subscription(client, all).then(|| match self.topics {
                ReadableTopics::All => format!("subscribe({ALL_TOPICS})"),
                ReadableTopics::Only(_) => format!("subscribe({TOPICS_METHOD}())"),
            });
            // By default, a pattern finds a new topic only after five minutes.
            settings.extend(first_call.as_ref().map(|_| ("metadata.max.age.ms", "1000")));
        }
        settings.retain(|(key, _)| !self.config.contains_key(*key));
        let settings: String = settings
            .iter()
            .map(|(key, value)| put("config", key, value))
            .collect();
        let mut first_call = first_call
            .map(|call| format!("    {name}.{call};\n"))
            .unwrap_or_default();
        if self.needs_subscription(client, all) && self.seeks_before_poll() {
            first_call += &AWAIT_ASSIGNMENT.replace("CONSUMER", name);
        }
        let factory = client.factory_name();
        let defaults = if removes_keys { "new Properties()" } else { "customaryProperties()" };
        format!(
            "static {of} {factory}(Map<?, ?> changes) {{\n    Properties config = {defaults};\n{settings}    \
             config.putAll(changes);\n    {of} {name} = {creation};\n{first_call}    return {name};\n}}"
        )
    }
}
