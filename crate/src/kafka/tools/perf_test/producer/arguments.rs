//! The flags of kafka-producer-perf-test, and the limits of a simulated test.

use crate::basics::message::message;
use crate::kafka::broker::log_manager::random_uuid;
use crate::kafka::client::ProducerConfig;
use crate::kafka::client::exceptions::illegal_argument;
use crate::kafka::tools::console::{Console, Invocation, Properties, Step};
use crate::kafka::tools::options::{COMMAND_CONFIG, Flag, Options, PAIRS, PROPERTIES, TEXT, Usage};
use crate::kafka::tools::perf_test::payload::Payloads;
use crate::kafka::tools::perf_test::{DEFAULT_REPORTING_INTERVAL_MS, MEGABYTE, SIMULATED_RECORDS_MAX};
use crate::protocol::node::{Duration, Rng};

pub(crate) const USAGE: Usage = Usage {
    name: "producer-perf-test",
    about: "Measure a producer's throughput and latency.",
    subcommands: &[],
    flags: &[
        Flag("bootstrap-server", "HOST:PORT", "The brokers to connect to, unless bootstrap.servers is set."),
        Flag("topic", "NAME", "The topic. Required."),
        Flag("num-records", "N", "How many records to send. Required."),
        Flag("throughput", "N", "Records per second, or -1 for no limit. Required."),
        Flag("record-size", "BYTES", "Send random letters."),
        Flag("payload-monotonic", "", "Send increasing numbers."),
        Flag("payload-file", TEXT, "Send random lines of a file."),
        Flag("payload-delimiter", "TEXT", "What separates them. Default: a line break."),
        Flag("warmup-records", "N", "Also report the results without this many first records."),
        Flag("reporting-interval", "MS", "Default: 5000."),
        Flag("transactional-id", "ID", "Send in transactions."),
        Flag("transaction-duration-ms", "MS", "Commit this often. Default: 3000."),
        Flag("command-property", PAIRS, "Producer configuration."),
        COMMAND_CONFIG,
        Flag("print-metrics", "", ""),
        Flag("producer-props", PAIRS, ""),
        Flag("producer.config", PROPERTIES, ""),
    ],
    unsupported: &[],
};

const DEPRECATED: [(&str, &str); 2] = [("producer-props", "command-property"), ("producer.config", "command-config")];
const DEFAULT_TRANSACTION_MS: u64 = 3000;
const SIMULATED_BYTES_MAX: u64 = 2 * MEGABYTE;
pub(crate) const SIMULATED_DURATION_MAX: Duration = Duration::from_ms(20_000);

/// What to send, and how fast.
#[derive(Debug, Clone)]
pub(crate) struct Workload {
    pub topic: String,
    pub records: u64,
    pub warmup_records: u64,
    pub payloads: Payloads,
    /// The time from one record to the next, or 0 for no limit.
    pub interval_ns: u64,
    pub reporting_interval: Duration,
    /// How long each transaction lasts, if the test uses transactions.
    pub transaction_duration: Option<Duration>,
}

pub(crate) fn parse(invocation: &Invocation, console: &mut Console) -> Step<(Workload, Properties)> {
    let options = &invocation.options;
    if let Some(flag) = ["topic", "num-records", "throughput"]
        .iter()
        .find(|flag| !options.has(flag))
    {
        return Err(format!("argument --{flag} is required").into());
    }

    let records = positive(options, "num-records")?.unwrap_or_default();
    let warmup_records = options
        .number::<i64>("warmup-records")?
        .unwrap_or(0)
        .max(0)
        .unsigned_abs();
    if warmup_records >= records {
        return Err("The value for --warmup-records must be strictly fewer than the number of records in the test, \
                    --num-records."
            .into());
    }

    let throughput: f64 = options.required_number("throughput")?;
    let transaction_ms = positive(options, "transaction-duration-ms")?;
    let reporting_ms = positive(options, "reporting-interval")?.unwrap_or(DEFAULT_REPORTING_INTERVAL_MS);
    let payloads = Payloads::new(invocation, console)?;
    let config = config(invocation, console)?;
    let is_transactional = config.contains_key("transactional.id");
    let transaction_ms = transaction_ms.or(is_transactional.then_some(DEFAULT_TRANSACTION_MS));

    let mut workload = Workload {
        topic: options.required("topic")?.to_owned(),
        records,
        warmup_records,
        payloads,
        // The cast saturates: a negative throughput gives 0, and a throughput of 0 the maximum.
        interval_ns: (1e9 / throughput) as u64,
        reporting_interval: Duration::from_ms(reporting_ms),
        transaction_duration: transaction_ms.map(Duration::from_ms),
    };
    if invocation.environment.is_simulated {
        workload.apply_simulation_limits(console);
    }
    Ok((workload, config))
}

fn positive(options: &Options, flag: &str) -> Step<Option<u64>> {
    match options.number::<i64>(flag)? {
        Some(..=0) => Err(format!("--{flag} should be greater than zero.").into()),
        value => Ok(value.map(i64::unsigned_abs)),
    }
}

fn config(invocation: &Invocation, console: &mut Console) -> Step<Properties> {
    let Invocation { options, environment, .. } = invocation;
    let file_flags = ["command-config", "producer.config"];
    let pair_flags = ["command-property", "producer-props"];
    if !options.has("bootstrap-server")
        && options.given_among(&file_flags).is_empty()
        && options.given_among(&pair_flags).is_empty()
    {
        return Err("At least one of --bootstrap-server, --command-property, --producer-props, --producer.config or \
                    --command-config must be specified."
            .into());
    }

    for (old, new) in DEPRECATED.into_iter().filter(|(old, _)| options.has(old)) {
        if options.has(new) {
            return Err(format!("--{new} and --{old} cannot be specified together.").into());
        }
        console.println(format!(
            "Option --{old} has been deprecated and will be removed in a future version. Use --{new} instead."
        ));
    }

    if let Some(pair) = pair_flags
        .iter()
        .flat_map(|flag| options.values(flag))
        .find(|pair| !pair.contains('='))
    {
        return Err(illegal_argument(format!("Invalid property: {pair}")).into());
    }

    let mut config = invocation.client_properties(&ProducerConfig::known_keys(), &pair_flags)?;
    let setting = config.get("bootstrap.servers").map(String::as_str);
    if let Some(given) = options.value("bootstrap-server").or(setting) {
        config.insert("bootstrap.servers".into(), environment.bootstrap_servers(given)?);
    }
    config
        .entry("client.id".into())
        .or_insert_with(|| "perf-producer-client".into());

    if let Some(id) = options.value("transactional-id") {
        config.insert("transactional.id".into(), id.into());
    } else if options.has("transaction-duration-ms") {
        let id = random_uuid(&mut Rng::new(environment.seed).fork("transactional.id"));
        config
            .entry("transactional.id".into())
            .or_insert_with(|| format!("performance-producer-{id}"));
    }
    Ok(config)
}

impl Workload {
    /// Limits the bytes, records and duration of a simulated test, and prints a hint for each reduction.
    fn apply_simulation_limits(&mut self, console: &mut Console) {
        // `truncate` returns the size that was requested, before it is shortened.
        let record_bytes = self.payloads.truncate(SIMULATED_BYTES_MAX as usize) as u64;
        if record_bytes > SIMULATED_BYTES_MAX {
            console.note_reduced_test(message!("tool-perf-smaller-records", record_bytes, max = SIMULATED_BYTES_MAX));
        }

        let duration_ns = SIMULATED_DURATION_MAX.as_ms() * 1_000_000;
        self.interval_ns = self.interval_ns.min(duration_ns);
        let records_by_size = SIMULATED_BYTES_MAX / record_bytes.clamp(1, SIMULATED_BYTES_MAX);
        let records_by_time = duration_ns / self.interval_ns.max(1);
        let records_max = SIMULATED_RECORDS_MAX.min(records_by_size).min(records_by_time);

        if self.records > records_max {
            console.note_reduced_test(message!(
                "tool-perf-fewer-produced",
                wanted = self.records,
                records_max,
                limit = SIMULATED_RECORDS_MAX,
                megabytes = SIMULATED_BYTES_MAX / MEGABYTE,
                seconds = SIMULATED_DURATION_MAX.as_ms() / 1000
            ));
            self.records = records_max;
        }

        if self.warmup_records >= self.records {
            self.warmup_records = self.records / 2;
            console.note_reduced_test(message!("tool-perf-shorter-warmup", records = self.warmup_records));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kafka::tools::Environment;

    fn simulated(flags: &str) -> (Workload, Properties) {
        let line = format!("--topic t --producer-props bootstrap.servers=kafka:29092 acks=1 {flags}");
        let args: Vec<String> = line.split(' ').map(str::to_owned).collect();
        let environment = Environment { is_simulated: true, bootstrap: Some("k1:9092".into()), ..Environment::new(1) };
        let invocation = Invocation { options: Options::parse(&USAGE, &args).unwrap(), args, environment };
        parse(&invocation, &mut Console::new(0)).unwrap()
    }

    #[test]
    fn a_simulated_test_is_limited_by_count_size_and_time() {
        for (flags, records) in [
            ("--num-records 50 --record-size 100 --throughput -1", 50),
            ("--num-records 1000000 --record-size 1024 --throughput -1", 2000),
            ("--num-records 1000000 --record-size 102400 --throughput -1", 20),
            ("--num-records 1000000 --record-size 2000000000 --throughput -1", 1),
            ("--num-records 1000000 --payload-monotonic --throughput 10 --warmup-records 5000", 200),
            ("--num-records 1000000 --record-size 1 --throughput 0", 1),
        ] {
            let (workload, config) = simulated(flags);
            assert!(workload.records == records && workload.warmup_records < records, "{flags}: {workload:?}");
            assert_eq!([&config["bootstrap.servers"], &config["acks"]], ["k1:9092", "1"]);
        }
    }
}
