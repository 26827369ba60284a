//! Network faults for the requests of groups and transactions. Any broker can be the coordinator or the leader, so a
//! fault is set on the links to all of them.

use super::{BROKERS, FAULTS_END_MS, Scenario};

impl Scenario {
    /// Adds up to two faults. Each either cuts the client off from all brokers, or affects its next request to one of
    /// `apis`.
    pub(super) fn client_faults(&mut self, client: &str, apis: &[&str]) {
        for _ in 0..self.rng.below(3) {
            let is_isolated = self.rng.below(4) == 0;
            let fault = if is_isolated {
                let (at, lasts) = self.period();
                format!("kind = \"cut-link\"\nat = \"{at} ms\"\nlasts = \"{lasts} ms\"")
            } else {
                self.frame_fault(apis)
            };
            for node in 1..=BROKERS {
                if is_isolated {
                    self.add(format_args!("[[fault]]\n{fault}\nbetween = [\"{client}\", {node}]\n\n"));
                } else {
                    self.add(format_args!("[[fault]]\n{fault}\nclient = \"{client}\"\nnode = {node}\n\n"));
                }
            }
        }
    }

    /// Gives about one broker in three a fault that affects its next request to one of `apis` on each other broker.
    pub(super) fn inter_broker_faults(&mut self, apis: &[&str]) {
        for sender in 1..=BROKERS {
            if self.rng.below(3) == 0 {
                let fault = self.frame_fault(apis);
                for node in (1..=BROKERS).filter(|node| *node != sender) {
                    self.add(format_args!("[[fault]]\n{fault}\nclient = {sender}\nnode = {node}\n\n"));
                }
            }
        }
    }

    /// The keys of a random frame fault, without the two ends of its link.
    fn frame_fault(&mut self, apis: &[&str]) -> String {
        let api = self.one_of(apis);
        let action = self.one_of(&["hold", "hold", "cut-before", "cut-after"]);
        let direction = self.one_of(&["request", "request", "response"]);
        let (at, lasts) = self.period();
        format!(
            "kind = \"frame\"\naction = \"{action}\"\napi = \"{api}\"\ndirection = \"{direction}\"\nnth = 1\n\
             at = \"{at} ms\"\nfor = \"{lasts} ms\""
        )
    }

    /// The start and duration of a fault, in milliseconds.
    fn period(&mut self) -> (u64, u64) {
        let longest = self.one_of(&[1000, 4000]);
        (self.rng.below(FAULTS_END_MS - longest), 1 + self.rng.below(longest))
    }
}
