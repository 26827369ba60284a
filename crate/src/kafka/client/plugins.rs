//! User-supplied partitioners and interceptors (Kafka's Partitioner, ProducerInterceptor and ConsumerInterceptor).
//!
//! A client configures its plugins once, calls them at the same points as Kafka, and closes them when it closes. A
//! state machine has no console, so their output becomes [`Reply::Printed`].

use std::fmt::Debug;

use super::outbox::Outbox;
use crate::protocol::node::{CallId, ConsumerRecord, Exception, Note, ProducerRecord, RecordMetadata, Reply};

/// The partitions of a topic, as a partitioner sees them.
#[derive(Debug, Clone, Copy)]
pub struct Partitions<'a> {
    /// The total number of partitions.
    pub count: i32,
    /// The partitions that have a leader, in the Java client's order.
    pub available: &'a [i32],
}

/// Chooses the partition for records that do not specify one.
pub trait Partitioner: Debug + Send + Sync {
    fn configure(&mut self, _console: &mut Console) {}

    /// A negative result makes `send()` throw. A record for a nonexistent partition expires after delivery.timeout.ms.
    fn partition(&mut self, record: &ProducerRecord, partitions: Partitions<'_>) -> i32;

    fn close(&mut self, _console: &mut Console) {}

    fn boxed(&self) -> Box<dyn Partitioner>;
}

/// Intercepts each record before it is sent, and its acknowledgement or failure. An exception is traced and otherwise
/// ignored: the next interceptor receives the unmodified record.
pub trait ProducerInterceptor: Debug + Send + Sync {
    fn configure(&mut self, _console: &mut Console) {}

    /// Returns the record to pass to the next interceptor, or to send.
    fn on_send(&mut self, record: ProducerRecord, _console: &mut Console) -> Result<ProducerRecord, Exception> {
        Ok(record)
    }

    /// Called before the callback, or after it if `send()` itself failed. The offset is −1 if there is an exception.
    fn on_acknowledgement(
        &mut self,
        _metadata: &RecordMetadata,
        _exception: Option<&Exception>,
        _console: &mut Console,
    ) -> Result<(), Exception> {
        Ok(())
    }

    fn close(&mut self, _console: &mut Console) {}

    fn boxed(&self) -> Box<dyn ProducerInterceptor>;
}

/// Intercepts records before `poll()` returns them.
pub trait ConsumerInterceptor: Debug + Send + Sync {
    fn configure(&mut self, _console: &mut Console) {}

    /// Returns the records to pass to the next interceptor, or to the application.
    fn on_consume(
        &mut self,
        records: Vec<ConsumerRecord>,
        _console: &mut Console,
    ) -> Result<Vec<ConsumerRecord>, Exception> {
        Ok(records)
    }

    fn close(&mut self, _console: &mut Console) {}

    fn boxed(&self) -> Box<dyn ConsumerInterceptor>;
}

impl Clone for Box<dyn Partitioner> {
    fn clone(&self) -> Self {
        (**self).boxed()
    }
}

impl Clone for Box<dyn ProducerInterceptor> {
    fn clone(&self) -> Self {
        (**self).boxed()
    }
}

impl Clone for Box<dyn ConsumerInterceptor> {
    fn clone(&self) -> Self {
        (**self).boxed()
    }
}

/// Collects the output of plugins.
#[derive(Debug, Clone, Default)]
pub struct Console {
    lines: Vec<String>,
}

impl Console {
    pub fn print(&mut self, line: String) {
        self.lines.push(line);
    }

    /// Emits the lines printed during a call as replies.
    pub(super) fn flush(&mut self, call: CallId, outbox: &mut Outbox<'_>) {
        for line in self.lines.drain(..) {
            outbox.reply(&[], call, Reply::Printed(line));
        }
    }
}

/// A producer's partitioner and interceptors; none by default.
#[derive(Debug, Clone, Default)]
pub struct ProducerPlugins {
    pub partitioner: Option<Box<dyn Partitioner>>,
    /// The interceptors, in the order of `interceptor.classes`.
    pub interceptors: Vec<Box<dyn ProducerInterceptor>>,
}

impl ProducerPlugins {
    pub(super) fn configure(&mut self, outbox: &mut Outbox<'_>) {
        let mut console = Console::default();
        if let Some(partitioner) = &mut self.partitioner {
            partitioner.configure(&mut console);
        }
        for interceptor in &mut self.interceptors {
            interceptor.configure(&mut console);
        }
        console.flush(CallId::NONE, outbox);
    }

    pub(super) fn on_send(
        &mut self,
        mut record: ProducerRecord,
        call: CallId,
        outbox: &mut Outbox<'_>,
    ) -> ProducerRecord {
        let mut console = Console::default();
        for (index, interceptor) in (0..).zip(&mut self.interceptors) {
            match interceptor.on_send(record.clone(), &mut console) {
                Ok(changed) => record = changed,
                Err(exception) => trace_exception(index, &exception, outbox),
            }
            console.flush(call, outbox);
        }
        record
    }

    pub(super) fn on_acknowledgement(
        &mut self,
        metadata: &RecordMetadata,
        exception: Option<&Exception>,
        call: CallId,
        outbox: &mut Outbox<'_>,
    ) {
        let mut console = Console::default();
        for (index, interceptor) in (0..).zip(&mut self.interceptors) {
            if let Err(exception) = interceptor.on_acknowledgement(metadata, exception, &mut console) {
                trace_exception(index, &exception, outbox);
            }
            console.flush(call, outbox);
        }
    }

    pub(super) fn close(&mut self, call: CallId, outbox: &mut Outbox<'_>) {
        let mut console = Console::default();
        for interceptor in &mut self.interceptors {
            interceptor.close(&mut console);
        }
        if let Some(partitioner) = &mut self.partitioner {
            partitioner.close(&mut console);
        }
        console.flush(call, outbox);
    }
}

/// A consumer's interceptors; none by default.
#[derive(Debug, Clone, Default)]
pub struct ConsumerPlugins {
    pub interceptors: Vec<Box<dyn ConsumerInterceptor>>,
}

impl ConsumerPlugins {
    pub(super) fn configure(&mut self, outbox: &mut Outbox<'_>) {
        let mut console = Console::default();
        for interceptor in &mut self.interceptors {
            interceptor.configure(&mut console);
        }
        console.flush(CallId::NONE, outbox);
    }

    pub(super) fn on_consume(
        &mut self,
        mut records: Vec<ConsumerRecord>,
        call: CallId,
        outbox: &mut Outbox<'_>,
    ) -> Vec<ConsumerRecord> {
        let mut console = Console::default();
        for (index, interceptor) in (0..).zip(&mut self.interceptors) {
            match interceptor.on_consume(records.clone(), &mut console) {
                Ok(changed) => records = changed,
                Err(exception) => trace_exception(index, &exception, outbox),
            }
            console.flush(call, outbox);
        }
        records
    }

    pub(super) fn close(&mut self, call: CallId, outbox: &mut Outbox<'_>) {
        let mut console = Console::default();
        for interceptor in &mut self.interceptors {
            interceptor.close(&mut console);
        }
        console.flush(call, outbox);
    }
}

/// Traces an interceptor's exception. Kafka also only logs it and continues.
fn trace_exception(interceptor: u32, exception: &Exception, outbox: &mut Outbox<'_>) {
    outbox.note(&[], Note::InterceptorThrew { interceptor, exception: exception.to_string() });
}
