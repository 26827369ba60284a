//! `--topic`: topics to create before a broker or a cluster reports that it is ready.

use std::time::Duration;

use crate::native::client::with_admin;
use crate::native::shell::Routes;
use crate::node::{AdminCommand, Command, NewTopic, Reply};

pub const FORM: &str = "NAME:PARTITIONS[:REPLICAS]";

/// Longer than the admin client's own default.api.timeout.ms.
const CREATE_TIMEOUT: Duration = Duration::from_secs(90);

/// Selects the broker's `default.replication.factor`.
pub const DEFAULT_REPLICAS: i16 = -1;

pub fn parse(text: &str) -> Result<NewTopic, String> {
    let invalid = |what: String| format!("{what}expected {FORM}, e.g. orders:3");
    let mut parts = text.split(':');
    let (Some(name), Some(partitions)) = (parts.next(), parts.next()) else {
        return Err(invalid(String::new()));
    };
    let count = |text: &str, of: &str| {
        let count = text.parse::<i32>().ok().filter(|count| *count > 0);
        count.ok_or_else(|| invalid(format!("invalid number of {of}: {text:?}; ")))
    };
    let partitions = count(partitions, "partitions")?;
    let replication_factor = match parts.next() {
        Some(replicas) => i16::try_from(count(replicas, "replicas")?).unwrap_or(i16::MAX),
        None => DEFAULT_REPLICAS,
    };
    match parts.next() {
        Some(_) => Err(invalid(String::new())),
        None => Ok(NewTopic { name: name.to_owned(), partitions, replication_factor, ..NewTopic::default() }),
    }
}

/// Creates topics with our admin client. Existing topics are left unchanged.
pub async fn create(bootstrap: String, routes: Routes, topics: Vec<NewTopic>) -> Result<(), String> {
    with_admin(bootstrap, routes, move |mut admin| {
        // One by one: a call reports only its first failure.
        topics.into_iter().try_for_each(|topic| {
            let create = AdminCommand::CreateTopics { topics: vec![topic] };
            match admin.call(Command::Admin(create), CREATE_TIMEOUT) {
                Some(Reply::Done) => Ok(()),
                Some(Reply::Failed(exception)) if exception.class == "TopicExistsException" => Ok(()),
                Some(Reply::Failed(exception)) => Err(exception.to_string()),
                _ => Err("timed out waiting for the broker".to_owned()),
            }
        })
    })
    .await
}
