//! [`Writer`] holds the state of one script's translation to Java, and dispatches each statement to its method.
//!
//! A line of Java is either shown or hidden. A shown line is in both the short listing that a reader sees and the
//! complete program. A hidden line is only in the complete program.

use super::Surroundings;
use super::condition::field_as_text;
use super::source::{Line, comment, layout, nested, number, partition, string};
use crate::protocol::node::Duration;
use crate::simulator::script::expression::placeholder::header_name;
use crate::simulator::script::expression::{DELIVERY_COUNT, RecordField};
use crate::simulator::script::program::template::{BRACE, modulus, next_word};
use crate::simulator::script::program::{Action, On, Program, StatementKind, Step, Template};
use crate::simulator::script::{Client, ClientKind};

/// The keys of the state that one program shares with the experiment's other programs: see the `coordination` module.
pub(super) struct Peer {
    pub client: String,
    pub reads: Vec<String>,
    pub writes: Vec<String>,
}

pub(super) struct Writer<'a> {
    pub program: &'a Program,
    pub client: &'a Client,
    pub surroundings: &'a Surroundings<'a>,
    /// Every program that has Java, this one included. It is empty in the first pass, which collects the peers.
    pub peers: &'a [Peer],
    /// The partitioner and the interceptors.
    pub classes: Vec<Line>,
    /// The body of `main`.
    pub lines: Vec<Line>,
    /// The type and name of each variable that holds a query's result.
    pub results: Vec<(&'static str, String)>,
    /// The signals and counters that the program's conditions read.
    pub reads: Vec<String>,
    /// The signals and counters that the program writes.
    pub writes: Vec<String>,
    /// The index of the step being translated.
    pub step: usize,
    /// The index of the script's line that new lines of Java belong to. `None` for the lines that belong to no
    /// statement.
    pub line: Option<u32>,
}

/// The Java expressions that the placeholders of a string refer to.
pub(super) struct Scope {
    /// The loop variable, for `{i}`.
    pub iteration: String,
    /// The record, or the record's metadata, for placeholders such as `{offset}`.
    pub subject: String,
    /// The exception, for `{class}`, `{message}` and `{cause}`.
    pub exception: String,
}

impl<'a> Writer<'a> {
    pub(crate) fn translate(
        program: &'a Program,
        client: &'a Client,
        surroundings: &'a Surroundings<'a>,
        peers: &'a [Peer],
    ) -> Writer<'a> {
        let mut writer = Writer {
            program,
            client,
            surroundings,
            peers,
            classes: Vec::new(),
            lines: Vec::new(),
            results: Vec::new(),
            reads: Vec::new(),
            writes: Vec::new(),
            step: 0,
            line: None,
        };

        // All output goes to `lines`, so the plugins' classes are moved out of it before `main` is written.
        let plugin_settings = writer.plugins();
        writer.classes = std::mem::take(&mut writer.lines);
        writer.main(&plugin_settings);
        writer
    }

    pub(crate) fn into_peer(self) -> Peer {
        Peer { client: self.client.name.clone(), reads: self.reads, writes: self.writes }
    }

    pub(crate) fn listing(&self) -> Vec<Line> {
        layout(&mut self.classes.iter().chain(&self.lines).filter(|line| line.shown))
    }

    pub(crate) fn add(&mut self, shown: bool, text: &str) {
        for text in text.split('\n') {
            self.lines
                .push(Line { text: text.to_string(), of: self.line, shown, is_preamble: false });
        }
    }

    /// Adds lines to the listing and to the complete program.
    pub(crate) fn show(&mut self, text: &str) {
        self.add(/* shown */ true, text);
    }

    /// Shows one line that only prepares for its statement.
    pub(crate) fn show_preamble(&mut self, text: &str) {
        self.lines
            .push(Line { text: text.to_string(), of: self.line, shown: true, is_preamble: true });
    }

    /// Adds lines to the complete program only.
    pub(crate) fn hide(&mut self, text: &str) {
        self.add(/* shown */ false, text);
    }

    pub(crate) fn is_share_consumer(&self) -> bool {
        self.client.kind == ClientKind::ShareConsumer
    }

    /// Whether any statement of the program matches.
    pub(crate) fn has(&self, matches: fn(&StatementKind) -> bool) -> bool {
        self.program.steps.iter().any(|step| matches(&step.what))
    }

    /// The number of matching blocks around the current step.
    pub(crate) fn depth(&self, matches: fn(&StatementKind) -> bool) -> usize {
        self.program
            .blocks_around(self.step)
            .filter(|(_, head)| matches(head))
            .count()
    }

    /// The Java variables that the current step can use: those of the innermost loop and `catch` around it.
    pub(crate) fn scope(&self) -> Scope {
        let caught = nested("e", self.depth(|head| matches!(head, StatementKind::Catch { .. })));
        Scope {
            iteration: nested("i", self.depth(StatementKind::is_loop)),
            subject: nested("record", self.depth(|head| matches!(head, StatementKind::ForEachRecord { .. }))),
            exception: self.printed_exception(&caught),
        }
    }

    /// A name for an exception that differs from those of the `catch` blocks around the current step.
    pub(crate) fn new_exception(&self) -> String {
        nested("e", self.depth(|head| matches!(head, StatementKind::Catch { .. })) + 1)
    }

    /// A name for a record that differs from those of the loops around the current step.
    pub(crate) fn new_record(&self) -> String {
        nested("record", self.depth(|head| matches!(head, StatementKind::ForEachRecord { .. })) + 1)
    }

    /// The exception to print for a caught one. An admin client's futures wrap it.
    fn printed_exception(&self, exception: &str) -> String {
        if self.client.kind == ClientKind::Admin { format!("unwrap({exception})") } else { exception.to_string() }
    }

    pub(crate) fn statement(&mut self, step: &Step) {
        let scope = self.scope();
        match &step.what {
            // A script never has this statement.
            StatementKind::Java(_) => {}
            StatementKind::Repeat { .. } | StatementKind::ForEachRecord { .. } | StatementKind::RepeatUntil { .. } => {
                self.open_loop(step)
            }
            StatementKind::If { condition, .. } => {
                let condition = self.condition(condition);
                self.show(&format!("if ({condition}) {{"));
            }
            StatementKind::Else { condition: Some(condition), .. } => {
                let condition = self.condition(condition);
                self.show(&format!("}} else if ({condition}) {{"));
            }
            StatementKind::Else { condition: None, .. } => self.show("} else {"),
            StatementKind::Try { .. } => self.show_preamble("try {"),
            StatementKind::Catch { .. } => self.show(&format!("}} catch (Exception {}) {{", self.new_exception())),
            StatementKind::End { head } => self.close_block(*head as usize),
            StatementKind::Use { client } => self.use_producer(client),
            StatementKind::Crash => self.show("crash(); // Stops here: no commit, no close()."),
            StatementKind::Restart { config, after } => self.restart(config, *after),
            StatementKind::Wait(span) => self.sleep(*span),
            StatementKind::WaitFor { client } => self.wait_for(client),
            StatementKind::WaitUntil(condition) => self.wait_until(condition),
            StatementKind::Reach { label } => self.signal(label),
            StatementKind::Print(text) => self.print(text, &scope),
            StatementKind::PrintConfig { key } => {
                self.show(&format!("System.out.println({} + setting({}));", string(&format!("{key} = ")), string(key)));
            }
            StatementKind::Construct { kind, config } => self.construct(step, *kind, config),
            StatementKind::Send(send) => self.send(step, send),
            StatementKind::Await => self.await_send(),
            StatementKind::Flush => self.call(step, "producer.flush();"),
            StatementKind::Close => {
                let producer = if self.program.used_producer().is_some() { "producer.close();\n" } else { "" };
                self.call(step, &format!("{producer}{}.close();", variable(self.client.kind)));
            }
            StatementKind::Transaction(call) => self.transaction_call(step, call),
            StatementKind::Assign { topic, partition: index, from } => {
                self.show(&format!("consumer.assign(List.of({}));", partition(topic, *index)));
                self.seek(step, topic, *index, *from);
            }
            StatementKind::Seek { topic, partition, to } => self.seek(step, topic, *partition, *to),
            StatementKind::Poll(timeout) => self.poll(step, *timeout),
            StatementKind::Drain { topic } => self.drain(topic),
            StatementKind::Consumer(call) => self.consumer_call(step, call),
            StatementKind::Handle { all: true, kept } => self.handle_all(*kept),
            StatementKind::Handle { all: false, kept } => self.handle_record(*kept),
            StatementKind::Workers(call) => self.workers_call(call),
            StatementKind::Row(row) => self.insert(row),
            StatementKind::Database(call) => self.database_call(call),
            StatementKind::Admin(command) => self.admin_call(step, command),
            StatementKind::Ask { question, kept } => self.ask(step, question, *kept),
            StatementKind::Query { query, kept, until } => self.query(step, query, *kept, until.as_ref()),
            StatementKind::ProduceRaw(_) => self.leave_out(),
        }
    }

    /// The current program line without indentation and comment.
    pub(crate) fn source(&self) -> &'a str {
        let line = self.line.and_then(|line| self.program.lines.get(line as usize));
        line.map_or("", |line| crate::simulator::script::program::parse::without_comment(line).trim_start())
    }

    /// Shows a comment in place of a statement that has no translation.
    pub(crate) fn leave_out(&mut self) {
        self.show(&comment(&format!("Not possible with kafka-clients: {}", self.source())));
    }

    pub(crate) fn sleep(&mut self, span: Duration) {
        self.show(&format!("Thread.sleep({});", milliseconds(span)));
    }

    pub(crate) fn print(&mut self, template: &Template, scope: &Scope) {
        self.show(&format!("System.out.println({});", text(template, scope)));
    }

    /// Shows a blocking call. The step's `on ok` lines follow the call, and its `on error` lines go in a `catch`.
    pub(crate) fn call(&mut self, step: &Step, java: &str) {
        self.guarded(step, &mut |writer| writer.show(java));
    }

    /// Like [`Writer::call`], but the closure `write` adds the lines of the call.
    pub(crate) fn guarded(&mut self, step: &Step, write: &mut dyn FnMut(&mut Self)) {
        let catches = handles(step, On::Error);
        if catches {
            self.show_preamble("try {");
        }

        write(self);
        self.actions(step, On::Ok, &self.scope());
        if catches {
            self.catch(step, On::Error);
            self.show("}");
        }
    }

    /// Shows a `catch` clause with the step's `on` lines of one kind, without its closing brace.
    pub(crate) fn catch(&mut self, step: &Step, on: On) {
        let class = if self.client.kind == ClientKind::Admin { "Exception" } else { "RuntimeException" };
        let exception = self.new_exception();
        self.show(&format!("}} catch ({class} {exception}) {{"));
        self.actions(step, on, &Scope { exception: self.printed_exception(&exception), ..self.scope() });
    }

    /// Shows the statements of a step's `on` lines of one kind.
    pub(crate) fn actions(&mut self, step: &Step, on: On, scope: &Scope) {
        for callback in step.callbacks.iter().filter(|callback| callback.on == on) {
            self.line = Some(callback.line);
            match &callback.action {
                Action::Count(counter) => {
                    let name = self
                        .program
                        .counters
                        .get(*counter as usize)
                        .map_or("", String::as_str);
                    self.writes.push(name.to_string());
                    self.show(&format!("increment({});", string(name)));
                }
                Action::Print(text) => self.print(text, scope),
                Action::CommitSync => {
                    self.show_preamble("try {");
                    self.show("consumer.commitSync();\n} catch (KafkaException ignored) {\n}");
                }
                Action::SeekToSaved(table) => self.seek_to_saved(*table),
            }
        }
        self.line = Some(step.line);
    }
}

/// Whether the step has an `on` line of this kind.
pub(super) fn handles(step: &Step, on: On) -> bool {
    step.callbacks.iter().any(|callback| callback.on == on)
}

/// The Java variable that holds a client of this kind.
pub(super) fn variable(kind: ClientKind) -> &'static str {
    match kind {
        ClientKind::Producer => "producer",
        ClientKind::Consumer | ClientKind::ShareConsumer => "consumer",
        ClientKind::Admin | ClientKind::Raw => "admin",
    }
}

/// A record's delivery count. It is 0 for a row of `db.select`, which has none.
pub(super) fn delivery_count(record: &str) -> String {
    format!("{record}.deliveryCount().orElse((short) 0)")
}

pub(super) fn milliseconds(span: Duration) -> String {
    number(span.0.div_ceil(1000) as i64)
}

/// A `String` expression: `v{i}` becomes `"v" + i`.
pub(super) fn text(template: &Template, scope: &Scope) -> String {
    let mut parts = Vec::new();
    let mut rest = template.0.as_str();
    let mut literal = String::new();
    while let Some((before, word, after)) = next_word(rest) {
        literal += before;
        rest = after;
        // A template stores a literal `{` as a placeholder whose word is that brace.
        if word == BRACE {
            literal += BRACE;
            continue;
        }

        // If the first operand is a number, `""` goes before it, so that `+` concatenates: `"" + i + i`.
        let starts_with_number = parts.is_empty() && !is_string_placeholder(word);
        if !literal.is_empty() || starts_with_number {
            parts.push(string(&literal));
            literal.clear();
        }
        parts.push(placeholder_value(word, scope));
    }

    literal += rest;
    if !literal.is_empty() || parts.is_empty() {
        parts.push(string(&literal));
    }
    parts.join(" + ")
}

/// Whether the Java expression for a word in braces is known to be a `String`.
fn is_string_placeholder(word: &str) -> bool {
    header_name(word).is_some() || ["key", "value", "topic", "class", "message", "cause"].contains(&word)
}

/// The Java expression for a word in braces.
fn placeholder_value(word: &str, Scope { iteration, subject, exception }: &Scope) -> String {
    if let Some(modulus) = modulus(word) {
        return format!("{iteration} % {}", number(modulus.min(i64::MAX as u64) as i64));
    }
    if let Some(name) = header_name(word) {
        return field_as_text(subject, &RecordField::Header(name.to_owned()));
    }

    match word {
        "i" => iteration.clone(),
        "metadata" | "sends" | "acks" | "errors" => word.to_string(),
        "partitions" => "sorted(partitions)".to_string(),
        "partition_count" => "partitions.size()".to_string(),
        DELIVERY_COUNT => delivery_count(subject),
        "class" => format!("{exception}.getClass().getSimpleName()"),
        "message" => format!("{exception}.getMessage()"),
        "cause" => format!("causeOf({exception})"),
        _ => format!("{subject}.{word}()"),
    }
}
