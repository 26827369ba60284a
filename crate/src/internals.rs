//! What the crate's own tests, fuzz targets and benchmarks use besides the public interface. It changes freely.

#![cfg(not(target_arch = "wasm32"))]

pub mod client {
    pub use crate::kafka::client::config::KnownKey;
    pub use crate::kafka::client::{
        AdminConfig, ConfigError, Console, ConsumerPlugins, Partitioner, Partitions, ProducerInterceptor,
        ProducerPlugins, ShareConsumerConfig, murmur2, partition_for_key,
    };
}

pub mod codecs {
    pub use crate::protocol::codecs::{Codec, Refused, compress, decompress};
}

pub mod config {
    pub use crate::protocol::config::{BROKER_KEYS, TOPIC_KEYS};
}

pub mod embedded {
    pub use crate::lab::embedded::{BrokerState, Cluster, Event, Setup, SocketEvent, SocketInput};
}

pub mod experiment {
    pub use crate::java::Source as JavaSource;
    pub use crate::lab::console::TerminalLineKind;
    pub use crate::lab::simulation::Member;
    pub use crate::simulator::experiment::reader::editor::vocabulary;
    pub use crate::simulator::experiment::{
        ADMIN, Acknowledgement, Anchor, ClientCommand, Control, Fact, FaultKind, Fragment, NodeCommand, NodeSelector,
        Opening, Restart, RunVerdict, ServerNode, Signal, Source, StopMode, Target, TransactionControl, Until, When,
    };
    pub use crate::simulator::runner::Programs;
    pub use crate::simulator::script::{
        Acked, Client, ClientKind, ClusterField, Drained, Names, Party, QueryKind, QueryResult, SendCompletion, Sent,
        Thrown, Topic,
    };
}

pub mod findings {
    pub use crate::lab::findings::{FindingCause, FindingKind};
}

pub mod log {
    pub use crate::kafka::log::{
        AppendError, Appended, CleaningStats, CleaningStep, CleanupConfig, Loaded, Log, LogConfig, LogError,
        OpenOptions, PartitionMetadata, Progress, ReadError, ReplicationError, read_offset_checkpoint, segment_file,
    };
}

pub mod metadata {
    pub use crate::kafka::controller::not_controller;
    pub use crate::kafka::metadata::{MetadataRecord, MetadataVersion, SUPPORTED_FEATURES};
}

pub mod native {
    pub use crate::native::file_disk::FileDisk;
    pub use crate::native::server_settings::load as load_server_settings;
    pub use crate::native::simulation::run_scripted;
    use crate::simulator::experiment::reader::editor::{self, Diagnostic};

    /// The errors that the page's editor shows in the text of an experiment.
    pub fn diagnose(text: &str) -> Vec<Diagnostic> {
        let mut found = editor::diagnose(text, Some(crate::native::experiment::built_in()));
        found.retain(|diagnostic| !diagnostic.is_warning);
        found
    }
}

pub mod node {
    pub use crate::protocol::node::{ConsoleInput, ConsoleOutput, Outbox, RawResponse, RecordState, TransitionCause};
}

pub mod raft {
    pub use crate::kafka::raft::{Quorum, QuorumConfig, QuorumEvent, QuorumRequest, QuorumSend, SnapshotConfig};
}

pub mod script {
    pub use crate::simulator::script::expression::{
        Expr, Type, Value, parse_condition, parse_fact, parse_narration, parse_node,
    };
    pub use crate::simulator::script::program::{JavaListing, Program, StatementKind};
    pub use crate::simulator::script::syntax::ParseError;
}

pub mod sim {
    pub use crate::simulator::sim::{
        Cause, Change, DiskLoss, Event, EventKind, Events, Fault, FrameAction, FrameDelivery, FrameId, FrameLossReason,
        Frames, Header, LinkSpec, LostIn, Machine, ProcessId, ProcessSpec, ProcessState, Replayable, Store, TraceHash,
        Trap, World, WorldSetup, causes,
    };
}

pub mod tools {
    pub use crate::kafka::tools::dump_log::{Stream, run as dump_log};
    pub use crate::kafka::tools::{Environment, Tool, ToolKind};
}

pub mod session {
    pub use crate::presentation::history::action::{FrameFaultKind, UserAction};
    pub use crate::presentation::session::{
        ChallengeState, ClientControls, FactValue, JavaProcess, JavaState, LaneKind, Progress, Session, SessionError,
        SettingKind, ViolationKind, setting_keys,
    };
}

pub mod view {
    pub use crate::presentation::commands::explanation::Explanation;
    pub use crate::presentation::commands::file_text::file_text;
    pub use crate::presentation::history::diagram::{
        Diagram, FrameKind, FrameOutcome, MarkEvent, RecordTrace, ShownTraffic, StepDirection, StepKind, StepRequest,
    };
    pub use crate::presentation::history::state::{GroupView, RowView};
    pub use crate::presentation::history::status::{ProcessStatus, RecordStatus};
    pub use crate::presentation::history::why::{Anomaly, CausalEvent, WhyQuery, WhyReason};
    pub use crate::presentation::history::why_kind::WhyKind;
    pub use crate::presentation::view::files::{DamageKind, Directory, FileKind};
    pub use crate::presentation::view::inspect::frame_fields;
    pub use crate::presentation::view::java_editor::{JavaCheck, JavaCompletions};
    pub use crate::presentation::view::log_sizes::BatchSizes;
    pub use crate::presentation::view::scene::types::{
        ClientRole, ClientView, ListItem, NetworkFault, OpenedGap, PartitionView, ReadingValue, RecordList, RecordView,
        ReplicaView, Scene, SceneOptions,
    };
    pub use crate::presentation::view::sequence::{FrameView, MarkView, SequenceView};
    pub use crate::presentation::view::why::{Why, WhyStep};
    pub use crate::simulator::script::MarkKind;
}
