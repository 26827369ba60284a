//! The methods of [`Cluster`] that fail and list the requests of the test's clients.

use super::{Cluster, Error};
use crate::native::proxy::Interception;
use crate::simulator::intercept::{FaultStatus, LoggedRequest, RequestFault, RequestFilter};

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

/// Panics when it is dropped, if a fault has affected no request and was not cancelled.
#[derive(Debug)]
pub(super) struct UnusedFaultCheck(pub Interception);

impl Drop for UnusedFaultCheck {
    fn drop(&mut self) {
        // An earlier panic explains the unused fault, and a second one would abort the process.
        if std::thread::panicking() {
            return;
        }

        let faults = self.0.faults();
        let unused = faults.iter().filter(|fault| fault.active && fault.hits == 0);
        let lines = Vec::from_iter(unused.map(|FaultStatus { text, .. }| {
            format!("steplog: The injected fault `{text}` never happened. Correct it, or cancel it.")
        }));
        assert!(lines.is_empty(), "{}", lines.join("\n"));
    }
}

impl Cluster {
    /// Makes matching requests of your clients fail, on open connections too. Fails if the fault is invalid, for example
    /// if it names an unknown broker.
    ///
    /// If the fault never happens, the test has not tried what it claims to, so dropping the cluster panics. Call
    /// [`InjectedFault::cancel`] on a fault that need not happen.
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
