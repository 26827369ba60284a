//! The methods of [`Cluster`] that fail and list the requests of the test's clients.

use std::io::{Write, stderr};

use super::{Cluster, Error};
use crate::intercept::{FaultStatus, LoggedRequest, RequestFault, RequestFilter};
use crate::native::proxy::Interception;

/// A fault from [`Cluster::inject`]. Dropping it does not cancel the fault.
#[derive(Debug, Clone)]
pub struct InjectedFault {
    id: u32,
    interception: Interception,
}

impl InjectedFault {
    /// How many requests it has affected. Skipped ones do not count.
    pub fn hits(&self) -> u32 {
        self.status().map_or(0, |status| status.hits)
    }

    /// Whether it can still affect a request: it is neither used up nor cancelled.
    pub fn is_active(&self) -> bool {
        self.status().is_some_and(|status| status.active)
    }

    /// Affects no further request. A request that it holds is still delivered at the end of its delay.
    pub fn cancel(&self) {
        // It fails only for an unknown id.
        let _ = self.interception.cancel(self.id);
    }

    fn status(&self) -> Option<FaultStatus> {
        self.interception
            .faults()
            .into_iter()
            .find(|status| status.id == self.id)
    }
}

/// Warns of each fault that has affected no request, unless it was cancelled.
impl Drop for Cluster {
    fn drop(&mut self) {
        let faults = self.proxy.interception.faults();
        for fault in faults.iter().filter(|fault| fault.active && fault.hits == 0) {
            // The test harness would hide the output of `eprintln!` in a test that passes.
            let _ = writeln!(stderr(), "steplog: warning: The injected fault `{}` never happened.", fault.text);
        }
    }
}

impl Cluster {
    /// Makes matching requests of your clients fail, on open connections too. Fails if the fault is invalid, for example
    /// if it names an unknown broker.
    ///
    /// ```
    /// use steplog::testing::{Cluster, RequestFault};
    /// use steplog::wire::ApiKey;
    ///
    /// let cluster = Cluster::builder().topic("orders", 1).start()?;
    /// let fault = cluster.inject(RequestFault::cut_after().api(ApiKey::PRODUCE).topic("orders"))?;
    ///
    /// // Your producer would lose its first response. The cluster's own clients are not affected.
    /// cluster.produce("orders", 0, "hello")?;
    /// assert_eq!(fault.hits(), 0);
    /// fault.cancel();
    /// # Ok::<(), steplog::testing::Error>(())
    /// ```
    pub fn inject(&self, fault: RequestFault) -> Result<InjectedFault, Error> {
        let interception = self.proxy.interception.clone();
        let id = interception
            .inject(fault)
            .map_err(|cause| Error(format!("cannot inject the fault: {cause}")))?;
        Ok(InjectedFault { id, interception })
    }

    /// The matching requests of your clients with their results, oldest first. Only the most recent requests are kept.
    /// Fails if no request could match, as with a group and the Fetch API.
    pub fn requests(&self, filter: RequestFilter) -> Result<Vec<LoggedRequest>, Error> {
        filter
            .validate()
            .map_err(|cause| Error(format!("cannot list requests: {cause}")))?;
        Ok(self.proxy.interception.requests(&filter))
    }
}
