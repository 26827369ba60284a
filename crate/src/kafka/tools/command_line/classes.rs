//! The classes that `kafka-run-class` starts, and their packages in Kafka 4.3.0.

use super::DUMP_LOG;
use crate::kafka::tools::ToolKind;

fn simple_name(class: &str) -> &str {
    class.rsplit('.').next().unwrap_or(class)
}

/// The script that runs a class of this name, in whichever package. Some scripts are gone in Kafka 4.
pub(super) fn script_of(class: &str) -> Option<String> {
    let name = match simple_name(class) {
        "DumpLogSegments" => DUMP_LOG,
        "ConsumerOffsetChecker" => "kafka-consumer-offset-checker",
        "SimpleConsumerShell" => "kafka-simple-consumer-shell",
        "DeleteTopicCommand" => "kafka-delete-topic",
        "JmxTool" => "kafka-jmx",
        "EndToEndLatency" => "kafka-e2e-latency",
        name => {
            let kind = ToolKind::KINDS.iter().find(|kind| kind.class() == Some(name))?;
            return Some(kind.script());
        }
    };
    Some(name.to_owned())
}

/// The package of a tool's class, unless Kafka has removed the tool.
fn package_of(name: &str) -> Option<&'static str> {
    Some(match name {
        "ConsumerOffsetChecker" | "SimpleConsumerShell" | "DeleteTopicCommand" => return None,
        "ConfigCommand" => "kafka.admin",
        "StorageTool" => "kafka.tools",
        "ConsoleConsumer" | "ConsoleShareConsumer" => "org.apache.kafka.tools.consumer",
        "ConsumerGroupCommand" | "ShareGroupCommand" => "org.apache.kafka.tools.consumer.group",
        "ReassignPartitionsCommand" => "org.apache.kafka.tools.reassign",
        _ => "org.apache.kafka.tools",
    })
}

/// A tool's class that a command names in another package than Kafka has it in.
pub(crate) struct MovedClass<'a> {
    pub written: &'a str,
    pub present: String,
}

impl MovedClass<'_> {
    /// `program` has the words before a tool's arguments: its script, or `kafka-run-class` and a class.
    pub(crate) fn of<'a>(program: impl IntoIterator<Item = &'a str>) -> Option<MovedClass<'a>> {
        let written = program.into_iter().nth(1)?;
        script_of(written)?;
        let name = simple_name(written);
        let present = format!("{}.{name}", package_of(name)?);
        (present != written).then_some(MovedClass { written, present })
    }
}
