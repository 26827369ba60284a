//! Demos: generated statements that let the reader try out a listing which only declares classes or methods.

use serde::Serialize;

use crate::basics::message::{Message, message};
use crate::java::{ItemKind, Outline, Usage};

const DEMOS_MAX: usize = 4;
const STATEMENTS: &str = include_str!("Demo.java");
/// Each kind of plugin: its interface, the variable in [`STATEMENTS`] with the settings of its client, and the key that
/// installs it.
const PLUGINS: [(&str, &str, &str); 3] = [
    ("org.apache.kafka.clients.producer.Partitioner", "senderSettings", "partitioner.class"),
    ("org.apache.kafka.clients.producer.ProducerInterceptor", "senderSettings", "interceptor.classes"),
    ("org.apache.kafka.clients.consumer.ConsumerInterceptor", "readerSettings", "interceptor.classes"),
];

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Demo {
    /// The label of the demo's button.
    pub label: Message,
    /// The statements, which are added to the listing's supplied code.
    pub code: String,
}

/// A demo for each plugin class, and for each `void` method without parameters that nothing calls.
pub(super) fn demos(outline: &Outline<'_>, usage: &Usage) -> Vec<Demo> {
    let mut demos = Vec::new();
    for class in &usage.classes {
        let name = class.name.rsplit('.').next().unwrap_or_default();
        let plugin = PLUGINS
            .iter()
            .find(|(interface, ..)| class.string_supertypes.iter().any(|supertype| supertype == interface));
        if let Some((_, variable, key)) = plugin
            && outline.classes().any(|top| top == name)
        {
            let code = STATEMENTS.replace("// PLUGIN", &format!("{variable}.put(\"{key}\", {name}.class.getName());"));
            demos.push(Demo { label: message!("fragment-demo-plugin", name), code });
        }
    }

    for item in outline.top_level() {
        if item.kind != ItemKind::Method || outline.parts[outline.part_at(item.at)].is_setup {
            continue;
        }

        let name = item.name;
        let is_called = || {
            usage
                .references
                .iter()
                .any(|reference| reference.declared_at == Some(item.at))
        };
        if outline.has(&["void", name, "(", ")"]) && !is_called() {
            demos.push(Demo { label: message!("fragment-demo-method", name), code: format!("{name}();\n") });
        }
    }

    demos.truncate(DEMOS_MAX);
    demos
}
