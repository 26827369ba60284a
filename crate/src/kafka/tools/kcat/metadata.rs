//! The parts of kcat that run as admin scripts: -L, -Q, and the consumer's initial fetch of the metadata.

use super::arguments::{Arguments, missing};
use super::error;
use super::format::json_string;
use crate::kafka::client::AdminConfig;
use crate::kafka::tools::admin::{Admin, Main, PartitionResults, Script};
use crate::kafka::tools::console::{Invocation, Properties, Step, rethrow};
use crate::kafka::tools::options::Options;
use crate::kafka::tools::table::join;
use crate::kafka::tools::{Environment, get_offsets};
use crate::protocol::node::TopicPartition;
use crate::protocol::wire::ErrorCode;
use crate::protocol::wire::messages::metadata::{MetadataResponse, MetadataResponsePartition, MetadataResponseTopic};

const TIMEOUT_MS: u64 = 5000;

/// Creates an admin script with this configuration. A script expects the flags of a Kafka tool, so the configuration is
/// passed as an invented properties file named `-X`, with the flags of kafka-get-offsets.
pub(crate) fn script(
    main: Main,
    args: &[String],
    mut config: Properties,
    mut environment: Environment,
) -> Step<Box<Script>> {
    // A script never creates a topic, so this setting is not needed.
    if config
        .get("allow.auto.create.topics")
        .is_some_and(|allow| allow == "false")
    {
        config.remove("allow.auto.create.topics");
    }
    AdminConfig::parse(&config).map_err(error)?;

    let bootstrap = config.get("bootstrap.servers").map_or("", String::as_str);
    let flags = [format!("--bootstrap-server={bootstrap}"), "--command-config=-X".to_owned()];
    let options = Options::parse(&get_offsets::USAGE, &flags)?;
    environment.property_files.insert("-X".into(), config);
    Ok(Box::new(Script::new(main, Invocation { args: args.to_vec(), options, environment })))
}

/// Requests the metadata of one topic, or else of all.
fn request(admin: &mut Admin<'_>, topic: Option<&str>) -> Step<MetadataResponse> {
    admin.timeout_ms = Some(TIMEOUT_MS);
    let response = admin.call("metadata", |attempt| attempt.metadata(topic.map(|name| [name].into_iter().collect())));
    rethrow(response, |_| error("Failed to acquire metadata: Local: Broker transport failure"))
}

/// Leaves the metadata of all topics as the script's last result.
pub(crate) fn fetch(_: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    request(admin, None).map(drop)
}

/// librdkafka's text for an error code.
pub(crate) fn error_text(code: ErrorCode) -> String {
    match code {
        ErrorCode::UNKNOWN_TOPIC_OR_PARTITION => "Broker: Unknown topic or partition".to_owned(),
        ErrorCode::LEADER_NOT_AVAILABLE => "Broker: Leader not available".to_owned(),
        _ => format!("Broker: {}", crate::kafka::client::exceptions::exception(code).message),
    }
}

/// Runs -L, which lists the brokers and the topics.
pub(crate) fn list(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let arguments = Arguments::parse(&invocation.args)?;
    let query = arguments.value('t');
    let metadata = request(admin, query)?;

    let listing = if arguments.has('J') { json_listing(&metadata, query) } else { text_listing(&metadata, query) };
    admin.console.write(listing.into_bytes());
    Ok(())
}

/// A topic's partitions, in the order of their indices.
fn sorted_partitions(topic: &MetadataResponseTopic) -> impl Iterator<Item = (usize, &MetadataResponsePartition)> {
    (0..topic.partitions.len()).filter_map(|index| {
        let entry = topic
            .partitions
            .iter()
            .find(|entry| entry.partition_index as usize == index)?;
        Some((index, entry))
    })
}

/// The output of -L. `query` is the topic of -t. The heading names the first broker as the source of the metadata.
fn text_listing(metadata: &MetadataResponse, query: Option<&str>) -> String {
    let MetadataResponse { brokers, topics, controller_id, .. } = metadata;
    let error_suffix = |code: i16, prefix: &str| match code {
        0 => String::new(),
        _ => format!("{prefix}{}", error_text(ErrorCode(code))),
    };

    let mut text = String::new();
    for (index, broker) in brokers.iter().enumerate() {
        let id = broker.node_id;
        let address = format!("{}:{}", broker.host, broker.port);
        if index == 0 {
            let name = query.unwrap_or("all topics");
            let count = brokers.len();
            text += &format!("Metadata for {name} (from broker {id}: {address}/{id}):\n {count} brokers:\n");
        }
        let role = if id == *controller_id { " (controller)" } else { "" };
        text += &format!("  broker {id} at {address}{role}\n");
    }

    text += &format!(" {} topics:\n", topics.len());
    for topic in topics {
        let name = topic.name.as_deref().unwrap_or_default();
        let error = error_suffix(topic.error_code, " ");
        text += &format!("  topic \"{name}\" with {} partitions:{error}\n", topic.partitions.len());

        for (index, entry) in sorted_partitions(topic) {
            let leader = entry.leader_id;
            let replicas = join(&entry.replica_nodes, ",");
            let isrs = join(&entry.isr_nodes, ",");
            let error = error_suffix(entry.error_code, ", ");
            text += &format!("    partition {index}, leader {leader}, replicas: {replicas}, isrs: {isrs}{error}\n");
        }
    }
    text
}

/// The output of -L -J, with the same contents as [`text_listing`].
fn json_listing(metadata: &MetadataResponse, query: Option<&str>) -> String {
    let MetadataResponse { brokers, topics, controller_id, .. } = metadata;
    let error_field = |code: i16| match code {
        0 => String::new(),
        _ => format!(r#""error":"{}","#, error_text(ErrorCode(code))),
    };
    let id_objects = |ids: &[i32]| join(ids.iter().map(|id| format!(r#"{{"id":{id}}}"#)), ",");

    let mut json = String::new();
    for (index, broker) in brokers.iter().enumerate() {
        let id = broker.node_id;
        let address = format!("{}:{}", broker.host, broker.port);
        if index == 0 {
            json += &format!(
                r#"{{"originating_broker":{{"id":{id},"name":"{address}/{id}"}},"query":{{"topic":{}}},"controllerid":{controller_id},"brokers":["#,
                json_string(Some(query.unwrap_or("*").as_bytes()))
            );
        }
        json += &format!(r#"{}{{"id":{id},"name":"{address}"}}"#, comma(index));
    }

    json += r#"],"topics":["#;
    for (index, topic) in topics.iter().enumerate() {
        let name = json_string(Some(topic.name.as_deref().unwrap_or_default().as_bytes()));
        let error = error_field(topic.error_code);
        json += &format!(r#"{}{{"topic":{name},{error}"partitions":["#, comma(index));

        for (index, entry) in sorted_partitions(topic) {
            let leader = entry.leader_id;
            let replicas = id_objects(&entry.replica_nodes);
            let isrs = id_objects(&entry.isr_nodes);
            let error = error_field(entry.error_code);
            json += &format!(
                r#"{}{{"partition":{index},{error}"leader":{leader},"replicas":[{replicas}],"isrs":[{isrs}]}}"#,
                comma(index)
            );
        }
        json += "]}";
    }
    json + "]}"
}

/// The separator before the element at `index` of a JSON array.
fn comma(index: usize) -> &'static str {
    if index == 0 { "" } else { "," }
}

/// Runs -Q, which prints the offset for each `-t TOPIC:PARTITION:TIMESTAMP`.
pub(crate) fn query(invocation: &Invocation, admin: &mut Admin<'_>) -> Step<()> {
    let arguments = Arguments::parse(&invocation.args)?;
    if !arguments.has('t') {
        return Err(missing("-t <topic>:<partition>:<offset_or_timestamp>"));
    }
    if arguments.has('J') {
        return Err(error("-J is not supported with -Q here"));
    }

    admin.timeout_ms = Some(TIMEOUT_MS);
    let failed = |why: &str| error(format!("offsets_for_times failed: {why}"));
    let mut offsets = PartitionResults::new();
    for given in arguments.values('t') {
        let (partition, timestamp) =
            parse_query(given).ok_or_else(|| error(r#"-t: expected "topic:partition:offset_or_timestamp""#))?;
        offsets.extend(rethrow(admin.list_offsets(&[partition], timestamp), |_| failed("Local: Timed out"))?);
    }

    let mut text = String::new();
    for (TopicPartition { topic, partition }, offset) in offsets {
        let offset = offset.map_err(|exception| match exception.class {
            "UnknownTopicOrPartitionException" => failed("Local: Unknown partition"),
            _ => failed(&exception.message),
        })?;
        text += &format!("{topic} [{partition}] offset {offset}\n");
    }
    admin.console.write(text.into_bytes());
    Ok(())
}

fn parse_query(text: &str) -> Option<(TopicPartition, i64)> {
    let (topic, rest) = text.split_once(':')?;
    let (partition, timestamp) = rest.split_once(':')?;
    Some((TopicPartition { topic: topic.to_owned(), partition: partition.parse().ok()? }, timestamp.parse().ok()?))
}
