//! Translates a script's partitioner and interceptors to Java classes.
//!
//! A hook is one `on` line of an interceptor, such as `on send: prefix "x-"`. [`Writer::show`] adds a line to both the
//! listing and the complete program, and [`Writer::hide`] only to the latter.

use super::source::{list, pascal_case, string};
use super::writer::{Scope, Writer, text};
use crate::simulator::script::ClientKind;
use crate::simulator::script::program::plugins::{Does, Interceptor, Key, PartitionTarget, PartitionerRules, When};

impl Writer<'_> {
    /// Writes the classes, and returns the settings that name them.
    pub(crate) fn plugins(&mut self) -> Vec<String> {
        let mut settings = Vec::new();
        if let Some(partitioner) = &self.program.partitioner {
            self.partitioner(partitioner);
            settings.push("props.put(\"partitioner.class\", KeyPartitioner.class);".to_string());
        }

        let mut classes: Vec<String> = Vec::new();
        for interceptor in &self.program.interceptors {
            let stem = pascal_case(interceptor.name.trim_end_matches("Interceptor"));
            let mut class = format!("{stem}Interceptor");
            // The class gets a number if its name is taken: by an earlier class, or by Kafka's interface
            // `ProducerInterceptor` or `ConsumerInterceptor`.
            if ["Producer", "Consumer"].contains(&stem.as_str()) || classes.contains(&class) {
                class += &(classes.len() + 1).to_string();
            }
            self.interceptor(interceptor, &class);
            classes.push(class);
        }

        if !classes.is_empty() {
            settings.push(format!("props.put(\"interceptor.classes\", List.of({}.class));", classes.join(".class, ")));
        }
        settings
    }

    fn partitioner(&mut self, partitioner: &PartitionerRules) {
        self.line = Some(partitioner.line);
        self.show(
            "public static class KeyPartitioner implements Partitioner {\n\
             public int partition(String topic, Object key, byte[] keyBytes, Object value, byte[] valueBytes, \
             Cluster cluster) {",
        );

        for (line, (key, to)) in (partitioner.line + 1..).zip(&partitioner.rules) {
            let condition = match key {
                Key::Is(text) => format!("if ({}.equals(key)) ", string(text)),
                Key::BeginsWith(start) => format!("if (key != null && key.toString().startsWith({})) ", string(start)),
                Key::Null => "if (key == null) ".to_string(),
                Key::Any => String::new(),
            };
            let partition = match to {
                PartitionTarget::Partition(partition) => partition.to_string(),
                PartitionTarget::Hash(over) => {
                    let partitions = list(&mut over.iter().map(i32::to_string));
                    format!("List.of({partitions}).get(murmur2(keyBytes) % {})", over.len())
                }
            };
            self.line = Some(line);
            self.show(&format!("{condition}return {partition};"));
        }

        self.line = Some(partitioner.line);
        self.show("}");
        self.hide("public void configure(Map<String, ?> configs) {}\npublic void close() {}");
        self.show("}\n");
    }

    fn interceptor(&mut self, interceptor: &Interceptor, class: &str) {
        let is_consumer = self.client.kind == ClientKind::Consumer;
        let interface = if is_consumer { "Consumer" } else { "Producer" };
        self.line = Some(interceptor.line);
        self.show(&format!("public static class {class} implements {interface}Interceptor<String, String> {{"));
        if counts_calls(interceptor) {
            self.show("int sends, acks, errors;");
        }

        self.method(interceptor, When::Configure, "void configure(Map<String, ?> configs)", None);
        if is_consumer {
            let signature = "ConsumerRecords<String, String> onConsume(ConsumerRecords<String, String> polled)";
            self.method(interceptor, When::Consume, signature, Some("return polled;"));
            self.hide("public void onCommit(Map<TopicPartition, OffsetAndMetadata> offsets) {}");
        } else {
            let signature = "ProducerRecord<String, String> onSend(ProducerRecord<String, String> record)";
            self.method(interceptor, When::Send, signature, Some("return record;"));
            self.on_acknowledgement(interceptor);
        }

        self.method(interceptor, When::Close, "void close()", None);
        self.show("}\n");
    }

    /// Writes an interceptor's method for one event. `result` is its `return` statement, which would be unreachable
    /// after a `throw`. A method that does nothing is hidden.
    fn method(&mut self, interceptor: &Interceptor, when: When, signature: &str, result: Option<&str>) {
        let is_shown = has_body(interceptor, when);
        self.add(is_shown, &format!("public {signature} {{"));
        let throws = self.hooks(interceptor, when);
        if !throws && let Some(result) = result {
            self.add(is_shown, result);
        }
        self.add(is_shown, "}");
    }

    /// Writes `onAcknowledgement`, which has the hooks of both `on ack` and `on error`.
    fn on_acknowledgement(&mut self, interceptor: &Interceptor) {
        let has_ack_body = has_body(interceptor, When::Ack);
        let has_error_body = has_body(interceptor, When::Error);
        if !has_ack_body && !has_error_body {
            return;
        }

        self.show("public void onAcknowledgement(RecordMetadata metadata, Exception e) {");
        self.show(if has_ack_body { "if (e == null) {" } else { "if (e != null) {" });
        self.hooks(interceptor, When::Ack);
        if has_ack_body && has_error_body {
            self.show("} else {");
        }
        self.hooks(interceptor, When::Error);
        self.show("}\n}");
    }

    /// Writes the statements for one event, and returns whether the last one throws.
    fn hooks(&mut self, interceptor: &Interceptor, when: When) -> bool {
        if let Some(counter) = counter(interceptor, when) {
            self.show(counter);
        }

        let subject = match when {
            When::Send => "record",
            When::Consume => "polled",
            _ => "metadata",
        };
        // A hook is in no loop, so its iteration is always 0.
        let scope = Scope { iteration: "0".to_string(), subject: subject.to_string(), exception: "e".to_string() };
        let mut throws = false;

        for hook in interceptor.hooks.iter().filter(|hook| hook.when == when) {
            self.line = Some(hook.line);
            self.show(&match &hook.does {
                Does::Print(template) => format!("System.out.println({});", text(template, &scope)),
                Does::Throw(message) => format!("throw new RuntimeException({});", string(message)),
                Does::Prefix(prefix) => format!("record = withValue(record, {} + record.value());", string(prefix)),
                Does::Header(name, value) => {
                    format!("record.headers().add(header({}, {}));", string(name), string(value))
                }
            });
            throws = matches!(hook.does, Does::Throw(_));
            if throws {
                break;
            }
        }
        self.line = Some(interceptor.line);
        throws
    }
}

/// Whether the interceptor prints its counts when it is closed, and so needs counters.
fn counts_calls(interceptor: &Interceptor) -> bool {
    let mut on_close = interceptor.hooks.iter().filter(|hook| hook.when == When::Close);
    on_close.any(|hook| matches!(&hook.does, Does::Print(text) if text.placeholders().next().is_some()))
}

/// The statement that counts this event, if the interceptor needs one.
fn counter(interceptor: &Interceptor, when: When) -> Option<&'static str> {
    if !counts_calls(interceptor) {
        return None;
    }
    match when {
        When::Send => Some("sends++;"),
        When::Ack => Some("acks++;"),
        When::Error => Some("errors++;"),
        _ => None,
    }
}

fn has_body(interceptor: &Interceptor, when: When) -> bool {
    counter(interceptor, when).is_some() || interceptor.hooks.iter().any(|hook| hook.when == when)
}
