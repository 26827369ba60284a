//! The reasons why a record can be lost, duplicated, reordered or skipped. The page turns a reason into a sentence.

use serde::Serialize;

/// What let a fault affect a record. A `leader` is the node id of the broker that was elected without the record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(tag = "kind", rename_all = "kebab-case", rename_all_fields = "camelCase")]
pub enum WhyReason {
    // --- lost ---
    /// The record was sent with acks=0, and no leader appended it.
    NeverAppended,
    /// The record was sent with acks=0 or 1. Either no follower had copied it, or the next `leader` had not.
    NotReplicated { acks: u8, leader: Option<i32> },
    /// The record was sent with acks=all, but the leader was the whole ISR.
    AloneInIsr,
    /// The partition has one replica, whose disk lost the record.
    SingleReplica,
    /// Every replica that had the record lost it from its disk.
    AllCopiesLost,
    /// The leader came from outside the ISR: by the topic's setting, or at an administrator's request. With
    /// `was_alone`, the previous leader had been the whole ISR when it acknowledged the record with acks=all.
    UncleanElection { leader: i32, is_requested: bool, was_alone: bool },
    /// The next leader had lost the record from its disk, and no follower that had the record was an eligible leader
    /// replica (ELR). The flags say why not: ELR is off, or `min.insync.replicas` is 1. If neither flag is set, the
    /// eligible replicas had shut down uncleanly.
    NoEligibleFollower { is_elr_off: bool, is_min_isr_1: bool },
    /// The leader had truncated the record as a follower, because `truncation-by-leader-epoch` is off.
    TruncatedToHighWatermark { leader: i32 },
    /// Another rule of the protocol is off.
    RuleOff { leader: i32, rule: &'static str },
    // --- twice in a log, or out of order ---
    /// The broker appended a batch twice.
    BatchRepeated { is_idempotent: bool },
    /// The application sent the record again.
    SentTwice,
    /// The application sent the record again, from a program that reads its input in a group and uses no transaction.
    SentTwiceWithoutTransaction,
    /// A producer with another `transactional.id` had sent the record before. `first` is that producer's name.
    NotFenced { first: String },
    /// A later batch was appended first.
    Overtaken { is_idempotent: bool, was_retried: bool },
    // --- repeated or skipped by a consumer ---
    /// The group had not committed the record's offset. `is_automatic` says that the consumer has auto-commit on.
    NotCommitted { is_automatic: bool },
    /// The record's offset was to be committed by a transaction.
    TransactionNotCommitted,
    /// The consumer left its group, without a commit, because it polled too late.
    PollIntervalExceeded { interval_ms: i64 },
    /// The consumer has no group, or joined one that has no offset beyond the record.
    NoCommittedOffset,
    /// The application chose its position with `seek`.
    Sought,
    /// The group's committed offset was lowered or deleted.
    OffsetReset,
    /// The program processed the record twice without polling it twice, or selected it twice from its database.
    ProcessedTwice,
    /// The group committed the offset although the record was not processed. `is_auto_commit_on` is the consumer's
    /// setting. `is_automatic` says that this commit was an automatic one, and not a call of the program.
    CommittedEarly { is_automatic: bool, is_auto_commit_on: bool },
    /// The log start offset passed the record before the consumer did: by retention, or at an administrator's request.
    DeletedUnread { is_retention: bool },
    // --- real clients, which are programs outside the simulator that connect to it ---
    /// The producer sent its retry to another partition, where idempotence cannot detect it.
    RetriedElsewhere,
    /// The consumer fetched the record twice.
    FetchedAgain,
    /// The producer retried the record with other records, although it had been acknowledged.
    RetriedAfterAcknowledgement,
    // --- in a log, but not for `read_committed` ---
    /// The record's transaction was aborted.
    Aborted,

    // --- delivered again or archived in a share group ---
    /// A member released the record.
    Released,
    /// The member that held the record did not acknowledge it in time.
    LockExpired,
    /// The leader released the record when its holder's share session ended.
    ShareSessionClosed,
    /// The leader changed while the record was acquired.
    LockNotStored,
    /// An administrator lowered the group's start offset.
    StartOffsetReset,
    /// A member rejected the record.
    Rejected,
    /// The record was not accepted in as many deliveries as the group allows.
    DeliveryLimit { deliveries: i16 },
}
