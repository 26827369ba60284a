//! The loggers of Kafka's clients, for the lines that a Java program prints.

use std::fmt::Arguments;

use super::outbox::Outbox;
use crate::protocol::node::{LogEvent, Reply};

/// A logger. Its name is that of a Java class, relative to the package `org.apache.kafka.clients`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Logger(&'static str);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Level {
    Info,
    Warning,
}

impl Logger {
    pub(crate) const NETWORK: Logger = Logger("NetworkClient");
    pub(crate) const SENDER: Logger = Logger("producer.internals.Sender");
    pub(crate) const COORDINATOR: Logger = Logger("consumer.internals.ConsumerCoordinator");
    pub(crate) const COMMITS: Logger = Logger("consumer.internals.CommitRequestManager");
    pub(crate) const HEARTBEAT: Logger = Logger("consumer.internals.ConsumerHeartbeatRequestManager");
    pub(crate) const SHARE_HEARTBEAT: Logger = Logger("consumer.internals.ShareHeartbeatRequestManager");
    pub(crate) const SUBSCRIPTION: Logger = Logger("consumer.internals.SubscriptionState");
    pub(crate) const CONSUMER_UTILS: Logger = Logger("consumer.internals.ConsumerUtils");
    pub(crate) const ASYNC_CONSUMER: Logger = Logger("consumer.internals.AsyncKafkaConsumer");
    pub(crate) const LISTENER: Logger = Logger("consumer.internals.ConsumerRebalanceListenerInvoker");
    pub(crate) const FETCH_COLLECTOR: Logger = Logger("consumer.internals.FetchCollector");

    /// The loggers that only the application's thread uses, with either group protocol.
    const OF_APPLICATION: [Logger; 3] = [Logger::ASYNC_CONSUMER, Logger::LISTENER, Logger::FETCH_COLLECTOR];

    pub(crate) fn info(self, outbox: &mut Outbox<'_>, text: Arguments<'_>) {
        self.log(Level::Info, outbox, text);
    }

    pub(crate) fn warn(self, outbox: &mut Outbox<'_>, text: Arguments<'_>) {
        self.log(Level::Warning, outbox, text);
    }

    fn log(self, level: Level, outbox: &mut Outbox<'_>, text: Arguments<'_>) {
        let Some(watcher) = outbox.log_watcher else { return };
        let is_warning = level == Level::Warning;
        let is_in_application_thread = outbox.is_in_application_thread || Logger::OF_APPLICATION.contains(&self);
        // The context is the prefix that names the client. ConsumerUtils is a static helper, and logs without one.
        let has_context = self != Logger::CONSUMER_UTILS;
        let event =
            LogEvent { is_warning, logger: self.0, is_in_application_thread, has_context, text: text.to_string() };
        outbox.reply(&[], watcher, Reply::Log(event));
    }
}
