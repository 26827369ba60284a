//! The released paths below `steplog::view`.

pub use super::difference::Difference;
pub use super::state::{ApplicationView, ProcessedView, StateView, TransactionalLogView};
pub use super::story::RecordState;
pub use super::viewer::{Acted, BranchShown, Viewer, ViewerAction, ViewerAction as Deed};
pub use super::why::WhyLink;
pub use crate::commands::explanation::Explanation;
pub use crate::commands::file_text::file_text;
pub use crate::history::action::{FrameFaultKind, Target, UserAction};
pub use crate::history::kinds::{MarkKind, WhyKind};
pub use crate::history::state::{
    CoordinatorView, GroupView, MarkerView, MemberView, OffsetView, RowView, TransactionView,
};
pub use crate::history::status::{RecordMark, Status};
pub use crate::history::story::{
    Decision, FrameKind, FrameRow, FrameSource, Landing, Lane, LineChange, Mark, Outage, RecordStory, ShownPartition,
    StepKind, Story, since,
};
pub use crate::history::unplayable::Unplayable;
pub use crate::session::Shot;
pub use crate::view::inspect::{BATCH_HEADER, Field, Inspected, RECORD_FIELDS, frame_fields};
pub use crate::view::log_sizes::{BatchSizes, FieldSize};
pub use crate::view::narration::{QuestionView, StepView};
pub use crate::view::scene::types::*;
pub use crate::view::step_frame::StepFrame;

pub mod session {
    pub use crate::compat::checks::{Checks, Violation, ViolationKind};
    pub use crate::compat::sequence::{MarkView, SequenceView};
    pub use crate::compat::why::{Why, WhyCause, WhyStep};
    pub use crate::history::why::{Anomaly, WhyQuery, WhyReason};
    pub use crate::session::{
        BranchInfo, ChallengeState, ChallengeView, ClientControls, ClientInfo, CodeView, Controls, ExerciseView,
        FactUnit, FactValue, FactView, FoundStop, GroupLag, JavaProcess, JavaState, JavaView, JournalEntry, KnobInfo,
        KnobValueInfo, LaneInfo, LaneKind, LessonInfo, NodeControls, OpeningInfo, OutageInfo, Position, PrintedLine,
        Progress, RecordingInfo, Series, Session, SessionError, SettingKey, SettingKind, StopQuery, TimelineInfo,
        TopicInfo, setting_keys,
    };
    pub use crate::view::sequence::{FrameOutcome, FrameView};
}
