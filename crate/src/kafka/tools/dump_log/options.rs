//! The flags of `kafka-dump-log.sh`.

use super::decoders::Decoder;
use crate::basics::message::{Message, message};
use crate::kafka::tools::options::{self, Flag, Usage};
use crate::kafka::tools::record_types::Coordinator;

const STRING_DECODER: &str = "org.apache.kafka.tools.api.StringDecoder";

pub(super) const USAGE: Usage = Usage {
    name: "dump-log",
    about: "Print segments, indexes and snapshots. Files may also be given as plain arguments.",
    subcommands: &[],
    flags: &[
        Flag("files", "FILE,...", "The .log, .index, .timeindex, .txnindex, .snapshot or .checkpoint files."),
        Flag("deep-iteration", "", "Print a line for each record."),
        Flag("print-data-log", "", "Print keys and values as text."),
        Flag("offsets-decoder", "", "Print the records of __consumer_offsets as JSON."),
        Flag("transaction-log-decoder", "", "Print the records of __transaction_state as JSON."),
        Flag("cluster-metadata-decoder", "", "Print the records of __cluster_metadata as JSON."),
        Flag("share-group-state-decoder", "", "Print the records of __share_group_state as JSON."),
        Flag("skip-record-metadata", "", "Print only keys and values in a record's line."),
        Flag("max-bytes", "SIZE", "Read at most this many bytes of each segment."),
        Flag("verify-index-only", "", "Check an index against its segment without printing it."),
        Flag("index-sanity-check", "", "Only check an index as a starting broker does."),
        Flag("key-decoder-class", "CLASS", "Only Kafka's StringDecoder."),
        Flag("value-decoder-class", "CLASS", "Only Kafka's StringDecoder."),
        Flag("max-message-size", "SIZE", "Ignored: there is no limit."),
    ],
    unsupported: &["remote-log-metadata-decoder"],
};

/// The flags that choose a decoder. If several are given, Kafka uses the first in this order.
const DECODERS: [(&str, Decoder); 7] = [
    ("offsets-decoder", Decoder::Coordinator(Coordinator::Group)),
    ("transaction-log-decoder", Decoder::Coordinator(Coordinator::Transaction)),
    ("cluster-metadata-decoder", Decoder::ClusterMetadata),
    ("share-group-state-decoder", Decoder::Coordinator(Coordinator::Share)),
    ("print-data-log", Decoder::String),
    ("key-decoder-class", Decoder::String),
    ("value-decoder-class", Decoder::String),
];

/// The supported flags, for completion.
pub(crate) fn flags() -> Vec<String> {
    USAGE.words()
}

/// Fails unless Kafka's own tool would use all of these arguments. It takes no plain paths, and ignores a stray word.
pub(crate) fn check_arguments(arguments: &[String]) -> Result<(), Message> {
    options::Options::parse(&USAGE, arguments).map(drop)
}

/// Parses the arguments, with each plain path as one more `--files`.
pub(super) fn parse(arguments: &[String]) -> Result<options::Options, Message> {
    let mut with_flags = Vec::new();
    let mut expects_value = false;
    for argument in arguments {
        let name = argument.trim_start_matches('-');
        let is_flag = name != argument;
        with_flags.push(if is_flag || expects_value { argument.clone() } else { format!("--files={argument}") });

        // The next argument is a value, and not a path, if this flag takes one. The flag may be abbreviated.
        let takes_value = |Flag(flag, value, _): &Flag| flag.starts_with(name) && !value.is_empty();
        expects_value = is_flag && USAGE.flags.iter().any(takes_value);
    }

    options::Options::parse(&USAGE, &with_flags)
}

#[derive(Debug)]
pub(super) struct Options {
    pub files: Vec<String>,
    pub deep_iteration: bool,
    /// The decoder of keys and values. Without one, they are not printed.
    pub decoder: Option<Decoder>,
    pub skip_record_metadata: bool,
    pub verify_index_only: bool,
    pub index_sanity_check: bool,
    pub max_bytes: Option<u64>,
}

impl Options {
    pub(crate) fn of(given: &options::Options) -> Result<Options, Message> {
        for flag in ["key-decoder-class", "value-decoder-class"] {
            if let Some(class) = given.value(flag).filter(|class| *class != STRING_DECODER) {
                return Err(message!("tool-unsupported-decoder", flag, class, supported = STRING_DECODER));
            }
        }

        given.required("files").map_err(Message::verbatim)?;
        let files = given.values("files").into_iter().flat_map(|list| list.split(','));
        let decoder = DECODERS
            .into_iter()
            .find(|(flag, _)| given.has(flag))
            .map(|(_, decoder)| decoder);

        Ok(Options {
            files: files.filter(|path| !path.is_empty()).map(str::to_owned).collect(),
            deep_iteration: given.has("deep-iteration") || decoder.is_some(),
            decoder,
            skip_record_metadata: given.has("skip-record-metadata"),
            verify_index_only: given.has("verify-index-only"),
            index_sanity_check: given.has("index-sanity-check"),
            max_bytes: given.number("max-bytes").map_err(Message::verbatim)?,
        })
    }
}
