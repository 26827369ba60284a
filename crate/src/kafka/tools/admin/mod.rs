//! Runs a tool that makes a sequence of admin calls.
//!
//! Such a tool is a *script*: a plain function over [`Admin`]. It stops at the first call that has no result, and runs
//! again from the top when that call can make progress. Its whole state is therefore a list of results, which a
//! keyframe can clone.
//!
//! For a script that calls A, prints a line, and calls B:
//!
//! 1. The first run starts A, and stops with [`Stop::Pending`].
//! 2. When A's response has arrived, the next run stores A's result, prints the line, starts B, and stops.
//! 3. When B's response has arrived, the last run gets A's stored result. The console is muted until B returns, so the
//!    line is not printed twice.
//!
//! A script must therefore make the same calls in the same order in every run. A call is in turn a function of the
//! responses so far ([`Attempt`]), which the [`AdminClient`] runs.

mod calls;

use std::any::Any;
use std::sync::Arc;

pub(crate) use self::calls::{Reassignments, Topic, TopicFilter};
pub(crate) use crate::kafka::client::admin::requests::{self, ConfigChange, EARLIEST, LATEST};
pub(crate) use crate::kafka::client::admin::{Attempt, Attempted, PartitionResults, check, result, retry_if_possible};

use super::console::{Console, Invocation, Step, Stop};
use crate::kafka::client::AdminConfig;
use crate::kafka::client::admin::AdminClient;
use crate::protocol::node::{At, CallId, Duration, Effect, Exception, Input, Instant, Rng};

/// The `timeout_ms` of requests that have one: the default of `request.timeout.ms`.
pub(crate) const REQUEST_TIMEOUT_MS: i32 = 30_000;

/// The function that implements a tool.
pub(crate) type Main = fn(&Invocation, &mut Admin<'_>) -> Step<()>;

/// The result of a call, with its type erased.
type Value = Arc<dyn Any + Send + Sync>;

#[derive(Debug, Clone, Default)]
struct Progress {
    /// The client, which the first call creates. From then on a call is in progress until the script ends.
    client: Option<AdminClient>,
    results: Vec<Result<Value, Exception>>,
}

/// A tool's access to the cluster and the terminal.
pub(crate) struct Admin<'a> {
    pub console: &'a mut Console,
    /// Replaces `default.api.timeout.ms`.
    pub timeout_ms: Option<u64>,
    invocation: &'a Invocation,
    progress: &'a mut Progress,
    at: At,
    /// The index in [`Progress::results`] of the next call that this run of the function makes.
    next_result: usize,
}

impl Admin<'_> {
    /// Makes an admin call. `name` is what Kafka's admin client calls it in error messages. This returns the stored
    /// result if the call has ended, and otherwise [`Stop::Pending`].
    pub(crate) fn call<T: Any + Clone + Send + Sync>(
        &mut self,
        name: &str,
        attempt: impl Fn(&mut Attempt<'_>) -> Attempted<T>,
    ) -> Step<T> {
        let result = self.call_erased(name, &|requests| Ok(Arc::new(attempt(requests)?)))?;
        result
            .downcast_ref()
            .cloned()
            .ok_or_else(|| Stop::error(format!("The call {name} is out of order.")))
    }

    /// The wall clock when the tool first reached this point. It is stored like a call's result, so every later run of
    /// the script gets the same time.
    pub(crate) fn wall_ms(&mut self) -> Step<i64> {
        let wall_ms = self.console.wall_ms;
        self.call("currentTimeMillis", |_| Ok(wall_ms))
    }

    fn call_erased(&mut self, name: &str, attempt: &dyn Fn(&mut Attempt<'_>) -> Attempted<Value>) -> Step<Value> {
        // A call without a stored result is the one in progress.
        if self.next_result == self.progress.results.len() {
            let id = CallId(self.next_result as u64);
            let timeout = self.timeout_ms.map(Duration::from_ms);
            let at = self.at;
            let result = self
                .client()?
                .poll(id, name, timeout, attempt, at)
                .ok_or(Stop::Pending)?;
            self.progress.results.push(result);
            // No earlier run has got past this call, so the output from here on is new.
            self.console.muted = false;
        }

        self.next_result += 1;
        Ok(self.progress.results[self.next_result - 1].clone()?)
    }

    fn client(&mut self) -> Step<&mut AdminClient> {
        match &mut self.progress.client {
            Some(client) => Ok(client),
            empty_slot => {
                let config = self.invocation.client_properties(&AdminConfig::known_keys(), &[])?;
                let config = AdminConfig::parse(&self.invocation.client_config(config, "adminclient-1")?)?;
                let rng = Rng::new(self.invocation.environment.seed);
                Ok(empty_slot.insert(AdminClient::new(config.connection.client_id.clone(), &config, &rng)))
            }
        }
    }
}

/// A running tool: its function, and the results of its calls so far.
#[derive(Debug, Clone)]
pub(crate) struct Script {
    main: Main,
    invocation: Arc<Invocation>,
    progress: Progress,
}

impl Script {
    pub(crate) fn new(main: Main, invocation: Invocation) -> Script {
        Script { main, invocation: Arc::new(invocation), progress: Progress::default() }
    }

    pub(crate) fn handle(&mut self, at: At, input: Input, console: &mut Console, out: &mut Vec<Effect>) {
        // The terminal's commands are not for the client.
        let mut input = if matches!(input, Input::Command(..)) { Input::Tick } else { input };
        loop {
            if let Some(client) = &mut self.progress.client {
                client.handle(at, input, out);
                if !client.needs_poll(at) {
                    return;
                }
            }

            // Run the function again. If that queues requests, loop so that the client sends them.
            self.run(at, console);
            if !self.progress.client.as_ref().is_some_and(AdminClient::has_unsent) {
                return;
            }
            input = Input::Tick;
        }
    }

    fn run(&mut self, at: At, console: &mut Console) {
        // If there is a client, this is not the first run. Everything up to the call in progress has been printed.
        console.muted = self.progress.client.is_some();
        let invocation = &*self.invocation;
        let progress = &mut self.progress;
        let result =
            (self.main)(invocation, &mut Admin { console, timeout_ms: None, invocation, progress, at, next_result: 0 });
        console.muted = false;

        match result {
            Ok(()) => console.exit(0),
            Err(stop) => console.stop(stop),
        }
    }

    /// The result of the latest call that has ended, if it succeeded.
    pub(crate) fn last_result<T: Any>(&self) -> Option<&T> {
        self.progress.results.last()?.as_ref().ok()?.downcast_ref()
    }

    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.progress.client.as_ref()?.next_timeout()
    }
}
