//! The brokers' files at the position.

use super::{Session, SessionError};
use crate::view::files::{Directory, ReplicaDirectory, replica};

impl Session {
    /// Every partition directory on every node.
    pub fn replica_directories(&self) -> Result<Vec<ReplicaDirectory>, SessionError> {
        Ok(replica::list(self.run()?.lab()))
    }

    /// A copy of one of the [`Session::replica_directories`].
    pub fn directory(&self, node: i32, name: &str) -> Result<Directory, SessionError> {
        replica::read(self.run()?.lab(), node, name).ok_or(SessionError::NoBytes)
    }
}
