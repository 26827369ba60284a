//! A lesson's challenge, and whether the reader has solved it at the position.

use serde::Serialize;

use super::{Session, SessionError};
use crate::experiment::Text;
use crate::experiment::expression::{Expr, Value};
use crate::view::observer::Observer;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[non_exhaustive]
pub struct ChallengeView {
    pub task: Text,
    pub hint: Text,
    pub explanation: Text,
    pub state: ChallengeState,
    /// It fails if the reader acts too late.
    pub timed: bool,
    /// The actions of a share link that solves it.
    pub solution: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[cfg_attr(target_arch = "wasm32", derive(tsify::Tsify))]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum ChallengeState {
    Open,
    Solved,
    /// The reader has to rewind or undo.
    Failed,
}

impl Session {
    /// `None` if the lesson has no challenge.
    pub fn challenge(&self) -> Result<Option<ChallengeView>, SessionError> {
        let Some(challenge) = &self.variant().presentation.challenge else { return Ok(None) };
        let observer = Observer::new(self.run()?.snapshot());
        let holds = |condition: &Expr| condition.evaluate(&observer) == Some(Value::Bool(true));
        let state = if challenge.failed.as_ref().is_some_and(holds) {
            ChallengeState::Failed
        } else if holds(&challenge.goal) {
            ChallengeState::Solved
        } else {
            ChallengeState::Open
        };
        Ok(Some(ChallengeView {
            task: challenge.task.clone(),
            hint: challenge.hint.clone(),
            explanation: challenge.explanation.clone(),
            state,
            timed: challenge.timed,
            solution: challenge.solution.clone(),
        }))
    }
}
