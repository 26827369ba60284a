//! Writes the body of the Java `main` for a script: the creation of its clients, its blocks, crashes and restarts.
//!
//! [`Writer::show`] adds a line to both the listing and the complete program, and [`Writer::hide`] only to the latter.
//!
//! A script is a flat list of steps. A block begins with a *head* step, such as `repeat` or `if`, and ends with an
//! `End` step. One statement can have several blocks, as `if` and `else` do. `self.step` is the index of the step that
//! is being translated, and `self.line` the script's line for it, or `None` while the Java belongs to no line.

use super::coordination::finished_label;
use super::source::{comment, nested, string};
use super::writer::{Writer, milliseconds, variable};
use crate::basics::ordered::BTreeMap;
use crate::protocol::node::Duration;
use crate::simulator::script::program::{Action, DatabaseCall, StatementKind, Step};
use crate::simulator::script::{Client, ClientKind};

const NEW_USED_PRODUCER: &str = "producer = new KafkaProducer<>(outputProps);";

impl Writer<'_> {
    /// Writes the body of `main`. `plugin_settings` are Java statements that add to the client's `props`.
    pub(crate) fn main(&mut self, plugin_settings: &[String]) {
        self.start_of_main(plugin_settings);
        self.block(0, self.program.steps.len());
        self.end_of_main();
    }

    /// Writes the settings of the script's client, and creates the client.
    fn start_of_main(&mut self, plugin_settings: &[String]) {
        self.line = None;
        self.settings("props", self.client);
        for setting in plugin_settings {
            self.show(setting);
        }
        if self.client.kind == ClientKind::Producer {
            self.track_sends("props", &self.client.name);
        }
        if self.restarts_with_overrides() {
            self.hide("var originalProps = (Properties) props.clone();");
        }
        self.create_client();
        // A program that uses a producer shows its blank line after that producer is created.
        if self.program.used_producer().is_none() {
            self.show("");
        } else {
            self.hide("");
        }
    }

    /// Finishes the work that the script has left pending, reports its results, and signals its end.
    fn end_of_main(&mut self) {
        let steps = &self.program.steps;
        self.line = None;
        if self.has_workers() {
            self.hide("workers.close();");
        }
        // Sends that nothing has awaited are flushed, unless the script ends by closing or crashing its client.
        let is_stopped = matches!(steps.last(), Some(Step { what: StatementKind::Close | StatementKind::Crash, .. }));
        if !is_stopped && self.has(|what| matches!(what, StatementKind::Send(send) if !send.awaited)) {
            self.hide("producer.flush();");
        }

        for name in &self.program.counters {
            self.hide(&format!("report(\"count\", {0}, count({0}));", string(name)));
        }
        for name in &self.program.tables {
            self.hide(&format!("report(\"table\", {0}, db.rows({0}));", string(name)));
        }
        self.signal(&finished_label(self.surroundings, &self.client.name));
    }

    /// Writes the statements that fill the `Properties` variable named `props` with the settings of `client`.
    fn settings(&mut self, props: &str, client: &Client) {
        // As in the experiment, an admin client has a short timeout, because it may send a request to a paused node.
        let timeout = if client.kind == ClientKind::Admin { ", \"request.timeout.ms\", \"2000\"" } else { "" };
        self.hide(&format!(
            "{props} = {}Props(\"client.id\", {}{timeout});",
            variable(client.kind),
            string(&client.name)
        ));
        for (key, value) in &client.config {
            self.show(&format!("{props}.put({}, {});", string(key), string(value)));
        }
    }

    fn create_client(&mut self) {
        self.show(&format!("{} = {}(props);", variable(self.client.kind), constructor(self.client.kind)));
    }

    pub(crate) fn use_producer(&mut self, name: &str) {
        match self.surroundings.client(name) {
            Some(producer) => self.settings("outputProps", producer),
            None => self.hide("outputProps = producerProps();"),
        }
        self.track_sends("outputProps", name);
        self.show(NEW_USED_PRODUCER);
        self.show("");
    }

    /// Translates the steps `start..end` of one block.
    ///
    /// In Java, a script's `crash` throws. A hidden `try` begins before the statement that can crash, and ends where
    /// the script continues: at its `restart`, or else at the end of the program.
    fn block(&mut self, start: usize, end: usize) {
        let steps = &self.program.steps;
        let mut is_try_open = false;
        let mut index = start;
        while index < end
            && let Some(step) = steps.get(index)
        {
            if is_try_open && matches!(step.what, StatementKind::Restart { .. }) {
                self.hide("} catch (Crash crash) {\n// Continues with the restart.\n}");
                is_try_open = false;
            }
            if !is_try_open && self.must_catch_crash(index, start, end) {
                self.hide("try {");
                is_try_open = true;
            }

            self.comments_above(step.line);
            self.translate_step(index);
            // If the step is a head, its block and the block's `End` follow.
            let last_translated = step.what.block_end().unwrap_or(index);
            if last_translated > index {
                self.block(index + 1, last_translated);
                self.translate_step(last_translated);
            }
            index = last_translated + 1;
        }

        if is_try_open {
            self.hide("} catch (Crash crash) {");
            self.kill();
            self.hide("}");
        }
    }

    fn translate_step(&mut self, index: usize) {
        let Some(step) = self.program.steps.get(index) else { return };
        self.step = index;
        self.line = Some(step.line);
        self.statement(step);
    }

    /// Whether the block `start..end` must catch a crash in its statement at `index`.
    ///
    /// It must if the crash is followed by a `restart` later in this block. A crash without any restart ends the
    /// program, and is caught by the outermost block.
    fn must_catch_crash(&self, index: usize, start: usize, end: usize) -> bool {
        let statement_end = self.program.statement_end(index);
        let is_crash = |step_index: &usize| {
            matches!(self.program.steps.get(*step_index), Some(Step { what: StatementKind::Crash, .. }))
        };
        let is_outermost_block = start == 0;

        let mut crashes = (index..=statement_end).filter(is_crash);
        crashes.any(|crash| match self.program.restart_after(crash) {
            Some(restart) => statement_end < restart && restart < end,
            None => is_outermost_block,
        })
    }

    /// Copies the script's comment lines that stand right above `line`.
    fn comments_above(&mut self, line: u32) {
        let lines_above = self.program.lines.get(..line as usize).unwrap_or_default();
        let is_comment = |text: &&String| text.trim_start().starts_with('#');
        let comment_count = lines_above.iter().rev().take_while(is_comment).count();
        for (index, text) in lines_above.iter().enumerate().skip(lines_above.len() - comment_count) {
            self.line = Some(index as u32);
            self.show(&comment(text.trim_start().trim_start_matches('#')));
        }
    }

    /// Writes the head of a loop. It has a counter if the loop has a count, or if its body uses `{i}`.
    pub(crate) fn open_loop(&mut self, step: &Step) {
        let depth = self.depth(StatementKind::is_loop) + 1;
        let i = nested("i", depth);
        let is_counted = self.counts_iterations(self.step);

        let java = match &step.what {
            StatementKind::Repeat { times, .. } => format!("for (int {i} = 0; {i} < {times}; {i}++) {{"),
            kind if kind.is_endless() && is_counted => {
                format!("for (int {i} = 0; !Thread.interrupted(); {i}++) {{")
            }
            kind if kind.is_endless() => "while (!Thread.interrupted()) {".to_string(),
            StatementKind::RepeatUntil { condition, .. } => {
                let unfinished = self.negated_condition(condition);
                if is_counted {
                    format!("for (int {i} = 0; {unfinished}; {i}++) {{")
                } else {
                    format!("while ({unfinished}) {{")
                }
            }
            // The remaining kind of loop is `for each record`.
            _ => {
                let record = self.new_record();
                if is_counted {
                    format!("for (int {i} = 0; {i} < records.size(); {i}++) {{\nvar {record} = records.get({i});")
                } else {
                    format!("for (var {record} : records) {{")
                }
            }
        };

        self.show(&java);
        if self.steps_of_loop(self.step).any(callback_uses_iteration) {
            self.show(&format!("int {} = {i}; // A callback needs a final variable.", nested("n", depth)));
        }
    }

    /// The steps whose innermost loop starts at `head`.
    fn steps_of_loop(&self, head: usize) -> impl Iterator<Item = &Step> {
        let innermost = |index| {
            let (loop_index, _) = self
                .program
                .blocks_around(index)
                .rfind(|(_, block)| block.is_loop())?;
            Some(loop_index)
        };
        let steps = self.program.steps.iter().enumerate();
        steps
            .filter(move |(index, _)| innermost(*index) == Some(head))
            .map(|(_, step)| step)
    }

    /// Whether the loop that starts at `head` uses `{i}`.
    pub(crate) fn counts_iterations(&self, head: usize) -> bool {
        self.steps_of_loop(head)
            .any(|step| uses_iteration(&step.what) || callback_uses_iteration(step))
    }

    /// Writes the end of the block that starts at `head`. A loop with an interval sleeps there.
    pub(crate) fn close_block(&mut self, head: usize) {
        // If the statement continues, its `} else` or `} catch` closes the block.
        if self.program.statement_end(head) > self.step {
            return;
        }

        match self.program.steps.get(head).map(|step| &step.what) {
            Some(StatementKind::Repeat { every, .. }) if *every > Duration::ZERO => self.sleep(*every),
            // A loop without a count has an interval of at least 1 ms for the simulator's sake. Java does not need
            // that.
            Some(StatementKind::RepeatUntil { every, .. }) if every.as_ms() > 1 => self.sleep(*every),
            _ => {}
        }
        self.show("}");
    }

    pub(crate) fn restart(&mut self, overrides: &BTreeMap<String, Option<String>>, after: Duration) {
        self.kill();
        match after {
            Duration::ZERO => self.show("// The application restarts."),
            _ => self.show(&format!("Thread.sleep({}); // Then the application restarts.", milliseconds(after))),
        }

        if self.restarts_with_overrides() {
            self.hide("props = (Properties) originalProps.clone();");
        }
        for (key, value) in overrides {
            self.show(&match value {
                Some(value) => format!("props.put({}, {});", string(key), string(value)),
                None => format!("props.remove({});", string(key)),
            });
        }

        self.create_client();
        if self.program.used_producer().is_some() {
            self.show(NEW_USED_PRODUCER);
        }
    }

    fn restarts_with_overrides(&self) -> bool {
        self.has(|what| matches!(what, StatementKind::Restart { config, .. } if !config.is_empty()))
    }

    /// Stops the clients as the end of their process would, and drops what the process had in memory.
    fn kill(&mut self) {
        if self.has_workers() {
            self.hide("workers.abort();");
        }

        let uses_producer = self.program.used_producer().is_some();
        if self.is_share_consumer() {
            if uses_producer {
                self.hide("kill(producer);");
            }
            self.hide("killShareConsumer();");
        } else {
            let producer = if uses_producer { ", producer" } else { "" };
            self.hide(&format!("kill({}{producer});", variable(self.client.kind)));
        }

        if self.uses_records() {
            self.hide("records = List.of();");
        }
        if !self.program.tables.is_empty() {
            self.hide("db.rollback();");
        }
    }

    /// Writes the first line of a callback, which returns if the clients are being killed: a real process that was
    /// killed would run no callback.
    pub(crate) fn skip_if_killed(&mut self) {
        if self.has(|what| matches!(what, StatementKind::Crash | StatementKind::Restart { .. })) {
            self.hide("if (killing) return;");
        }
    }
}

fn uses_iteration(what: &StatementKind) -> bool {
    match what {
        StatementKind::Send(send) => {
            let data = [&send.key, &send.value]
                .into_iter()
                .chain(send.headers.iter().map(|(_, value)| value));
            send.timestamp_counts || data.flatten().any(|datum| datum.text.uses_iteration())
        }
        StatementKind::Print(text) | StatementKind::Database(DatabaseCall::Delete { key: text, .. }) => {
            text.uses_iteration()
        }
        StatementKind::Row(row) => row.key.uses_iteration() || row.value.uses_iteration(),
        _ => false,
    }
}

fn callback_uses_iteration(step: &Step) -> bool {
    step.callbacks
        .iter()
        .any(|callback| matches!(&callback.action, Action::Print(text) if text.uses_iteration()))
}

pub(super) fn constructor(kind: ClientKind) -> &'static str {
    match kind {
        ClientKind::Producer => "new KafkaProducer<>",
        ClientKind::Consumer => "new KafkaConsumer<>",
        ClientKind::ShareConsumer => "new KafkaShareConsumer<>",
        ClientKind::Admin | ClientKind::Raw => "Admin.create",
    }
}
