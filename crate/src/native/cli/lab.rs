//! `steplog lab`: serves the site, runs the page's scenarios on real processes, and with `--listen` serves a cluster.

use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};

use super::{BIND_ADVICE, Outcome, print, topics};
use crate::commands::input_kind::InputKind;
use crate::gateway::AddressOptions;
use crate::native::lab::LabServer;
use crate::native::lab::live::{BROKERS, Host, start_cluster};
use crate::native::os::StopSignals;
use crate::native::server_settings::split_argument;
use crate::node::NewTopic;

const HOW_TO_GET_THE_SITE: &str = "Get it in one of two ways:
  npm install PATH_OR_URL   # steplog's npm package; then: steplog lab --site node_modules/steplog/dist/site
  npm run build             # in a checkout of steplog; then: steplog lab --site CHECKOUT/www/dist";

const LIVE_NOTICE: &str = "Data is kept in memory and is lost on exit.";

/// The highest port for the first broker, because the other brokers take the ports after it.
const FIRST_PORT_MAX: i64 = u16::MAX as i64 + 1 - BROKERS as i64;

#[derive(Debug, clap::Args)]
pub struct Arguments {
    #[arg(long)]
    port: u16,
    #[arg(long)]
    watch: Option<PathBuf>,
    #[arg(long)]
    site: Option<PathBuf>,
    #[arg(long, value_parser = clap::value_parser!(u16).range(..=FIRST_PORT_MAX))]
    listen: Option<u16>,
    #[arg(long = "topic", value_parser = topics::parse)]
    topics: Vec<NewTopic>,
    #[arg(long)]
    set: Vec<String>,
    #[arg(long)]
    bind: Option<String>,
    #[arg(long)]
    advertise: Option<String>,
}

pub fn execute(
    Arguments { port, watch, site, listen, topics, set, bind, advertise }: Arguments,
) -> Result<(), Outcome> {
    if let Some(file) = &watch {
        InputKind::Experiment
            .check(&file.to_string_lossy())
            .map_err(Outcome::wrong)?;
    }

    let site = find_site(site).map_err(|problem| Outcome::Wrong(format!("{problem}. {HOW_TO_GET_THE_SITE}")))?;
    if let Some(file) = watch.as_ref().filter(|file| !file.is_file()) {
        let message = format!("--watch {}: no such file. Give the path of an experiment file.", file.display());
        return Err(Outcome::Wrong(message));
    }
    if listen.is_some() && !site.join("embed.html").is_file() {
        return Err(Outcome::Wrong(format!("--listen needs embed.html in {}. {HOW_TO_GET_THE_SITE}", site.display())));
    }

    crate::native::logging::Options::WARNINGS.install();
    let runtime = super::runtime().map_err(|error| Outcome::failed("cannot start the runtime", error))?;
    let addresses = AddressOptions { port: listen, bind, advertise };
    runtime.block_on(async {
        let host = listen.map(|_| start_brokers(&addresses, &set, topics)).transpose()?;
        let endpoints = host.as_ref().map(Host::endpoints);
        let signals =
            StopSignals::install().map_err(|error| Outcome::failed("cannot install signal handlers", error))?;

        let (server, listener) = LabServer::bind(port, site, watch, endpoints).map_err(|error| {
            Outcome::Failed(format!("cannot listen on port {port}: {error}. Choose another with --port."))
        })?;
        print(&format!("{}\n", server.url()));

        let result = tokio::select! {
            result = server.serve(listener, signals) => result,
            never = serve_brokers(host) => never,
        };
        result.map_err(|error| Outcome::failed("cannot accept connections", error))
    })
}

fn start_brokers(addresses: &AddressOptions, set: &[String], topics: Vec<NewTopic>) -> Result<Host, Outcome> {
    let clients = addresses
        .check(BROKERS.into(), ["--listen", "--bind", "--advertise"])
        .map_err(Outcome::Wrong)?;
    let config = set
        .iter()
        .map(|argument| split_argument(argument))
        .collect::<Result<_, _>>();
    let cluster = start_cluster(config.map_err(Outcome::wrong)?, topics).map_err(Outcome::Wrong)?;

    Host::listen(cluster, clients).map_err(|(address, error)| {
        let advice = match error.kind() {
            ErrorKind::AddrNotAvailable => BIND_ADVICE,
            _ => "Choose another port with --listen PORT, or free ones with --listen 0.",
        };
        let target = if addresses.bind.is_some() { address.to_string() } else { format!("port {}", address.port) };
        Outcome::Failed(format!("cannot listen on {target}: {error}. {advice}"))
    })
}

/// Prints the brokers' addresses and serves them for ever. Without a host, it only waits.
async fn serve_brokers(host: Option<Host>) -> ! {
    let Some(host) = host else { std::future::pending().await };

    let addresses: Vec<String> = host.addresses().values().map(ToString::to_string).collect();
    let _ = writeln!(std::io::stderr(), "{LIVE_NOTICE}");
    print(&format!("ready {}\n", addresses.join(",")));
    host.run().await
}

/// The directory of the built site: the one given with `--site`, or else the one in the source tree of this build.
fn find_site(given: Option<PathBuf>) -> Result<PathBuf, String> {
    let is_built = |site: &PathBuf| site.join("index.html").is_file();
    match given {
        Some(site) if is_built(&site) => Ok(site),
        Some(site) => Err(format!("--site {}: this directory has no built site", site.display())),
        None => {
            let site = Path::new(env!("CARGO_MANIFEST_DIR")).join("www/dist");
            if is_built(&site) { Ok(site) } else { Err("the site is not part of this program".to_owned()) }
        }
    }
}
