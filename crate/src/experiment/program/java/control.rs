//! Blocks, conditions and restarts as Java.

use super::{JavaLine, indent, java_constructor, java_string, turn};
use crate::experiment::ClientKind;
use crate::experiment::program::parse::without_comment;
use crate::experiment::program::{Program, Step, What};
use crate::node::Duration;
use crate::ordered::BTreeMap;

impl Program {
    pub(super) fn java_body(&self, kind: ClientKind) -> Vec<JavaLine> {
        let mut lines = Vec::new();
        let mut open: Vec<&What> = Vec::new();
        for step in &self.steps {
            let texts = match step.what {
                What::End { .. } => java_block_end(open.pop()),
                _ => self.java_of(step, kind, open.iter().filter(|head| head.is_loop()).count()),
            };
            lines.extend(texts.iter().map(|text| JavaLine { text: indent(open.len(), text), of: Some(step.line) }));
            if step.what.block_end().is_some() {
                open.push(&step.what);
            }
        }
        lines
    }

    pub(super) fn java_repeat_until(&self, step: &Step, depth: usize) -> String {
        let (i, condition) = (turn(depth + 1), self.java_condition(step, "until"));
        if self.lines.iter().any(|line| line.contains("{i")) {
            return format!("for (int {i} = 0; !({condition}); {i}++) {{");
        }
        format!("while (!({condition})) {{")
    }

    /// The source text after `keyword`, with Java's operators. Measures keep their names.
    pub(super) fn java_condition(&self, step: &Step, keyword: &str) -> String {
        let line = self.lines.get(step.line as usize).map_or("", |line| without_comment(line));
        let source = line.split_once(keyword).map_or("", |(_, condition)| condition.trim_end_matches(':').trim());
        let mut java = String::new();
        for (index, part) in source.split('"').enumerate() {
            let is_literal = index % 2 == 1;
            java = match java.strip_suffix(" == ") {
                Some(left) if is_literal => format!("{left}.equals({})", java_string(part)),
                _ if is_literal => java + &java_string(part),
                _ => java + &part.replace(" and ", " && ").replace(" or ", " || "),
            };
        }
        java
    }

    pub(super) fn java_restart(
        &self,
        kind: ClientKind,
        config: &BTreeMap<String, Option<String>>,
        after: Duration,
    ) -> Vec<String> {
        let delay = if after == Duration::ZERO { String::new() } else { format!(" after {} ms", after.as_ms()) };
        let mut lines = vec![format!("// A new process starts{delay}, with the original properties.")];
        lines.extend(config.iter().map(|(key, value)| match value {
            Some(value) => format!("p.put({}, {});", java_string(key), java_string(value)),
            None => format!("p.remove({});", java_string(key)),
        }));
        lines.push(java_constructor(kind).1.to_string());
        lines.extend(self.used_producer().map(java_used_producer));
        lines
    }
}

pub(super) fn java_used_producer(name: &str) -> String {
    format!("producer = new KafkaProducer<>(propertiesOf({}));", java_string(name))
}

fn java_block_end(head: Option<&What>) -> Vec<String> {
    let pause = match head {
        // `} catch` closes it.
        Some(What::Try { .. }) => return Vec::new(),
        Some(What::Repeat { every, .. }) if *every > Duration::ZERO => Some(every),
        Some(What::RepeatUntil { every, .. }) if every.as_ms() > 1 => Some(every),
        _ => None,
    };
    pause.map(|every| format!("    Thread.sleep({});", every.as_ms())).into_iter().chain(["}".to_string()]).collect()
}
