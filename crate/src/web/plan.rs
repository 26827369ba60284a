//! The exports with which the page plans how to run a chapter's code blocks, before it has a cluster.

use tsify::Ts;
use wasm_bindgen::prelude::*;

use super::{Result, to_js};
use crate::basics::ordered::BTreeMap;
use crate::lab::console::{self, DryLine, LocalCommand};
use crate::simulator::experiment::Lesson;

/// A console without a cluster. It lists each command that needs the cluster, instead of running it.
#[wasm_bindgen]
pub struct DryRun(console::DryRun);

#[wasm_bindgen]
impl DryRun {
    /// Opens a console without a cluster. Its `server.properties` is that of the compiled experiment's first broker.
    #[wasm_bindgen(constructor)]
    pub fn new(compiled: &[u8]) -> Result<DryRun> {
        let lesson = Lesson::from_bytes(compiled)?;
        Ok(DryRun(console::DryRun::new(lesson.variant(&BTreeMap::new())?.experiment.clone())))
    }

    pub fn enter(&mut self, line: &str) -> Result<Ts<DryLine>> {
        to_js(self.0.enter(line))
    }

    pub fn interrupt(&mut self) {
        self.0.interrupt();
    }
}

/// A command line for a reader's own bash and a Kafka on localhost.
#[wasm_bindgen(js_name = localCommand)]
pub fn local_command(line: &str) -> Result<Ts<LocalCommand>> {
    to_js(LocalCommand::of(line))
}

/// A Java file in which the settings of each Kafka client pass through `method`. Undefined if that cannot be ensured.
#[wasm_bindgen(js_name = withClientSettingsThrough)]
pub fn with_client_settings_through(file: &str, method: &str) -> Option<String> {
    crate::java::with_client_settings_through(file, method)
}

#[wasm_bindgen(js_name = isTypo)]
pub fn is_typo(name: &str, known: &str) -> bool {
    crate::basics::spelling::is_typo(name, known)
}

/// The first key to which a text, such as an excerpt of `server.properties`, gives another value than a broker's default.
#[wasm_bindgen(js_name = brokerSettingIn)]
pub fn broker_setting_in(text: &str) -> Option<String> {
    crate::protocol::config::printed::broker_setting_in(text).map(str::to_owned)
}

#[wasm_bindgen(js_name = isClusterSetting)]
pub fn is_cluster_setting(word: &str) -> bool {
    crate::protocol::config::printed::is_cluster_setting(word)
}

/// Whether a listing goes on with the partitions for which an earlier listing has polled.
#[wasm_bindgen(js_name = usesEarlierPartitions)]
pub fn uses_earlier_partitions(listing: &str) -> bool {
    crate::java::uses_earlier_partitions(listing)
}
