//! Starts the brokers and creates the topics in simulated time, before any client can connect.

use std::collections::BTreeMap;

use crate::embedded::{BrokerState, Cluster, Event, Setup};
use crate::experiment::ClientKind;
use crate::native::random_seed;
use crate::native::shell::Clock;
use crate::node::{AdminCommand, CallId, Command, Duration, NewTopic, Reply};
use crate::sim::ProcessId;

pub const BROKERS: u8 = 3;

/// The time limit of each step of the start. It is longer than the admin client's own default.api.timeout.ms.
const TIMEOUT: Duration = Duration::from_ms(90_000);
/// There is one call at a time.
const CALL: CallId = CallId(0);

/// Starts the cluster. Only the settings or the topics can make that fail, so an error names `--set` or `--topic`.
pub fn start_cluster(config: BTreeMap<String, String>, topics: Vec<NewTopic>) -> Result<Cluster, String> {
    let start_time = Clock::starting_now().now().wall_ms;
    // The seed has only 32 bits, so that the page can hold it exactly in a JavaScript number.
    let seed = u64::from(random_seed() as u32);
    let setup = Setup { brokers: BROKERS, config, seed, start_time, live: true, ..Setup::default() };
    let mut cluster = Cluster::new(&setup).map_err(|error| format!("--set: {}", error.why))?;
    wait_until_ready(&mut cluster)?;

    let admin = cluster
        .add_client(ClientKind::Admin, BTreeMap::new())
        .map_err(|error| error.why)?;
    for topic in topics {
        let create = AdminCommand::CreateTopics { topics: vec![topic] };
        call(&mut cluster, admin, create).map_err(|error| format!("--topic: {error}"))?;
    }

    // A broker creates an internal topic at the first lookup of a coordinator, and that lookup fails. Do these lookups
    // now, so that real clients do not log the failure and back off.
    for lookup in [
        AdminCommand::ListGroupOffsets { group: "steplog".to_owned(), require_stable: false },
        AdminCommand::DescribeTransaction { transactional_id: "steplog".to_owned() },
    ] {
        let _ = call(&mut cluster, admin, lookup);
    }

    cluster.remove_client(admin);
    wait_until_ready(&mut cluster)?;
    Ok(cluster)
}

fn wait_until_ready(cluster: &mut Cluster) -> Result<(), String> {
    let ready = run_until(cluster, |cluster, _| {
        let all_running = cluster
            .brokers()
            .iter()
            .all(|broker| broker.state == BrokerState::Running);
        if all_running && cluster.is_metadata_propagated() { Some(()) } else { None }
    });
    ready.ok_or_else(|| "--set: the brokers do not start with these settings".to_owned())
}

fn call(cluster: &mut Cluster, admin: ProcessId, command: AdminCommand) -> Result<(), String> {
    cluster.call(admin, CALL, Command::Admin(command));
    let result = run_until(cluster, |_, events| {
        events.iter().find_map(|event| match event {
            Event::Reply(CALL, Reply::Failed(exception) | Reply::Threw(exception)) => Some(Err(exception.to_string())),
            Event::Reply(CALL, _) => Some(Ok(())),
            _ => None,
        })
    });
    result.unwrap_or_else(|| Err("timed out waiting for the brokers".to_owned()))
}

/// Runs one step at a time until `find` has a result. `None` after [`TIMEOUT`].
fn run_until<T>(cluster: &mut Cluster, find: impl Fn(&Cluster, &[Event]) -> Option<T>) -> Option<T> {
    let deadline = cluster.now() + TIMEOUT;
    while cluster.next_event_at()? <= deadline {
        let events = cluster.run(deadline, 1);
        if let Some(found) = find(cluster, &events) {
            return Some(found);
        }
    }
    None
}
