//! Deletes the topics that a run has created on an external cluster. Their random suffix proves whose they are.

use crate::basics::message::{Argument, Message, message};
use crate::native::client::with_admin;
use crate::native::probe;
use crate::native::shell::Routes;
use crate::protocol::node::{AdminCommand, Command, Reply};

const RESPONSE_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(10);

/// Deletes the topics with this suffix. If that fails, the result names them, and the command that deletes them.
pub(crate) async fn delete_topics(bootstrap: &str, suffix: &str) -> Option<Message> {
    let topics = match probe::topics(bootstrap).await {
        Ok(mut topics) => {
            topics.retain(|topic| topic.ends_with(suffix));
            topics.sort();
            if topics.is_empty() || delete(bootstrap, topics.clone()).await {
                return None;
            }
            topics.join(", ").to_message()
        }
        // The cluster cannot be reached, so the message describes the topics by their suffix.
        Err(_) => message!("run-mode-topics-with-suffix", suffix),
    };

    // The suffix starts with a dot, which the backslash escapes: `.1a2b` gives the pattern `.*\.1a2b`.
    let command = format!("steplog topics --bootstrap-server {bootstrap} --delete --topic \".*\\{suffix}\"");
    let lines = vec![message!("run-mode-topics-left", topics, suffix), message!("run-mode-delete-topics", command)];
    Some(Message::joined(lines, "\n"))
}

/// Returns whether the cluster has confirmed the deletion.
async fn delete(bootstrap: &str, topics: Vec<String>) -> bool {
    let command = Command::Admin(AdminCommand::DeleteTopics { topics });
    let reply =
        with_admin(bootstrap.to_owned(), Routes::default(), |mut admin| Ok(admin.call(command, RESPONSE_TIMEOUT)));
    matches!(reply.await, Ok(Some(Reply::Done)))
}
