//! `steplog lab`: serves the site, and runs the page's scenarios on real processes.

use std::path::{Path, PathBuf};

use super::{Outcome, print};
use crate::native::lab::LabServer;
use crate::native::os::StopSignals;

const HOW_TO_GET_THE_SITE: &str = "Get it in one of two ways:
  npm install PATH_OR_URL   # steplog's npm package; then: steplog lab --site node_modules/steplog/dist/site
  npm run build             # in a checkout of steplog; then: steplog lab --site CHECKOUT/www/dist";

/// Serve the lessons and the playground on loopback, with a button that runs a scenario on real processes
#[derive(Debug, clap::Args)]
pub struct Arguments {
    /// The port; 0 picks a free one
    #[arg(long, default_value_t = 8080)]
    port: u16,
    /// Show this experiment file, and reload it whenever it changes
    #[arg(long, value_name = "FILE")]
    watch: Option<PathBuf>,
    /// The built site [default: www/dist of the checkout that this program was built from]
    #[arg(long, value_name = "DIR")]
    site: Option<PathBuf>,
}

pub fn execute(Arguments { port, watch, site }: Arguments) -> Result<(), Outcome> {
    let site = find_site(site).map_err(|problem| Outcome::Wrong(format!("{problem}. {HOW_TO_GET_THE_SITE}")))?;
    if let Some(file) = watch.as_ref().filter(|file| !file.is_file()) {
        let message = format!("--watch {}: no such file. Give the path of an experiment file.", file.display());
        return Err(Outcome::Wrong(message));
    }
    let runtime = super::runtime().map_err(|error| Outcome::failed("cannot start the runtime", error))?;
    runtime.block_on(async {
        let signals =
            StopSignals::install().map_err(|error| Outcome::failed("cannot install signal handlers", error))?;
        let (server, listener) = LabServer::bind(port, site, watch).await.map_err(|error| {
            Outcome::Failed(format!("cannot listen on port {port}: {error}. Choose another with --port."))
        })?;
        print(&format!("{}\n", server.url()));
        server.serve(listener, signals).await.map_err(|error| Outcome::failed("cannot accept connections", error))
    })
}

fn find_site(given: Option<PathBuf>) -> Result<PathBuf, String> {
    let is_built = |site: &PathBuf| site.join("index.html").is_file();
    match given {
        Some(site) if is_built(&site) => Ok(site),
        Some(site) => Err(format!("--site {}: this directory has no built site", site.display())),
        None => Some(Path::new(env!("CARGO_MANIFEST_DIR")).join("www/dist"))
            .filter(is_built)
            .ok_or_else(|| "the site is not part of this program".to_owned()),
    }
}
