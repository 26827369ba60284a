//! The methods of an embedded cluster that fail with an English text.

use crate::embedded::Cluster;
use crate::intercept::RequestFault;

impl Cluster {
    #[doc(hidden)]
    pub fn act(&mut self, json: &str) -> Result<(), String> {
        self.apply_page_action(json).map_err(|error| error.to_string())
    }

    #[doc(hidden)]
    pub fn inject(&mut self, fault: RequestFault) -> Result<u32, String> {
        self.inject_request_fault(fault).map_err(|error| error.to_string())
    }

    #[doc(hidden)]
    pub fn cancel_fault(&mut self, id: u32) -> Result<(), String> {
        self.cancel_request_fault(id).map_err(|error| error.to_string())
    }
}
