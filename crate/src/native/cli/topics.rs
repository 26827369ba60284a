//! `--topic`: topics to create before a broker or a cluster reports that it is ready.

use std::time::Duration;

use crate::native::client::with_admin;
use crate::native::shell::Routes;
use crate::presentation::commands::topic_option::parse_topic;
use crate::protocol::node::{AdminCommand, Command, NewTopic, Reply};

pub(crate) const FORM: &str = "NAME:PARTITIONS[:REPLICAS]";

/// Longer than the admin client's own default.api.timeout.ms.
const CREATE_TIMEOUT: Duration = Duration::from_secs(90);

/// Unlike `steplog run`, the servers require the number of partitions.
pub(crate) fn parse(text: &str) -> Result<NewTopic, String> {
    match parse_topic(text) {
        Ok(topic) if text.contains(':') => Ok(topic),
        _ => Err(format!("expected {FORM}, e.g. orders:3, with numbers above 0")),
    }
}

/// Creates topics with our admin client. Existing topics are left unchanged.
pub(crate) async fn create(bootstrap: String, routes: Routes, topics: Vec<NewTopic>) -> Result<(), String> {
    with_admin(bootstrap, routes, move |mut admin| {
        // One by one: a call reports only its first failure.
        topics.into_iter().try_for_each(|topic| {
            let create = AdminCommand::create_topics(vec![topic]);
            match admin.call(Command::Admin(create), CREATE_TIMEOUT) {
                Some(Reply::CreatedTopics(_)) => Ok(()),
                Some(Reply::Failed(exception)) if exception.class == "TopicExistsException" => Ok(()),
                Some(Reply::Failed(exception)) => Err(exception.to_string()),
                _ => Err("timed out waiting for the broker".to_owned()),
            }
        })
    })
    .await
}
