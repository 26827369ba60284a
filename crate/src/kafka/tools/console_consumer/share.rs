//! The flags of kafka-console-share-consumer (ConsoleShareConsumerOptions).

use super::arguments::{
    self, COMMAND_PROPERTY, FORMATTER, FORMATTER_CONFIG, KEY_DESERIALIZER, MAX_MESSAGES, SYSTEST_EVENTS, TIMEOUT_MS,
    VALUE_DESERIALIZER,
};
use super::{ConsoleConsumer, SHARE_LOGGER, UNKNOWN_ERROR};
use crate::kafka::client::{Client, ConfigError, ShareConsumerConfig};
use crate::kafka::tools::console::{Console, Invocation, Step, Stop};
use crate::kafka::tools::embedded::EmbeddedClient;
use crate::kafka::tools::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, PROPERTIES, Usage};
use crate::protocol::node::{AcknowledgeType, Command, SubscribeTo};

/// The tool's name, which is also the default of `group.id` and `client.id`.
const NAME: &str = "console-share-consumer";

pub(crate) const USAGE: Usage = Usage {
    name: NAME,
    about: "Print and acknowledge records as a member of a share group.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("topic", "NAME", "The topic."),
        Flag("group", "ID", "The share group. Default: console-share-consumer."),
        Flag("release", "", "Release each record, so that it is delivered again."),
        Flag("reject", "", "Reject each record, so that it is archived."),
        MAX_MESSAGES,
        TIMEOUT_MS,
        Flag("formatter-property", "KEY=VALUE...", "print.delivery, .key, .offset, .partition, .timestamp, .headers."),
        FORMATTER_CONFIG,
        FORMATTER,
        KEY_DESERIALIZER,
        VALUE_DESERIALIZER,
        Flag("reject-message-on-error", "", "Reject a record that cannot be formatted, and continue."),
        SYSTEST_EVENTS,
        COMMAND_PROPERTY,
        COMMAND_CONFIG,
        Flag("property", "KEY=VALUE...", ""),
        Flag("consumer-property", "KEY=VALUE...", ""),
        Flag("consumer-config", PROPERTIES, ""),
    ],
    unsupported: &[],
};

pub(crate) fn start(invocation: &Invocation, console: &mut Console) -> Step<ConsoleConsumer> {
    let options = &invocation.options;
    let topic = options.value("topic").ok_or("--topic is a required argument")?;
    let acknowledge_type = match options.given_among(&["reject", "release"])[..] {
        [] => AcknowledgeType::Accept,
        ["reject"] => AcknowledgeType::Reject,
        ["release"] => AcknowledgeType::Release,
        _ => return Err("At most one of --reject and --release may be specified.".into()),
    };
    arguments::warn_if_deprecated(invocation, console)?;

    let mut config = arguments::given_config(invocation, "consumer-config")?;
    let group = config.entry("group.id".into()).or_insert_with(|| NAME.into()).clone();
    config.insert("share.acknowledgement.mode".into(), "explicit".into());
    let settings =
        ShareConsumerConfig::parse(&invocation.client_config(config, NAME)?).map_err(|error| match error {
            ConfigError::Thrown(exception) => {
                console.log("ERROR", SHARE_LOGGER, UNKNOWN_ERROR);
                Stop::Throw(exception)
            }
            error => Stop::from(error),
        })?;

    let mut client = EmbeddedClient::new(Client::share_consumer(NAME, settings, invocation.environment.seed));
    client.call(Command::Subscribe { to: SubscribeTo::Topics(vec![topic.to_owned()]), listener: false });
    ConsoleConsumer::with_client(client, Some(group), Some(acknowledge_type), invocation, console)
}
