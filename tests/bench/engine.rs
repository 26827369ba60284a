//! Measures the simulator's speed in CPU time by running every experiment repeatedly. Prints one JSON object.

#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

use std::sync::Arc;

use steplog::experiment::{Experiment, Lab};
use steplog::native::experiment;
use steplog::sim::NoTrace;

/// Long enough to amortize one-time costs.
const MEASURED_SECONDS: f64 = 2.0;

fn main() {
    let experiments: Vec<Arc<Experiment>> = match experiment::all() {
        Ok(experiments) => experiments.into_iter().map(Arc::new).collect(),
        Err(error) => panic!("{error}"),
    };
    let started = cpu_seconds();
    let mut events = 0;
    let mut seed = 0;
    while cpu_seconds() - started < MEASURED_SECONDS {
        seed += 1;
        for experiment in &experiments {
            let mut lab = Lab::new(Arc::clone(experiment), Some(seed)).unwrap_or_else(|error| panic!("{error}"));
            lab.warm_up(&mut NoTrace).unwrap_or_else(|error| panic!("{error}"));
            lab.run(None, &mut NoTrace);
            events += lab.world().next_ordinal();
        }
    }
    println!("{{\"events\": {events}, \"seconds\": {}}}", cpu_seconds() - started);
}

/// On Windows, elapsed time stands in for CPU time.
#[cfg(windows)]
#[allow(clippy::disallowed_methods)]
fn cpu_seconds() -> f64 {
    std::time::UNIX_EPOCH.elapsed().unwrap_or_default().as_secs_f64()
}

#[cfg(unix)]
fn cpu_seconds() -> f64 {
    use rustix::time::{ClockId, clock_gettime};

    let time = clock_gettime(ClockId::ProcessCPUTime);
    time.tv_sec as f64 + time.tv_nsec as f64 / 1e9
}
