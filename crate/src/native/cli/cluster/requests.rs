//! The commands that fail and list the requests of clients.

use crate::intercept::LoggedRequest;
use crate::native::proxy::Interception;

pub const COMMANDS: [&str; 4] = ["inject", "cancel", "faults", "requests"];

/// Runs one of [`COMMANDS`], and returns its response.
pub fn execute(interception: &Interception, command: &str, arguments: &str) -> Result<String, String> {
    match (command, arguments) {
        ("inject", "") => Err("inject needs a fault, e.g. `inject cut-after api=Produce`".to_owned()),
        ("inject", fault) => Ok(format!("injected {}", interception.inject(fault.parse()?)?)),
        ("cancel", id) => {
            let id = id
                .parse()
                .map_err(|_| "cancel needs the id of a fault, e.g. `cancel 1`")?;
            interception.cancel(id).map(|()| format!("cancelled {id}"))
        }
        ("requests", filter) => {
            let requests: Vec<String> = interception
                .requests(&filter.parse()?)
                .iter()
                .map(LoggedRequest::to_json)
                .collect();
            Ok(format!("[{}]", requests.join(",")))
        }
        ("faults", "") => serde_json::to_string(&interception.faults()).map_err(|error| error.to_string()),
        _ => Err(format!("{command} takes no arguments")),
    }
}
