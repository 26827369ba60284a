//! The flags of `kafka-dump-log.sh`.

use super::decoders::Decoder;

const STRING_DECODER: &str = "org.apache.kafka.tools.api.StringDecoder";

/// Name, the placeholder of its value if it takes one, and description.
const FLAGS: [(&str, &str, &str); 14] = [
    ("--cluster-metadata-decoder", "", "Print the records of __cluster_metadata as JSON."),
    ("--deep-iteration", "", "Print a line for each record."),
    ("--files", "FILE,...", "The .log, .index, .timeindex, .txnindex, .snapshot or .checkpoint files."),
    ("--help", "", "Print this text."),
    ("--index-sanity-check", "", "Only check an index as a starting broker does."),
    ("--key-decoder-class", "CLASS", "Only Kafka's StringDecoder."),
    ("--max-bytes", "SIZE", "Read at most this many bytes of each segment."),
    ("--max-message-size", "SIZE", "Accepted and ignored: there is no limit."),
    ("--offsets-decoder", "", "Print the records of __consumer_offsets as JSON."),
    ("--print-data-log", "", "Print keys and values as text."),
    ("--skip-record-metadata", "", "Print only keys and values in a record's line."),
    ("--transaction-log-decoder", "", "Print the records of __transaction_state as JSON."),
    ("--value-decoder-class", "CLASS", "Only Kafka's StringDecoder."),
    ("--verify-index-only", "", "Check an index against its segment without printing it."),
];

/// The supported flags, for completion.
pub fn flags() -> Vec<String> {
    FLAGS.iter().map(|(name, ..)| (*name).to_owned()).collect()
}

pub(super) fn help() -> String {
    let rows = FLAGS.map(|(name, value, description)| format!("  {:<30}{description}\n", format!("{name} {value}")));
    format!(
        "Print segments, indexes and snapshots, like kafka-dump-log.sh.\n\nUsage: dump-log [OPTIONS] [FILE]...\n\n{}",
        rows.concat()
    )
}

#[derive(Debug, Default)]
pub(super) struct Options {
    pub files: Vec<String>,
    pub deep_iteration: bool,
    /// `None` prints no keys and values.
    pub decoder: Option<Decoder>,
    pub skip_record_metadata: bool,
    pub verify_index_only: bool,
    pub index_sanity_check: bool,
    pub max_bytes: Option<u64>,
}

impl Options {
    /// `None` if the user asked for help.
    pub fn parse(arguments: &[String]) -> Result<Option<Options>, String> {
        let mut options = Options::default();
        let mut arguments = arguments.iter().map(String::as_str);
        while let Some(argument) = arguments.next() {
            if !argument.starts_with('-') {
                options.files.push(argument.to_owned());
                continue;
            }
            let (flag, attached) =
                argument.split_once('=').map_or((argument, None), |(flag, value)| (flag, Some(value)));
            let mut value = || attached.or_else(|| arguments.next()).ok_or(format!("{flag} requires an argument"));
            let size = |text: &str| {
                text.parse::<u64>().map_err(|_| format!("{flag} requires a number of bytes, not '{text}'"))
            };
            match flag {
                "--help" | "-h" => return Ok(None),
                "--files" => {
                    options.files.extend(value()?.split(',').filter(|path| !path.is_empty()).map(str::to_owned))
                }
                "--deep-iteration" => options.deep_iteration = true,
                "--skip-record-metadata" => options.skip_record_metadata = true,
                "--verify-index-only" => options.verify_index_only = true,
                "--index-sanity-check" => options.index_sanity_check = true,
                "--max-bytes" => options.max_bytes = Some(size(value()?)?),
                "--max-message-size" => _ = size(value()?)?,
                "--print-data-log" => options.decode(Decoder::String),
                "--cluster-metadata-decoder" => options.decode(Decoder::ClusterMetadata),
                "--transaction-log-decoder" => options.decode(Decoder::TransactionLog),
                "--offsets-decoder" => options.decode(Decoder::Offsets),
                "--key-decoder-class" | "--value-decoder-class" => match value()? {
                    STRING_DECODER => options.decode(Decoder::String),
                    class => {
                        return Err(format!("{flag} {class} is not supported: the only class is {STRING_DECODER}"));
                    }
                },
                "--remote-log-metadata-decoder" | "--share-group-state-decoder" => {
                    return Err(format!("{flag} is not supported by steplog"));
                }
                _ => return Err(format!("{flag} is not a recognized option; --help lists them")),
            }
        }
        if options.files.is_empty() {
            return Err("Missing required argument \"[files]\"".to_owned());
        }
        Ok(Some(options))
    }

    fn decode(&mut self, decoder: Decoder) {
        self.deep_iteration = true;
        self.decoder = self.decoder.max(Some(decoder));
    }
}
