//! Keeps the API of earlier releases working, on top of the current one. Nothing else in the crate calls it.
//!
//! Each item keeps its released path through a hidden re-export, and a method through an `impl` block here.
//!
//! | Module | Released as | Replaced by |
//! |---|---|---|
//! | `viewer`, `links`, `difference` | `view::Viewer` | `session::Session` |
//! | `state` | `Viewer::state` | `Session::scene` |
//! | `view` | paths below `view` | `history`, `view`, `session` and `commands` |
//! | `sequence`, `why`, `checks` | marks, links and violations as a kind and two numbers | their typed events |
//! | `session`, `run` | `Session::segment` | `Session::directory` |
//! | `embedded`, `experiment`, `lab`, `script`, `session` | functions whose errors are English text | those that fail with a `Message` |
//! | `story` | `view::RecordState`, methods of `Story` and `RecordStory` | `view::sequence`, `Session::scene` |
//! | `stepping` | `step` and `beats` with flags | methods that take a `Stride` or `ShownTraffic` |
//! | `timeline` | `sim::Timeline`, `sim::Journal` | `session::Session` |
//! | `trace` | `sim::why`, methods of `Event`, `Store` and `Invariants` | `sim::causes` |
//! | `command_line` | `tools::command_line::parse`, `ToolKind::ALL` | the console of `Session` |
//! | `renamed` | earlier names of methods | the method that each one calls |
//! | `sorted` | `sorted` | `ordered` |
//! | `small_crc32c` | `small_crc32c` | `checksum` |

mod checks;
pub mod command_line;
pub mod difference;
mod embedded;
mod experiment;
mod lab;
mod links;
mod renamed;
mod run;
pub mod script;
mod sequence;
mod session;
pub mod sorted;
pub mod state;
mod stepping;
pub mod story;
pub mod timeline;
pub mod trace;
pub mod view;
pub mod viewer;
mod why;

pub mod small_crc32c {
    pub use crc32c::{crc32c, crc32c_append};
}
