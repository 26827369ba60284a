//! The API keys of a connection's requests that have no response yet. A response carries only the correlation id.

use std::collections::VecDeque;

/// The most requests that are remembered; this is far more than a client has in flight. A limit is needed because a
/// connection that only produces with acks=0 gets no response at all.
const REQUESTS_MAX: usize = 65_536;

/// Correlation ids and API keys, oldest first.
#[derive(Default)]
pub(super) struct InFlight(VecDeque<(i32, i16)>);

impl InFlight {
    pub(crate) fn push(&mut self, correlation_id: i32, api_key: i16) {
        if self.0.len() == REQUESTS_MAX {
            self.0.pop_front();
        }
        self.0.push_back((correlation_id, api_key));
    }

    /// Removes a request, and returns its API key. Responses come in order, so older requests get none and are removed too.
    pub(crate) fn complete(&mut self, correlation_id: i32) -> Option<i16> {
        let index = self.0.iter().rposition(|(id, _)| *id == correlation_id)?;
        self.0.drain(..=index).next_back().map(|(_, api_key)| api_key)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PRODUCE: i16 = 0;
    const METADATA: i16 = 3;

    #[test]
    fn a_response_removes_the_older_requests_even_if_their_ids_are_higher() {
        let mut in_flight = InFlight::default();
        for (correlation_id, api_key) in [(i32::MAX, PRODUCE), (0, METADATA), (1, PRODUCE)] {
            in_flight.push(correlation_id, api_key);
        }
        assert_eq!(in_flight.complete(0), Some(METADATA));
        assert_eq!(in_flight.complete(0), None, "the second response to a duplicated request");
        assert_eq!(in_flight.0, [(1, PRODUCE)]);
    }

    #[test]
    fn requests_without_any_response_are_limited() {
        let mut in_flight = InFlight::default();
        (0..100_000).for_each(|correlation_id| in_flight.push(correlation_id, PRODUCE));
        assert_eq!(in_flight.0.len(), REQUESTS_MAX);
        assert_eq!(in_flight.complete(99_999), Some(PRODUCE));
    }
}
