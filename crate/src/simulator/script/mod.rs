//! The script language: programs, expressions and what they are evaluated on, and their translation to Java.

mod declarations;
pub(crate) mod expression;
pub(crate) mod identity;
pub(crate) mod measures;
mod names;
pub(crate) mod program;
pub(crate) mod question;
pub(crate) mod suffix;
pub(crate) mod syntax;

pub use self::declarations::{Client, ClientKind, Party, Topic};
pub use self::mark_kind::MarkKind;
pub use self::measures::{Acked, Drained, Failure, Measures, SendCompletion, Sent, Thrown};
pub use self::names::Names;
pub use self::question::{ClusterField, QueryKind, QueryResult, Question};

mod mark_kind;
