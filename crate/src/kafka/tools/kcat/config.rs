//! Translates -b, -z and librdkafka's properties into the settings of the Java client.

use super::arguments::{Arguments, missing};
use super::error;
use crate::basics::message::message;
use crate::kafka::tools::Environment;
use crate::kafka::tools::console::{Properties, Step, Stop, with_advice};

/// Properties that keep their name. The producer reads `partitioner` itself.
const SAME: &str = "acks allow.auto.create.topics auto.commit.interval.ms auto.offset.reset batch.size \
    bootstrap.servers check.crcs client.id client.rack compression.type delivery.timeout.ms enable.auto.commit \
    enable.idempotence fetch.max.bytes fetch.min.bytes group.id group.instance.id heartbeat.interval.ms \
    isolation.level linger.ms max.in.flight.requests.per.connection max.partition.fetch.bytes max.poll.interval.ms \
    metadata.max.age.ms partitioner request.timeout.ms retries retry.backoff.ms security.protocol session.timeout.ms";

/// librdkafka's name of a property, and the Java client's.
const RENAMED: [(&str, &str); 9] = [
    ("compression.codec", "compression.type"),
    ("fetch.message.max.bytes", "max.partition.fetch.bytes"),
    ("fetch.wait.max.ms", "fetch.max.wait.ms"),
    ("max.in.flight", "max.in.flight.requests.per.connection"),
    ("message.max.bytes", "max.request.size"),
    ("message.send.max.retries", "retries"),
    ("metadata.broker.list", "bootstrap.servers"),
    ("queue.buffering.max.ms", "linger.ms"),
    ("request.required.acks", "acks"),
];

pub(crate) fn properties(arguments: &Arguments, environment: &Environment) -> Step<Properties> {
    let mut config = Properties::new();
    for (letter, key) in [('b', "bootstrap.servers"), ('z', "compression.type"), ('G', "group.id")] {
        if let Some(value) = arguments.value(letter) {
            config.insert(key.into(), value.into());
        }
    }

    for pair in arguments.values('X') {
        let Some((name, value)) = pair.split_once('=') else {
            let text = format!("% Expected -X property=value, not {pair}, use -X list to display available properties");
            return Err(Stop::Error(with_advice(&text, message!("kcat-no-property-list", properties = SAME))));
        };

        let key = name.strip_prefix("topic.").unwrap_or(name);
        let key = match RENAMED.iter().find(|(librdkafka, _)| *librdkafka == key) {
            Some((_, java)) => java,
            None if SAME.split(' ').any(|same| same == key) => key,
            None => {
                let text = format!("% ERROR: No such configuration property: \"{name}\"");
                return Err(Stop::Error(with_advice(&text, message!("kcat-only-common-properties"))));
            }
        };

        let value = match (key, value) {
            ("auto.offset.reset", "smallest" | "beginning") => "earliest",
            ("auto.offset.reset", "largest" | "end") => "latest",
            ("auto.offset.reset", "error") => "none",
            ("allow.auto.create.topics", "true") => return Err(error(format!("{pair} is not supported here"))),
            _ => value,
        };
        config.insert(key.into(), value.into());
    }

    if let Some(codec) = config.get("compression.type")
        && !["none", "gzip", "snappy", "lz4", "zstd"].contains(&codec.as_str())
    {
        return Err(invalid("compression.codec", codec));
    }

    let given = config
        .get("bootstrap.servers")
        .ok_or_else(|| missing("-b <broker,..>"))?;
    let with_port = |host: &str| if host.contains(':') { host.to_owned() } else { format!("{host}:9092") };
    let given = given.split(',').map(with_port).collect::<Vec<_>>().join(",");
    config.insert("bootstrap.servers".into(), environment.bootstrap_servers(&given).map_err(Stop::Error)?);
    set_default(&mut config, "client.id", "rdkafka");
    Ok(config)
}

pub(crate) fn set_default(config: &mut Properties, key: &str, value: &str) {
    config.entry(key.into()).or_insert_with(|| value.into());
}

pub(crate) fn invalid(key: &str, value: &str) -> Stop {
    error(format!("Invalid value \"{value}\" for configuration property \"{key}\""))
}
