//! The protocol rules that a cluster's guarantees depend on. Each can be disabled, to demonstrate its purpose and to
//! verify that the tests detect its absence.
//!
//! Only the simulator and tests can disable a rule. There is no configuration key for it.

/// Defines [`Rule`] and [`Rule::ALL`] from rows of the form `Variant = "name", "source", breaks Invariant;`, where the
/// invariant is the one that can be violated without the rule.
macro_rules! rules {
    ($($(#[doc = $meaning:literal])+ $rule:ident = $name:literal, $source:literal, breaks $invariant:ident;)*) => {
        /// One rule of the protocol.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
        pub enum Rule {
            $($(#[doc = $meaning])+ $rule,)*
        }

        impl Rule {
            /// Every rule with its name, where it comes from, its description, and the guarantee that depends on it.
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

/// The description of a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RuleText {
    pub rule: Rule,
    /// The name used in experiments.
    pub name: &'static str,
    /// The KIP, issue or Kafka class that the rule comes from.
    pub source: &'static str,
    pub meaning: &'static str,
    pub breaks: Invariant,
}

/// A property that holds after every event, provided that all rules are enabled.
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
    OneHolderPerRecord,
    EveryRecordIsDelivered,
    AcceptanceIsKept,
}

impl std::fmt::Display for Invariant {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Invariant::OneLeaderPerEpoch => "each leader epoch has one leader",
            Invariant::LogsAgree => "replica logs match up to the high watermark",
            Invariant::AcknowledgedIsKept => "no acknowledged record is lost",
            Invariant::InSyncHasCommitted => "every ISR member has all committed records",
            Invariant::NothingTakenInVain => "no acks=all write is appended below min.insync.replicas",
            Invariant::NoAbortedReads => "read_committed consumers see only committed records",
            Invariant::AtomicTransactions => "a transaction commits on all of its partitions or on none",
            Invariant::ExactlyOnce => "every input record is processed exactly once",
            Invariant::AcknowledgedCommitIsKept => "no acknowledged offset commit is lost",
            Invariant::OneOwnerPerGeneration => "a partition has one owner per group generation",
            Invariant::MonotonicPolls => "a consumer's offsets increase unless it seeks or rebalances",
            Invariant::OneHolderPerRecord => "one member of a share group holds a record at a time",
            Invariant::EveryRecordIsDelivered => "a share group delivers a record until it is acknowledged or archived",
            Invariant::AcceptanceIsKept => "no record is delivered after an acknowledged acceptance",
        })
    }
}

rules! {
    /// A follower truncates its log where its leader epochs diverge from the leader's, not at its own high watermark.
    TruncationByLeaderEpoch = "truncation-by-leader-epoch", "KIP-101", breaks AcknowledgedIsKept;
    /// A request with another leader epoch is rejected.
    FencingByLeaderEpoch = "fencing-by-leader-epoch", "KIP-320", breaks InSyncHasCommitted;
    /// A fetch with an old broker epoch does not update the replica's state or add it to the ISR.
    FencingByBrokerEpoch = "fencing-by-broker-epoch", "KIP-903", breaks InSyncHasCommitted;
    /// A replica joins the ISR only once it has reached the start of the leader's epoch, as well as the high watermark.
    InSyncWithLeaderEpoch = "in-sync-with-leader-epoch", "KAFKA-7128", breaks InSyncHasCommitted;
    /// The high watermark does not advance while the ISR is smaller than min.insync.replicas.
    HighWatermarkNeedsMinIsr = "high-watermark-needs-min-isr", "KIP-966", breaks InSyncHasCommitted;
    /// A write with acks=all is rejected while the ISR is smaller than min.insync.replicas.
    ProduceNeedsMinIsr = "produce-needs-min-isr", "KAFKA-1555", breaks NothingTakenInVain;
    /// Only an in-sync or eligible leader replica is elected, unless unclean election is enabled.
    CleanElections = "clean-elections", "KIP-106", breaks AcknowledgedIsKept;
    /// After an unclean shutdown, a broker is removed from the ISR and the eligible leader replicas.
    UncleanStopCostsEligibility = "unclean-stop-costs-eligibility", "KIP-966", breaks AcknowledgedIsKept;
    /// The controller accepts an ISR change only if it has the current partition epoch.
    PartitionEpochs = "partition-epochs", "KIP-497", breaks AcknowledgedIsKept;
    /// A transactional producer with an old epoch cannot write or end transactions.
    ProducerFencing = "producer-fencing", "KIP-98", breaks ExactlyOnce;
    /// A leader checks with the coordinator that a partition belongs to a transaction before it appends the first
    /// batch.
    TransactionVerification = "transaction-verification", "KIP-890", breaks NoAbortedReads;
    /// A read_committed consumer stops at the first record of the oldest open transaction.
    LastStableOffset = "last-stable-offset", "KIP-98", breaks NoAbortedReads;
    /// The coordinator replicates its decision to commit or abort before it writes any marker.
    PrepareBeforeMarkers = "prepare-before-markers", "KIP-98", breaks AtomicTransactions;
}

/// The set of enabled rules. By default all are enabled.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, serde::Serialize, serde::Deserialize)]
pub struct Rules {
    /// One bit for each disabled rule.
    off: u32,
}

impl Rules {
    pub fn holds(self, rule: Rule) -> bool {
        (self.off & (1 << rule as u32)) == 0
    }

    #[must_use]
    pub fn without(self, rule: Rule) -> Rules {
        Rules { off: self.off | (1 << rule as u32) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn disabling_a_rule_leaves_the_others_enabled() {
        for RuleText { rule, .. } in Rule::ALL {
            let rules = Rules::default().without(*rule);
            let off: Vec<Rule> = Rule::ALL
                .iter()
                .map(|text| text.rule)
                .filter(|rule| !rules.holds(*rule))
                .collect();
            assert_eq!(off, [*rule]);
        }
        assert!(Rule::ALL.len() <= 32, "one bit each");
    }
}
