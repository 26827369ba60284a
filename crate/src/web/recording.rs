//! The JavaScript methods for a session that replays the recording of an embedded cluster. The codecs must be loaded
//! first, because the journal is compressed.

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, Session, to_js};
use crate::presentation::session::{self, RecordingInfo};

#[wasm_bindgen]
impl Session {
    /// Starts to replay a host's journal, of which `bytes` are the start.
    #[wasm_bindgen(js_name = ofRecording)]
    pub fn of_recording(bytes: &[u8]) -> Result<Session> {
        Ok(Session(session::Session::of_recording(bytes)?))
    }

    #[wasm_bindgen(js_name = appendRecording)]
    pub fn append_recording(&mut self, bytes: &[u8]) -> Result {
        Ok(self.0.append_recording(bytes)?)
    }

    pub fn recording(&self) -> Result<Ts<RecordingInfo>> {
        to_js(self.0.recording()?.clone())
    }

    /// Some of the journal's bytes, starting at byte `from`. There are none at the journal's end.
    #[wasm_bindgen(js_name = recordingBytes)]
    pub fn recording_bytes(&self, from: usize) -> Result<Vec<u8>> {
        Ok(self.0.recording_bytes(from)?.into())
    }
}
