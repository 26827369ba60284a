//! The inputs that a shell delivers to a node.

use bytes::Bytes;

use super::{CallId, Command};
use crate::basics::message::{Argument, Message, message};
use crate::basics::pasted::Pasted;
use crate::protocol::disk::DiskError;

/// Identifies one end of a TCP connection. Assigned by the shell, which never reuses an id.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct ConnId(pub u64);

/// A listener of the node, numbered by the node in [`super::EffectKind::Listen`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct ListenerId(pub u32);

/// Identifies a connection attempt. Chosen by the node, and unique within one run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct ConnectToken(pub u64);

/// Identifies an fsync request. Chosen by the node, and unique within one run.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct FlushToken(pub u64);

/// Identifies work that the node continues after the pending inputs. Chosen by the node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct SliceToken(pub u64);

/// Declares constants of [`SliceToken`], numbered from 0 in order.
macro_rules! slice_tokens {
    ($($(#[$doc:meta])* $name:ident,)*) => {
        #[allow(non_camel_case_types, clippy::upper_case_acronyms)]
        enum SliceNumber {
            $($name,)*
        }

        impl SliceToken {
            $($(#[$doc])* pub(crate) const $name: SliceToken = SliceToken(SliceNumber::$name as u64);)*
        }
    };
}

// The work that a server does in slices. The numbers are part of the trace hash, so add new tokens at the end.
slice_tokens! {
    /// Loads and recovers the logs at startup.
    LOAD_LOGS,
    /// Resumes the connections that have reached their limit of requests per slice.
    SERVE_REQUESTS,
    /// Continues a snapshot of the metadata log.
    GENERATE_SNAPSHOT,
    /// Copies the next chunk of a log to another log directory.
    MOVE_LOG,
    /// Applies a large metadata change to the next partitions.
    PUBLISH_METADATA,
    /// Replays the next part of a coordinator's log.
    LOAD_COORDINATOR,
    /// Continues a cleaning pass.
    CLEAN_LOG,
}

/// A host and port to listen on or connect to.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, serde::Serialize, serde::Deserialize)]
pub struct Address {
    pub host: String,
    pub port: u16,
}

impl Address {
    /// Parses `host:port`, as `Display` writes it. The host may be empty. The error says what is wrong.
    pub(crate) fn parse(text: &str) -> Result<Address, Message> {
        let (host, port) = text.rsplit_once(':').ok_or_else(|| message!("address-no-port"))?;
        let port = port.parse().map_err(|_| message!("address-invalid-port"))?;
        Ok(Address { host: host.trim_start_matches('[').trim_end_matches(']').to_owned(), port })
    }

    /// Fails if a list of addresses cannot lead to a broker: one is malformed, or none has a port that a broker can have.
    pub(crate) fn check_brokers(list: &str) -> Result<(), Message> {
        const ZOOKEEPER_PORT: u16 = 2181;

        // With a full-width comma, two addresses would pass as one.
        if let Some(pasted) = Pasted::find_lookalike(list.chars()) {
            return Err(Message::verbatim(list).with_detail(&pasted.to_message()));
        }

        let mut ports = Vec::new();
        for address in list.split(',').map(str::trim).filter(|address| !address.is_empty()) {
            ports.push(
                Address::parse(address)
                    .map_err(|why| Message::verbatim(address).with_detail(&why))?
                    .port,
            );
        }

        if ports.iter().any(|port| ![0, ZOOKEEPER_PORT].contains(port)) {
            Ok(())
        } else if ports.contains(&ZOOKEEPER_PORT) {
            Err(message!("tool-zookeeper-port", list))
        } else {
            Err(Message::verbatim(list).with_detail(&message!("address-invalid-port")))
        }
    }
}

/// `host:port`, with an IPv6 address in brackets.
impl std::fmt::Display for Address {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Address { host, port } = self;
        if host.contains(':') { write!(f, "[{host}]:{port}") } else { write!(f, "{host}:{port}") }
    }
}

/// How a connection was opened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OpenedBy {
    /// A peer connected to this listener.
    Listener(ListenerId),
    /// This node's [`super::EffectKind::Connect`] succeeded.
    Connect(ConnectToken),
}

/// Why a connection closed or a connection attempt failed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum CloseReason {
    /// The peer closed the connection gracefully (FIN).
    Finished,
    /// The connection was reset (RST), for example because the peer crashed.
    Reset,
    /// Nothing is listening on the address.
    Refused,
    /// The host name could not be resolved, or the host could not be reached.
    Unreachable,
}

/// An event that the shell delivers to a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Input {
    /// The first input of every run.
    Started,
    /// A listener is bound. If port 0 was requested, `address` has the assigned port.
    Listening {
        listener: ListenerId,
        address: Address,
    },
    Opened {
        conn: ConnId,
        by: OpenedBy,
        peer: Address,
    },
    /// A connection attempt failed. No [`Input::Closed`] follows.
    ConnectFailed {
        token: ConnectToken,
        why: CloseReason,
    },
    /// Bytes arrived, in order. Any split of the stream is possible.
    Bytes {
        conn: ConnId,
        bytes: Bytes,
    },
    /// The send buffer has accepted the first `up_to` bytes of the stream. With acks=0, this is the only confirmation
    /// that a producer gets.
    Written {
        conn: ConnId,
        up_to: u64,
    },
    /// The connection has closed. Not delivered if the node closed it itself.
    Closed {
        conn: ConnId,
        why: CloseReason,
    },
    Flushed {
        token: FlushToken,
        result: Result<(), DiskError>,
    },
    /// Continues the work that the node has put off with [`super::EffectKind::Slice`].
    Slice(SliceToken),
    /// The time of [`super::Node::next_timeout`] may have come.
    Tick,
    Command(CallId, Command),
}
