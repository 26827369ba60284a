//! Statements that try out a listing which has nothing to run.

use serde::Serialize;

use crate::java::{ItemKind, Outline, Usage};
use crate::message::{Message, message};

const DEMOS_MAX: usize = 4;
const STATEMENTS: &str = include_str!("Demo.java");
/// Each interface, the variable of [`STATEMENTS`] that configures it, and its key.
const PLUGINS: [(&str, &str, &str); 3] = [
    ("org.apache.kafka.clients.producer.Partitioner", "senderSettings", "partitioner.class"),
    ("org.apache.kafka.clients.producer.ProducerInterceptor", "senderSettings", "interceptor.classes"),
    ("org.apache.kafka.clients.consumer.ConsumerInterceptor", "readerSettings", "interceptor.classes"),
];

#[derive(Debug, Clone, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
pub(crate) struct Demo {
    /// Of its button.
    pub label: Message,
    /// To be added to what is supplied.
    pub code: String,
}

pub(super) fn demos(outline: &Outline<'_>, usage: &Usage) -> Vec<Demo> {
    let mut demos = Vec::new();
    for class in &usage.classes {
        let name = class.name.rsplit('.').next().unwrap_or_default();
        let plugin = PLUGINS
            .iter()
            .find(|(interface, ..)| class.string_supertypes.iter().any(|it| it == interface));
        if let Some((_, variable, key)) = plugin.filter(|_| outline.classes().any(|top| top == name)) {
            let code = STATEMENTS.replace("// PLUGIN", &format!("{variable}.put(\"{key}\", {name}.class.getName());"));
            demos.push(Demo { label: message!("fragment-demo-plugin", name), code });
        }
    }
    for item in outline
        .top_level()
        .filter(|it| it.kind == ItemKind::Method && !outline.parts[outline.part_at(it.at)].is_setup)
    {
        let name = item.name;
        if outline.has(&["void", name, "(", ")"]) && usage.references.iter().all(|it| it.declared_at != Some(item.at)) {
            demos.push(Demo { label: message!("fragment-demo-method", name), code: format!("{name}();\n") });
        }
    }
    demos.truncate(DEMOS_MAX);
    demos
}
