//! The rules that keep a cluster's promises, each of which can be switched off: to teach what it is for, and to see that
//! the tests notice when it is missing.
//!
//! Only the simulator and tests can switch one off: no key of a configuration file does.

macro_rules! rules {
    ($($(#[doc = $meaning:literal])+ $rule:ident = $name:literal, $source:literal, breaks $invariant:ident;)*) => {
        /// One rule of the protocol.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
        pub enum Rule {
            $($(#[doc = $meaning])+ $rule,)*
        }

        impl Rule {
            /// Every rule with its name, where it comes from, what it says, and which promise breaks without it.
            pub const ALL: &'static [RuleText] = &[$(RuleText {
                rule: Rule::$rule,
                name: $name,
                source: $source,
                meaning: concat!($($meaning),+),
                breaks: Invariant::$invariant,
            },)*];
        }
    };
}

/// What can be said of a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RuleText {
    pub rule: Rule,
    /// As experiments spell it.
    pub name: &'static str,
    /// The KIP, or the class of Kafka.
    pub source: &'static str,
    pub meaning: &'static str,
    pub breaks: Invariant,
}

/// What is true of a cluster at every event, as long as it keeps all rules.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Invariant {
    OneLeaderPerEpoch,
    LogsAgree,
    AcknowledgedIsKept,
    InSyncHasCommitted,
    NothingTakenInVain,
    NoAbortedReads,
    AtomicTransactions,
    ExactlyOnce,
    AcknowledgedCommitIsKept,
    OneOwnerPerGeneration,
    MonotonicPolls,
}

impl std::fmt::Display for Invariant {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Invariant::OneLeaderPerEpoch => "an epoch has one leader",
            Invariant::LogsAgree => "logs agree up to the high watermark",
            Invariant::AcknowledgedIsKept => "no acknowledged record is lost",
            Invariant::InSyncHasCommitted => "whoever is in sync has all that is committed",
            Invariant::NothingTakenInVain => "no record is taken that could not be committed",
            Invariant::NoAbortedReads => "read_committed consumers see only committed records",
            Invariant::AtomicTransactions => "a transaction commits on all of its partitions or on none",
            Invariant::ExactlyOnce => "every input record is processed exactly once",
            Invariant::AcknowledgedCommitIsKept => "no acknowledged offset commit is lost",
            Invariant::OneOwnerPerGeneration => "a partition has one owner per group generation",
            Invariant::MonotonicPolls => "a consumer's offsets increase unless it seeks or rebalances",
        })
    }
}

rules! {
    /// A follower cuts its log where the leader's epochs say that the two part, not at its own high watermark.
    TruncationByLeaderEpoch = "truncation-by-leader-epoch", "KIP-101", breaks AcknowledgedIsKept;
    /// A request that was made in another leader epoch is refused.
    FencingByLeaderEpoch = "fencing-by-leader-epoch", "KIP-320", breaks InSyncHasCommitted;
    /// A fetch of an earlier life of a broker tells nothing of its log, and does not bring it into the ISR.
    FencingByBrokerEpoch = "fencing-by-broker-epoch", "KIP-903", breaks InSyncHasCommitted;
    /// A replica enters the ISR once it has all that its leader had when the epoch began, not only what the high watermark covers.
    InSyncWithLeaderEpoch = "in-sync-with-leader-epoch", "KAFKA-7128", breaks InSyncHasCommitted;
    /// The high watermark stands still while the ISR is smaller than min.insync.replicas.
    HighWatermarkNeedsMinIsr = "high-watermark-needs-min-isr", "KIP-966", breaks InSyncHasCommitted;
    /// acks=all is refused while the ISR is smaller than min.insync.replicas.
    ProduceNeedsMinIsr = "produce-needs-min-isr", "KAFKA-1555", breaks NothingTakenInVain;
    /// Only a replica that is in sync, or eligible since it was, is elected while data may not be lost.
    CleanElections = "clean-elections", "KIP-106", breaks AcknowledgedIsKept;
    /// A broker that did not stop in order loses its place among the in-sync and the eligible replicas.
    UncleanStopCostsEligibility = "unclean-stop-costs-eligibility", "KIP-966", breaks AcknowledgedIsKept;
    /// A leader's change of the ISR counts only if it knows the last change of the partition.
    PartitionEpochs = "partition-epochs", "KIP-497", breaks AcknowledgedIsKept;
    /// A transactional producer with an old epoch cannot write or end transactions.
    ProducerFencing = "producer-fencing", "KIP-98", breaks ExactlyOnce;
    /// A leader checks with the coordinator that a partition belongs to a transaction before it appends the first batch.
    TransactionVerification = "transaction-verification", "KIP-890", breaks NoAbortedReads;
    /// A read_committed consumer stops at the first record of the oldest open transaction.
    LastStableOffset = "last-stable-offset", "KIP-98", breaks NoAbortedReads;
    /// The coordinator replicates its decision to commit or abort before it writes any marker.
    PrepareBeforeMarkers = "prepare-before-markers", "KIP-98", breaks AtomicTransactions;
}

/// The rules that hold; all of them unless some were switched off.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, serde::Serialize, serde::Deserialize)]
pub struct Rules {
    off: u32,
}

impl Rules {
    pub fn holds(self, rule: Rule) -> bool {
        self.off & 1 << rule as u32 == 0
    }

    #[must_use]
    pub fn without(self, rule: Rule) -> Rules {
        Rules { off: self.off | 1 << rule as u32 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_that_is_switched_off_is_the_only_one_that_does_not_hold() {
        for RuleText { rule, .. } in Rule::ALL {
            let rules = Rules::default().without(*rule);
            let off: Vec<Rule> = Rule::ALL.iter().map(|text| text.rule).filter(|rule| !rules.holds(*rule)).collect();
            assert_eq!(off, [*rule]);
        }
        assert!(Rule::ALL.len() <= 32, "one bit each");
    }
}
