//! The JavaScript methods for the views of a real application: its flow of records, and its record table.

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, Session, to_js};
use crate::presentation::view::flow::Flow;
use crate::presentation::view::record_table::{RecordQuery, RecordRow, RecordTable};
use crate::protocol::node::TopicPartition;

#[wasm_bindgen]
impl Session {
    pub fn flow(&self) -> Result<Ts<Flow>> {
        to_js(self.0.flow()?)
    }

    #[wasm_bindgen(js_name = recordTable)]
    pub fn record_table(&self, query: Ts<RecordQuery>) -> Result<Ts<RecordTable>> {
        to_js(self.0.record_table(&query.to_rust()?)?)
    }

    /// The record at this offset, or `undefined` unless the leader's log has it.
    #[wasm_bindgen(js_name = recordRow)]
    pub fn record_row(&self, topic: String, partition: i32, offset: f64) -> Result<Option<Ts<RecordRow>>> {
        let row = self
            .0
            .record_row(&TopicPartition { topic, partition }, offset as i64)?;
        row.map(to_js).transpose()
    }
}
