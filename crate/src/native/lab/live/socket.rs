//! The tasks that accept clients and copy their bytes to and from the cluster, with backpressure in both directions.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Buf, Bytes, BytesMut};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc};

use super::{Message, Sender};
use crate::embedded::{SocketEvent, SocketId, SocketInput};
use crate::native::listener::Listener;
use crate::node::CloseReason;

/// The most bytes that may wait for the receiver, which may be paused. Above that, the sender is not read.
const BACKLOG_BYTES_MAX: usize = 1 << 20;
const READ_BYTES: usize = 64 << 10;
/// How long to wait when accepting fails, as it does while the process has no file descriptor left.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(100);

type Events = mpsc::UnboundedReceiver<SocketEvent>;

pub(super) async fn accept(broker: i32, listener: Listener, permits: Arc<Semaphore>, host: Sender) {
    while let Ok(permit) = Arc::clone(&permits).acquire_owned().await {
        match listener.accept().await {
            Ok((stream, _)) => _ = host.send(Message::Accepted { broker, stream, permit }),
            Err(_) => tokio::time::sleep(ACCEPT_BACKOFF).await,
        }
    }
}

pub(super) async fn serve(
    id: SocketId,
    stream: TcpStream,
    events: Events,
    host: Sender,
    _permit: OwnedSemaphorePermit,
) {
    let input = |input| _ = host.send(Message::Socket(id, input));
    // To the broker, an error is the same as a close.
    let _ = copy(stream, events, input).await;
    input(SocketInput::Close);
}

/// Copies bytes between a socket and the cluster, until either side closes.
async fn copy(mut stream: TcpStream, mut events: Events, input: impl Fn(SocketInput)) -> io::Result<()> {
    stream.set_nodelay(true)?;
    let (mut reader, mut writer) = stream.split();
    let mut buffer = vec![0; READ_BYTES];
    // The cluster's bytes that are not yet written to the socket.
    let mut unsent = BytesMut::new();

    // The total bytes read from the socket, and how many of them the cluster has passed on to the broker.
    let mut received = 0;
    let mut forwarded = 0;

    // Whether the cluster has been told to stop sending.
    let mut is_paused = false;

    loop {
        tokio::select! {
            // A response is written before a reset that follows it.
            biased;
            written = writer.write(&unsent), if !unsent.is_empty() => {
                unsent.advance(written?);
                // An idle connection must not keep the buffer of its largest response.
                if unsent.is_empty() {
                    unsent = BytesMut::new();
                }
            }
            event = events.recv() => match event {
                Some(SocketEvent::Data(bytes)) => unsent.extend_from_slice(&bytes),
                Some(SocketEvent::Forwarded(total)) => forwarded = total,
                Some(SocketEvent::Closed(CloseReason::Finished)) => break,
                // With a linger time of zero, closing the socket resets the connection.
                Some(SocketEvent::Closed(_)) | None => return writer.as_ref().set_zero_linger(),
            },
            read = reader.read(&mut buffer), if received <= forwarded + BACKLOG_BYTES_MAX as u64 => match read? {
                0 => break,
                length => {
                    received += length as u64;
                    input(SocketInput::Data(Bytes::copy_from_slice(&buffer[..length])));
                }
            },
        }

        let is_backlogged = unsent.len() > BACKLOG_BYTES_MAX;
        if is_paused != is_backlogged {
            is_paused = is_backlogged;
            input(SocketInput::Paused(is_paused));
        }
    }

    writer.write_all(&unsent).await?;
    writer.shutdown().await
}
