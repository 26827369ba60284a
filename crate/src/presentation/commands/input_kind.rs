//! The kinds of file that the commands take, and the errors that name the right command for a file.

use serde::Deserialize;

use crate::basics::message::{Message, message};
use crate::basics::sh::file_name;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "lowercase")]
pub(crate) enum InputKind {
    /// A chapter of a book, in Markdown.
    Chapter,
    Experiment,
    Java,
    Properties,
}

impl InputKind {
    /// The kind that the path's extension stands for, in upper or lower case.
    pub(crate) fn of(path: &str) -> Option<InputKind> {
        let (_, extension) = file_name(path).rsplit_once('.')?;
        match extension.to_ascii_lowercase().as_str() {
            "md" | "mdx" | "markdown" => Some(InputKind::Chapter),
            "toml" => Some(InputKind::Experiment),
            "java" => Some(InputKind::Java),
            "properties" => Some(InputKind::Properties),
            _ => None,
        }
    }

    /// Fails if the path's extension belongs to another kind. An unknown extension passes.
    pub(crate) fn check(self, path: &str) -> Result<(), Message> {
        match InputKind::of(path) {
            Some(kind) if kind != self => {
                Err(message!("cli-wrong-kind", expected = self.name(), advice = kind.advice(path)))
            }
            _ => Ok(()),
        }
    }

    /// Says what the file at `path` is, and which command takes it.
    pub(crate) fn advice(self, path: &str) -> Message {
        match self {
            InputKind::Chapter => message!("cli-is-chapter", path),
            InputKind::Experiment => message!("cli-is-experiment", path),
            InputKind::Java => message!("cli-is-java", path),
            InputKind::Properties => message!("cli-is-properties", path),
        }
    }

    fn name(self) -> Message {
        match self {
            InputKind::Chapter => message!("cli-a-chapter"),
            InputKind::Experiment => message!("cli-an-experiment"),
            InputKind::Java => message!("cli-a-java-file"),
            InputKind::Properties => message!("cli-a-properties-file"),
        }
    }
}
