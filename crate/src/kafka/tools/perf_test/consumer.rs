//! kafka-consumer-perf-test (ConsumerPerformance).
//!
//! The test polls until it has the requested number of records, or has had none for `--timeout`. It prints one line for
//! the whole test, or with `--show-detailed-stats` one line for each reporting interval, which is called a *window*.

use super::{DEFAULT_REPORTING_INTERVAL_MS, MEGABYTE, SIMULATED_RECORDS_MAX, decimal, print_hints, rate};
use crate::basics::message::message;
use crate::kafka::client::ConsumerConfig;
use crate::kafka::tools::console::{Console, Invocation, Properties, Step, Stop};
use crate::kafka::tools::embedded::EmbeddedClient;
use crate::kafka::tools::options::{BOOTSTRAP_SERVER, COMMAND_CONFIG, Flag, Options, PROPERTIES, Usage};
use crate::kafka::tools::{datetime, java};
use crate::protocol::node::{
    At, CallId, Command, ConsumerRecord, Duration, Effect, Input, Instant, Now, RebalanceEvent, Reply, Rng, SubscribeTo,
};

pub(crate) const USAGE: Usage = Usage {
    name: "consumer-perf-test",
    about: "Measure a consumer's throughput.",
    subcommands: &[],
    flags: &[
        BOOTSTRAP_SERVER,
        Flag("topic", "NAME", "The topic."),
        Flag("include", "REGEX", "All topics that match, instead of --topic."),
        Flag("num-records", "N", "How many records to read. Required."),
        Flag("group", "ID", "The consumer group. Default: a new one."),
        Flag("from-latest", "", "Start at the end if the group has no offset."),
        Flag("timeout", "[MS]", "Exit after this long without a record. Default: 10000."),
        Flag("fetch-size", "BYTES", "Sets max.partition.fetch.bytes."),
        Flag("socket-buffer-size", "BYTES", "Sets receive.buffer.bytes."),
        Flag("show-detailed-stats", "", "Report each interval instead of the total."),
        Flag("reporting-interval", "MS", "Default: 5000."),
        Flag("date-format", "PATTERN", "Default: yyyy-MM-dd HH:mm:ss:SSS."),
        Flag("hide-header", "", "Omit the names of the columns."),
        Flag("command-property", "KEY=VALUE...", "Consumer configuration."),
        COMMAND_CONFIG,
        Flag("print-metrics", "", ""),
        Flag("messages", "N", ""),
        Flag("consumer.config", PROPERTIES, ""),
    ],
    unsupported: &[],
};

const DEPRECATED: [(&str, &str); 2] = [("messages", "num-records"), ("consumer.config", "command-config")];
const DEFAULT_TIMEOUT_MS: u64 = 10_000;
const DEFAULT_DATE_FORMAT: &str = "yyyy-MM-dd HH:mm:ss:SSS";
const POLL_TIMEOUT_MAX: Duration = Duration::from_ms(60_000);
const CLOSE_TIMEOUT: Duration = Duration::from_ms(30_000);
/// How many decimal places the amounts and rates have.
const DECIMALS: u32 = 4;

/// What was consumed since `start`.
#[derive(Debug, Clone, Default)]
struct Counts {
    start: Instant,
    records: u64,
    bytes: u64,
    rebalance_ms: u64,
}

#[derive(Debug, Clone)]
pub(crate) struct ConsumerPerfTest {
    pub client: EmbeddedClient,
    records_wanted: u64,
    timeout: Duration,
    /// The interval of the reports. Only `--show-detailed-stats` has any.
    reporting_interval: Option<Duration>,
    date_format: String,
    start_wall_ms: i64,
    /// The counts since the start.
    total: Counts,
    /// The counts since the last report.
    window: Counts,
    last_record_at: Instant,
    assigned_partitions: usize,
    /// When the rebalance listener was last called. The time until the next assignment counts as rebalancing, if the
    /// consumer has no partitions meanwhile.
    rebalance_start: Instant,
    closing: Option<CallId>,
}

impl ConsumerPerfTest {
    pub(crate) fn new(invocation: &Invocation, now: Instant, console: &mut Console) -> Step<ConsumerPerfTest> {
        let Invocation { options, environment, .. } = invocation;
        options.require("bootstrap-server")?;

        let to = match one_of(options, ["topic", "include"])? {
            "topic" => SubscribeTo::Topics(vec![options.required("topic")?.to_owned()]),
            _ => SubscribeTo::ClientPattern(options.required("include")?.to_owned()),
        };
        let count_flag = one_of(options, ["messages", "num-records"])?;
        let mut records_wanted = options.required_number(count_flag)?;
        options.forbid_together("consumer.config", &["command-config"])?;

        let reporting_ms = options
            .number("reporting-interval")?
            .unwrap_or(DEFAULT_REPORTING_INTERVAL_MS);
        if reporting_ms == 0 {
            return Err("Reporting interval must be greater than 0.".into());
        }
        let timeout = Duration::from_ms(options.number("timeout")?.unwrap_or(DEFAULT_TIMEOUT_MS));
        let date_format = date_format(options)?;

        let settings = ConsumerConfig::parse(&config(invocation)?)?;
        for (old, new) in DEPRECATED.into_iter().filter(|(old, _)| options.has(old)) {
            console.println(format!("Warning: --{old} is deprecated. Use --{new} instead."));
        }

        if environment.is_simulated && records_wanted > SIMULATED_RECORDS_MAX {
            console.note_reduced_test(message!(
                "tool-perf-fewer-consumed",
                records_wanted,
                max = SIMULATED_RECORDS_MAX
            ));
            records_wanted = SIMULATED_RECORDS_MAX;
        }
        print_hints(invocation, console);

        let is_detailed = options.has("show-detailed-stats");
        if !options.has("hide-header") {
            console.println(format!(
                "{}, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, \
                 fetch.MB.sec, fetch.nMsg.sec",
                if is_detailed { "time, threadId" } else { "start.time, end.time" }
            ));
        }

        let mut client = EmbeddedClient::consumer(USAGE.name, settings, environment.seed);
        client.set_group_timeout(Some(timeout));
        client.call(Command::Subscribe { to, listener: true });
        client.call(Command::Poll { timeout: Duration::ZERO });
        let counts = Counts { start: now, ..Counts::default() };
        Ok(ConsumerPerfTest {
            client,
            records_wanted,
            timeout,
            reporting_interval: is_detailed.then_some(Duration::from_ms(reporting_ms)),
            date_format,
            start_wall_ms: console.wall_ms,
            total: counts.clone(),
            window: counts,
            last_record_at: now,
            assigned_partitions: 0,
            rebalance_start: now,
            closing: None,
        })
    }

    pub(crate) fn handle(&mut self, at: At, input: Input, console: &mut Console, out: &mut Vec<Effect>) {
        if !matches!(input, Input::Command(..)) {
            self.client.handle(at, input, out);
        }

        while let Some((call, reply)) = self.client.next_reply(at, out) {
            match reply {
                Reply::Rebalance { event, partitions } => self.on_rebalance(at.now.mono, event, partitions.len()),
                _ if self.closing == Some(call) => console.exit(0),
                Reply::Polled { records, .. } => self.on_records(at.now, &records, console),
                Reply::Failed(exception) => {
                    console.stop(Stop::error(format!("{}\n{}", exception.message, java::stack_trace(&exception))));
                    return;
                }
                _ => {}
            }
        }
    }

    fn on_rebalance(&mut self, now: Instant, event: RebalanceEvent, partitions: usize) {
        if event == RebalanceEvent::Assigned {
            if self.assigned_partitions == 0 {
                let elapsed_ms = now.since(self.rebalance_start).as_ms();
                self.total.rebalance_ms += elapsed_ms;
                self.window.rebalance_ms += elapsed_ms;
            }
            self.assigned_partitions += partitions;
        } else {
            self.assigned_partitions = self.assigned_partitions.saturating_sub(partitions);
        }
        self.rebalance_start = now;
        self.client.call(Command::ListenerReturned);
    }

    /// Counts the records of a poll. Then it polls again, or ends the test.
    fn on_records(&mut self, now: Now, records: &[ConsumerRecord], console: &mut Console) {
        for record in records {
            self.count(record, now.mono);
            self.report_window_if_due(now, console);
        }

        let is_complete = self.total.records >= self.records_wanted;
        let deadline = self.last_record_at + self.timeout;
        if is_complete || now.mono >= deadline {
            self.finish(now, console);
            return;
        }

        // The client counts in whole milliseconds, so round up.
        let left = deadline.since(now.mono) + Duration::from_ms(1);
        self.client
            .call(Command::Poll { timeout: left.min(POLL_TIMEOUT_MAX) });
    }

    fn count(&mut self, record: &ConsumerRecord, now: Instant) {
        self.last_record_at = now;
        let bytes: usize = record.key.iter().chain(&record.value).map(|bytes| bytes.len()).sum();
        for counts in [&mut self.total, &mut self.window] {
            counts.records += 1;
            counts.bytes += bytes as u64;
        }
    }

    /// Prints the window's line and starts the next window, if the reporting interval has passed.
    fn report_window_if_due(&mut self, now: Now, console: &mut Console) {
        let Some(interval) = self.reporting_interval else { return };
        if now.mono < self.window.start + interval {
            return;
        }

        let time = datetime::format_as(&self.date_format, now.wall_ms);
        let thread_id = 0;
        console.println(format!("{time}, {thread_id}, {}", self.columns(&self.window, now.mono)));
        self.window = Counts { start: now.mono, ..Counts::default() };
    }

    /// Prints the summary, and closes the consumer.
    fn finish(&mut self, now: Now, console: &mut Console) {
        if self.total.records < self.records_wanted {
            console.println(format!(
                "WARNING: Exiting before consuming the expected number of records: timeout ({} ms) exceeded. You can \
                 use the --timeout option to increase the timeout.",
                self.timeout.as_ms()
            ));
        }
        if self.reporting_interval.is_none() {
            let [start, end] = [self.start_wall_ms, now.wall_ms].map(|ms| datetime::format_as(&self.date_format, ms));
            console.println(format!("{start}, {end}, {}", self.columns(&self.total, now.mono)));
        }
        self.closing = Some(self.client.call(Command::Close { timeout: CLOSE_TIMEOUT }));
    }

    /// The columns of a report after its time. The amounts are always those since the start, whereas the rates and the
    /// durations are those of `counts`.
    fn columns(&self, counts: &Counts, now: Instant) -> String {
        let elapsed_ms = now.since(counts.start).as_ms();
        let fetch_ms = elapsed_ms.saturating_sub(counts.rebalance_ms);
        // Without any fetch time, the report of an interval prints a rate of 0, and the total prints NaN or Infinity.
        let fetch_rate = |amount, unit| match fetch_ms {
            0 if self.reporting_interval.is_some() => decimal(0, 1, DECIMALS),
            _ => rate(amount, unit, fetch_ms, DECIMALS),
        };

        let megabytes = decimal(self.total.bytes.into(), MEGABYTE.into(), DECIMALS);
        let megabyte_rate = rate(counts.bytes, MEGABYTE, elapsed_ms, DECIMALS);
        let records = self.total.records;
        let record_rate = rate(counts.records, 1, elapsed_ms, DECIMALS);
        let rebalance_ms = counts.rebalance_ms;
        let fetch_megabyte_rate = fetch_rate(counts.bytes, MEGABYTE);
        let fetch_record_rate = fetch_rate(counts.records, 1);
        format!(
            "{megabytes}, {megabyte_rate}, {records}, {record_rate}, {rebalance_ms}, {fetch_ms}, \
             {fetch_megabyte_rate}, {fetch_record_rate}"
        )
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.client.next_timeout()
    }
}

fn date_format(options: &Options) -> Step<String> {
    let pattern = options.value("date-format").unwrap_or(DEFAULT_DATE_FORMAT);
    // A letter that remains after formatting belongs to an unsupported field.
    if datetime::format_as(pattern, 0).contains(|c: char| c.is_ascii_alphabetic()) {
        return Err("--date-format supports only the fields yyyy, MM, dd, HH, mm, ss and SSS.".into());
    }
    Ok(pattern.to_owned())
}

/// The one of two flags that is given.
fn one_of(options: &Options, flags: [&'static str; 2]) -> Step<&'static str> {
    match options.given_among(&flags)[..] {
        [flag] => Ok(flag),
        _ => Err(format!("Exactly one of the following arguments is required: [{}], [{}]", flags[0], flags[1]).into()),
    }
}

fn config(invocation: &Invocation) -> Step<Properties> {
    let options = &invocation.options;
    let mut config = invocation.client_properties(&ConsumerConfig::known_keys(), &["command-property"])?;
    let group = format!("perf-consumer-{}", Rng::new(invocation.environment.seed).fork("group").below(100_000));
    for (key, value) in [
        ("group.id", options.value("group").unwrap_or(&group)),
        ("receive.buffer.bytes", options.value("socket-buffer-size").unwrap_or("2097152")),
        ("max.partition.fetch.bytes", options.value("fetch-size").unwrap_or("1048576")),
        ("auto.offset.reset", if options.has("from-latest") { "latest" } else { "earliest" }),
        ("check.crcs", "false"),
    ] {
        config.insert(key.into(), value.into());
    }
    invocation.client_config(config, "perf-consumer-client")
}
