//! How the admin client handles per-topic errors (`KafkaAdminClient.getCreateTopicsCall`, 4.3.0).

use steplog::node::{AdminCommand, Command, NewTopic, Reply};
use steplog::wire::ErrorCode;

use super::world::World;

fn create_topic(errors: &[ErrorCode]) -> Option<Reply> {
    let mut world = World::admin();
    world.broker.create_errors = errors.iter().map(|error| error.0).collect();
    let topic = NewTopic { name: "orders".to_owned(), partitions: 1, replication_factor: 1, ..NewTopic::default() };
    let call = world.call(Command::Admin(AdminCommand::create_topics(vec![topic])));
    world.run(10_000);
    world.reply(call).cloned()
}

#[test]
fn a_topic_error_is_final_even_if_it_is_retriable() {
    for (error, class) in
        [(ErrorCode::TOPIC_ALREADY_EXISTS, "TopicExistsException"), (ErrorCode::REQUEST_TIMED_OUT, "TimeoutException")]
    {
        let reply = create_topic(&[error]);
        assert!(matches!(&reply, Some(Reply::Failed(exception)) if exception.class == class), "{reply:?}");
    }
}

#[test]
fn not_controller_and_throttling_errors_are_retried() {
    let reply = create_topic(&[ErrorCode::NOT_CONTROLLER, ErrorCode::THROTTLING_QUOTA_EXCEEDED]);
    assert!(matches!(reply, Some(Reply::CreatedTopics(_))), "{reply:?}");
}
