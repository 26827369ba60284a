//! Runs statements that make a sequence of client calls.
//!
//! Such a statement is a function without side effects that makes its calls through [`Calls`]. It stops at the first
//! call that has no reply yet, and runs again from the top when that reply arrives. Its whole state is therefore a list
//! of replies, which a keyframe can clone.

use crate::protocol::node::{AdminCommand, Command, Exception, OffsetSource, Reply, TopicPartition};

/// The replies to a statement's calls so far.
pub(super) struct Calls<'a>(std::slice::Iter<'a, Reply>);

/// Why a statement has not completed.
pub(super) enum Interrupt {
    /// It needs the reply to this command.
    Call(Box<Command>),
    /// It starts again without its replies.
    Repeat,
    Throw(Exception),
}

impl Interrupt {
    pub(crate) fn unexpected_reply() -> Interrupt {
        Interrupt::Throw(Exception::new(
            "IllegalStateException",
            "The client returned an unexpected reply.".to_string(),
        ))
    }
}

/// Makes a call and unwraps the expected variant of its reply: `call!(calls, command => Offset)` is the value in
/// `Reply::Offset`. If the reply has not arrived or is an error, the enclosing function returns an [`Interrupt`].
macro_rules! call {
    ($calls:expr, $command:expr => $variant:ident) => {
        match $calls.call($command)? {
            $crate::protocol::node::Reply::$variant(value) => value,
            _ => return Err($crate::simulator::runner::script::calls::Interrupt::unexpected_reply()),
        }
    };
}
pub(super) use call;

impl<'a> Calls<'a> {
    pub(crate) fn new(replies: &'a [Reply]) -> Calls<'a> {
        Calls(replies.iter())
    }

    /// Returns the stored reply to this call. Without one, it interrupts the statement so that the call is made.
    pub(crate) fn call(&mut self, command: Command) -> Result<&'a Reply, Interrupt> {
        match self.0.next() {
            None => Err(Interrupt::Call(Box::new(command))),
            Some(Reply::Failed(exception) | Reply::Threw(exception)) => Err(Interrupt::Throw(exception.clone())),
            Some(reply) => Ok(reply),
        }
    }

    /// Sends ListOffsets to the partition's leader, from an admin client.
    pub(crate) fn list_offset(&mut self, partition: &TopicPartition, timestamp: i64) -> Result<i64, Interrupt> {
        let command = AdminCommand::list_offset(partition.clone(), timestamp, OffsetSource::Leader);
        Ok(call!(self, Command::Admin(command) => ListedOffset).offset)
    }
}
