//! The views of a real application that uses an embedded cluster: its flow of records, and its record table. Each shows
//! the state at the session's position, which is the point of the run that the reader is viewing.

use super::{Session, SessionError};
use crate::presentation::view::flow::Flow;
use crate::presentation::view::record_table::{RecordQuery, RecordRow, RecordTable};
use crate::protocol::node::TopicPartition;

#[cfg_attr(not(target_arch = "wasm32"), allow(dead_code))]
impl Session {
    pub(crate) fn flow(&self) -> Result<Flow, SessionError> {
        Ok(self.run()?.snapshot().flow())
    }

    pub(crate) fn record_table(&self, query: &RecordQuery) -> Result<RecordTable, SessionError> {
        Ok(self.run()?.snapshot().record_table(query))
    }

    /// The record at this offset, or `None` unless the leader's log has it.
    pub(crate) fn record_row(
        &self,
        partition: &TopicPartition,
        offset: i64,
    ) -> Result<Option<RecordRow>, SessionError> {
        Ok(self.run()?.snapshot().record_row(partition, offset))
    }
}
