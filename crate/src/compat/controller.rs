//! Earlier names of the controller's methods.

use std::sync::Arc;

use crate::controller::Controller;
use crate::metadata::MetadataRecord;

impl Controller {
    /// The released name of [`Controller::load_snapshot`].
    #[doc(hidden)]
    pub fn take_snapshot(&mut self, end_offset: i64, records: &[Arc<MetadataRecord>]) {
        self.load_snapshot(end_offset, records);
    }
}
