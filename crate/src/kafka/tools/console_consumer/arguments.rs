//! The flags of kafka-console-consumer (ConsoleConsumerOptions), some of which the share consumer has too.

use crate::kafka::client::ConsumerConfig;
use crate::kafka::tools::console::{Console, Invocation, Properties, Step, Stop};
use crate::kafka::tools::java::java_hash_map_order;
use crate::kafka::tools::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Options, PROPERTIES, Usage};
use crate::protocol::node::{Command, Rng, SeekTo, SubscribeTo, TopicPartition};

pub(crate) const MAX_MESSAGES: Flag = Flag("max-messages", "N", "Exit after this many records.");
pub(crate) const TIMEOUT_MS: Flag = Flag("timeout-ms", "MS", "Exit after this long without a record.");
pub(crate) const FORMATTER_CONFIG: Flag = Flag("formatter-config", PROPERTIES, "Formatter properties.");
pub(crate) const FORMATTER: Flag =
    Flag("formatter", "CLASS", "Such as org.apache.kafka.tools.consumer.OffsetsMessageFormatter.");
pub(crate) const KEY_DESERIALIZER: Flag =
    Flag("key-deserializer", "CLASS", "Kafka's String, Short, Integer or Long deserializer.");
pub(crate) const VALUE_DESERIALIZER: Flag = Flag("value-deserializer", "CLASS", "The same for values.");
pub(crate) const COMMAND_PROPERTY: Flag = Flag("command-property", "KEY=VALUE...", "Consumer configuration.");
pub(crate) const SYSTEST_EVENTS: Flag = Flag("enable-systest-events", "", "Print shutdown_complete at the end.");

pub(crate) const USAGE: Usage = Usage {
    name: "console-consumer",
    about: "Print the records of a topic.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("topic", "NAME", "The topic."),
        Flag("include", "REGEX", "All topics that match, instead of --topic."),
        Flag("from-beginning", "", "Start at the earliest record if the group has no offset."),
        Flag("group", "ID", "The consumer group. Offsets are committed only with one."),
        Flag("partition", "N", "Read one partition, without a group."),
        Flag("offset", "OFFSET", "With --partition: a number, earliest or latest."),
        MAX_MESSAGES,
        TIMEOUT_MS,
        Flag("isolation-level", "LEVEL", "read_uncommitted or read_committed."),
        Flag(
            "formatter-property",
            "KEY=VALUE...",
            "print.key, .offset, .partition, .timestamp, .headers; key.separator.",
        ),
        FORMATTER_CONFIG,
        FORMATTER,
        KEY_DESERIALIZER,
        VALUE_DESERIALIZER,
        Flag("skip-message-on-error", "", "Continue after a record that cannot be formatted."),
        SYSTEST_EVENTS,
        COMMAND_PROPERTY,
        COMMAND_CONFIG,
        Flag("property", "KEY=VALUE...", ""),
        Flag("consumer-property", "KEY=VALUE...", ""),
        Flag("consumer.config", PROPERTIES, ""),
    ],
    unsupported: &[],
};

const DEPRECATED: [(&str, &str); 4] = [
    ("consumer-property", "command-property"),
    ("consumer.config", "command-config"),
    ("consumer-config", "command-config"),
    ("property", "formatter-property"),
];

/// The calls that choose what to read.
pub(crate) fn subscription(options: &Options) -> Step<Vec<Command>> {
    let partition = options.number("partition")?;
    let topic = options.value("topic");
    let to = match (topic, options.value("include")) {
        (Some(topic), None) => SubscribeTo::Topics(vec![topic.to_owned()]),
        (None, Some(pattern)) => SubscribeTo::ClientPattern(pattern.to_owned()),
        _ => return Err("Exactly one of the following arguments is required: [topic], [include]".into()),
    };

    if let Some(partition) = partition {
        let Some(topic) = topic else { return Err("The topic is required when partition is specified.".into()) };
        let partition = TopicPartition { topic: topic.to_owned(), partition };
        let assign = Command::Assign { partitions: vec![partition.clone()] };
        return Ok(vec![assign, Command::Seek { partition, to: offset(options)? }]);
    }

    if options.has("offset") {
        return Err("The partition is required when offset is specified.".into());
    }
    Ok(vec![Command::Subscribe { to, listener: false }])
}

fn offset(options: &Options) -> Step<SeekTo> {
    let from_beginning = options.has("from-beginning");
    let Some(offset) = options.value("offset") else {
        return Ok(if from_beginning { SeekTo::Beginning } else { SeekTo::End });
    };
    if from_beginning {
        return Err("Options from-beginning and offset cannot be specified together.".into());
    }

    match (offset.to_ascii_lowercase().as_str(), offset.parse()) {
        ("earliest", _) => Ok(SeekTo::Beginning),
        ("latest", _) => Ok(SeekTo::End),
        (_, Ok(offset @ 0..)) => Ok(SeekTo::Offset(offset)),
        _ => Err(Stop::from(format!(
            "The provided offset value '{offset}' is incorrect. Valid values are 'earliest', 'latest', or a \
             non-negative long."
        ))),
    }
}

pub(crate) fn warn_if_deprecated(invocation: &Invocation, console: &mut Console) -> Step<()> {
    for (old, new) in DEPRECATED {
        if invocation.uses_deprecated(old, new)? {
            console.println(format!(
                "Option --{old} is deprecated and will be removed in a future version. Use --{new} instead."
            ));
        }
    }
    Ok(())
}

/// The client's properties, with `--group` as `group.id`. `old_file_flag` is the former name of `--command-config`.
pub(crate) fn given_config(invocation: &Invocation, old_file_flag: &str) -> Step<Properties> {
    let mut config =
        invocation.client_properties(&ConsumerConfig::known_keys(), &["command-property", "consumer-property"])?;
    let Some(flag) = invocation.options.value("group") else { return Ok(config) };

    let replaced = config.insert("group.id".into(), flag.into());
    // `--group` conflicts with a different `group.id` in the properties.
    if let Some(property) = replaced
        && property != flag
    {
        let ids = java_hash_map_order([flag.to_owned(), property], |id| id).join("', '");
        return Err(Stop::from(format!(
            "The group ids provided in different places (directly using '--group', via '--consumer-property', or via \
             '--{old_file_flag}') do not match. Detected group ids: '{ids}'"
        )));
    }
    Ok(config)
}

pub(crate) fn config(invocation: &Invocation) -> Step<Properties> {
    let options = &invocation.options;
    let mut config = given_config(invocation, "consumer.config")?;

    // Without a group, the tool invents one, and by default commits no offsets for it.
    if !config.contains_key("group.id") {
        config
            .entry("enable.auto.commit".into())
            .or_insert_with(|| "false".into());
        let number = Rng::new(invocation.environment.seed).fork("group").below(100_000);
        config.insert("group.id".into(), format!("console-consumer-{number}"));
    } else if options.has("partition") {
        return Err("Options group and partition cannot be specified together.".into());
    }

    if options.has("from-beginning") {
        let reset = config
            .entry("auto.offset.reset".into())
            .or_insert_with(|| "earliest".into());
        if reset != "earliest" {
            return Err(Stop::error(format!(
                "Can't simultaneously specify --from-beginning and 'auto.offset.reset={reset}', please remove one option"
            )));
        }
    }

    if let Some(level) = options.value("isolation-level") {
        config.insert("isolation.level".into(), level.into());
    }
    invocation.client_config(config, "console-consumer")
}
