//! `steplog lab`: serves the site, and runs the page's scenarios on real processes.

use std::path::{Path, PathBuf};

use super::{Outcome, print};
use crate::native::lab::LabServer;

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

pub fn execute(Arguments { port, watch, site }: Arguments) -> Outcome {
    let site = site.unwrap_or_else(|| Path::new(env!("CARGO_MANIFEST_DIR")).join("www/dist"));
    if !site.join("index.html").is_file() {
        return Outcome::Wrong(format!(
            "{} has no built site. Run `npm run build` in a checkout of steplog, then pass --site CHECKOUT/www/dist.",
            site.display()
        ));
    }
    if let Some(file) = watch.as_ref().filter(|file| !file.is_file()) {
        return Outcome::Wrong(format!(
            "--watch {}: no such file. Give the path of an experiment file.",
            file.display()
        ));
    }
    let runtime = match tokio::runtime::Builder::new_current_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return Outcome::Failed(format!("cannot start: {error}")),
    };
    runtime.block_on(async {
        match LabServer::bind(port, site, watch).await {
            Ok((server, listener)) => {
                print(&format!("{}\n", server.url()));
                Outcome::Failed(format!("cannot accept connections: {}", server.serve(listener).await))
            }
            Err(error) => {
                Outcome::Failed(format!("cannot listen on port {port}: {error}. Choose another with --port."))
            }
        }
    })
}
