//! Runs Java programs in real time. Unlike an experiment, they use any cluster as it is: its settings are not compared
//! with expected ones, and topic names get no suffix.

use std::path::Path;

use super::director::{Director, unless_interrupted};
use super::hooks::{ExternalCluster, Hooks};
use super::processes::{self, Processes};
use super::progress::Progress;
use super::{RunModeError, block_on, proxies};
use crate::native::shell::Clock;
use crate::presentation::commands::java_run::{JavaRun, Print};
use crate::simulator::runner::Programs;

/// Runs the programs on our own nodes, which are started from the binary at `steplog`. Returns them after their end.
pub(crate) fn on_processes(run: &JavaRun, steplog: &Path, print: Print<'_>) -> Result<Programs, RunModeError> {
    let progress = Progress::start("starting the nodes");
    block_on(async {
        let clock = Clock::starting_now();
        let programs = run.create_programs(clock.epoch_ms());
        let experiment = programs.experiment().clone();
        let ports = processes::ports(&experiment)?;
        let proxies = proxies(&experiment, |node, role| Some(ports.address(node, role)), clock).await?;
        let (mut cluster, mut events) = Processes::start(&experiment, clock, steplog, ports, &proxies)?;

        let ran = async {
            unless_interrupted(cluster.wait_until_all_serve(&mut events)).await?;
            let director = Director::new(programs, experiment.seed, clock);
            director
                .run_java(&mut cluster, proxies, &mut events, progress, print)
                .await
        };
        let ran = ran.await;
        cluster.shut_down().await;
        ran
    })
}

/// Runs the programs against the cluster at `address`. Returns them after their end.
pub(crate) fn on_cluster(run: &JavaRun, address: &str, print: Print<'_>) -> Result<Programs, RunModeError> {
    let progress = Progress::start("connecting to the cluster");
    block_on(async {
        let clock = Clock::starting_now();
        let programs = run.create_programs(clock.epoch_ms());
        let experiment = programs.experiment().clone();
        let (mut cluster, mut events) =
            unless_interrupted(ExternalCluster::reach(clock, address, Hooks::default())).await?;
        let proxies = proxies(&experiment, |node, _| cluster.address(node), clock).await?;

        let director = Director::new(programs, experiment.seed, clock);
        director
            .run_java(&mut cluster, proxies, &mut events, progress, print)
            .await
    })
}
