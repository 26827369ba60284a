//! Pairs the responses on one connection with their requests.

use std::collections::VecDeque;

/// What is kept of each request without a response yet, oldest first, with its correlation id.
#[derive(Clone)]
pub(crate) struct PendingRequests<T>(VecDeque<(i32, T)>);

impl<T> Default for PendingRequests<T> {
    fn default() -> Self {
        PendingRequests(VecDeque::new())
    }
}

impl<T> PendingRequests<T> {
    pub(crate) fn push(&mut self, correlation_id: i32, request: T) {
        self.0.push_back((correlation_id, request));
    }

    /// Removes the oldest request with the correlation id of `response`, which has no size prefix.
    pub(crate) fn complete(&mut self, response: &[u8]) -> Option<T> {
        let correlation_id = i32::from_be_bytes(*response.first_chunk()?);
        let index = self.0.iter().position(|(id, _)| *id == correlation_id)?;
        self.0.remove(index).map(|(_, request)| request)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &T> {
        self.0.iter().map(|(_, request)| request)
    }

    pub(crate) fn into_requests(self) -> impl Iterator<Item = T> {
        self.0.into_iter().map(|(_, request)| request)
    }
}
