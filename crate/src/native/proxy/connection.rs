//! Accepts connections, forwards their frames whole, and executes the [`FrameAction`]s that their [`Hooks`] return.
//!
//! Each accepted connection gets a second one to the [`Target`]. Requests and responses are forwarded concurrently,
//! until both directions have an [`End`]. The two ends then decide whether the sockets are closed normally or reset.
//!
//! A fault can cut the connection before or after a frame, hold a frame back, send a request twice, or make a request
//! fail with an error code. For an error code, the [`ErrorInjector`] sends the broker a *substitute* request, and adds
//! the error to the response. A cut *link* is something else: frames wait, and the connection stays open.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::{Buf, Bytes};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::sync::{Notify, Semaphore};

use crate::kafka::network::error_injection::{ErrorInjector, SUBSTITUTE_CORRELATION_ID};
use crate::native::listener::Listener;
use crate::native::logging::{NETWORK, Throttle};
use crate::native::os;
use crate::native::server_settings::sockets_max;
use crate::native::shell::Clock;
use crate::protocol::node::Address;
use crate::protocol::wire::{ErrorCode, RequestFrame};
use crate::simulator::experiment::Direction;
use crate::simulator::intercept::Action;
use crate::simulator::sim::FrameAction;

/// The buffer of a larger frame grows as its bytes arrive, so that a false size costs no memory.
const PREALLOCATED_BYTES_MAX: u32 = 2 * 1024 * 1024;

/// How long to wait for both peers to close a connection that was cut.
const LINGER: Duration = Duration::from_secs(5);

/// How long to wait when accepting fails, as it does while the process has no file descriptor left.
const ACCEPT_RETRY: Duration = Duration::from_millis(100);

/// Decides what happens to the frames of one connection. Frames are without their size prefix.
pub(super) trait Hooks: 'static {
    fn on_frame(&self, direction: Direction, frame: &Bytes) -> Option<Action>;

    /// Waits while the link is cut in this direction.
    async fn wait_for_link(&self, _direction: Direction) {}

    /// Called when no response will follow, possibly more than once.
    fn on_close(&self) {}
}

/// The listener that a proxy forwards to.
#[derive(Debug, Clone)]
pub(super) struct Target {
    pub address: Address,
    /// A larger request resets the connection.
    pub request_bytes_max: u32,
}

/// What both directions of one connection share.
struct Connection<H> {
    hooks: H,
    target: Target,
    /// The requests that were sent twice, by correlation id, each with the response that comes next.
    duplicated: RefCell<BTreeMap<i32, NextResponse>>,
    injector: RefCell<ErrorInjector>,
    stop: StopFlag,
}

/// Which of the two responses to a duplicated request comes next.
enum NextResponse {
    First,
    Second,
}

/// Stops forwarding in both directions of a connection.
#[derive(Default)]
struct StopFlag {
    is_stopped: Cell<bool>,
    notify: Notify,
}

impl StopFlag {
    fn set(&self) {
        self.is_stopped.set(true);
        self.notify.notify_waiters();
    }

    async fn wait(&self) {
        let notified = self.notify.notified();
        if !self.is_stopped.get() {
            notified.await;
        }
    }
}

/// Why forwarding ended in one direction. If the two directions end differently, the variant that is declared later
/// decides how the connection is closed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum End {
    /// The sender closed the connection normally.
    Finished,
    /// The other direction stopped the connection.
    Stopped,
    /// A fault cut the connection. The peers see the close only after this delay.
    Cut(Duration),
    /// Reading from the sender or writing to the receiver failed.
    Reset,
}

/// One permit for each connection that this process can proxy.
pub(super) fn permits() -> Arc<Semaphore> {
    os::raise_open_file_limit();
    // A proxied connection has two sockets.
    Arc::new(Semaphore::new((sockets_max() / 2).min(Semaphore::MAX_PERMITS)))
}

/// Proxies each connection in a local task of its own. Never returns.
pub(super) async fn serve<H: Hooks>(
    listener: Listener,
    target: Target,
    permits: Arc<Semaphore>,
    new_hooks: impl Fn() -> H,
) {
    let mut rejection_warning = Throttle::once_a_minute();
    let clock = Clock::starting_now();
    loop {
        let Ok((stream, _)) = listener.accept().await else {
            tokio::time::sleep(ACCEPT_RETRY).await;
            continue;
        };
        let Ok(permit) = Arc::clone(&permits).try_acquire_owned() else {
            rejection_warning.run(clock.now().mono, |suppressed| {
                tracing::warn!(target: NETWORK, suppressed, "The proxy rejected a connection. Raise the limit on open files with ulimit -n");
            });
            continue;
        };

        let connection = Connection {
            hooks: new_hooks(),
            target: target.clone(),
            duplicated: RefCell::default(),
            injector: RefCell::default(),
            stop: StopFlag::default(),
        };
        tokio::task::spawn_local(async move {
            connection.run(stream).await;
            drop(permit);
        });
    }
}

impl<H: Hooks> Connection<H> {
    async fn run(self, client: TcpStream) {
        // The TCP handshake needs both directions.
        self.hooks.wait_for_link(Direction::Request).await;
        self.hooks.wait_for_link(Direction::Response).await;
        let Ok(server) = TcpStream::connect((self.target.address.host.as_str(), self.target.address.port)).await else {
            return reset(&client);
        };
        for stream in [&client, &server] {
            // This fails only on a broken socket, which the first read reports.
            let _ = stream.set_nodelay(true);
        }

        let (mut from_client, mut to_client) = client.into_split();
        let (mut from_server, mut to_server) = server.into_split();
        let requests = self.forward(Direction::Request, &mut from_client, &mut to_server);
        let responses = self.forward(Direction::Response, &mut from_server, &mut to_client);
        let (requests_end, responses_end) = tokio::join!(requests, responses);
        self.hooks.on_close();

        match requests_end.max(responses_end) {
            End::Finished | End::Stopped => {}
            End::Reset => {
                reset(to_client.as_ref());
                reset(to_server.as_ref());
            }
            // Both sockets are closed normally after the delay. They are read all the while: with unread data the
            // kernel would send a reset instead, which can discard data that was already delivered.
            End::Cut(delay) => {
                discard_for(delay, &mut from_client, &mut from_server).await;
                let _ = tokio::join!(to_client.shutdown(), to_server.shutdown());
                let _ = tokio::time::timeout(LINGER, discard_until_closed(&mut from_client, &mut from_server)).await;
            }
        }
    }

    /// Forwards frames in one direction until it ends.
    async fn forward(&self, direction: Direction, from: &mut OwnedReadHalf, to: &mut OwnedWriteHalf) -> End {
        let bytes_max = if direction == Direction::Request { self.target.request_bytes_max } else { u32::MAX };
        loop {
            let frame = tokio::select! {
                biased;
                () = self.stop.wait() => return End::Stopped,
                frame = read_frame(from, bytes_max) => frame,
            };
            // A cut link delays whatever was read, even a close or an error.
            tokio::select! {
                biased;
                () = self.stop.wait() => return End::Stopped,
                () = self.hooks.wait_for_link(direction) => {}
            }

            let forwarded = match frame {
                Ok(Some(frame)) => self.forward_frame(direction, frame, to).await,
                // The sender has closed the connection.
                Ok(None) => {
                    if direction == Direction::Response {
                        self.hooks.on_close();
                    }
                    let _ = to.shutdown().await;
                    return End::Finished;
                }
                Err(_) => Err(End::Reset),
            };
            if let Err(end) = forwarded {
                self.stop.set();
                return end;
            }
        }
    }

    /// Forwards one frame, applying its fault if it has one.
    async fn forward_frame(&self, direction: Direction, received: Bytes, to: &mut OwnedWriteHalf) -> Result<(), End> {
        let is_response = direction == Direction::Response;
        let correlation_id = correlation_id(direction, &received);

        // The hooks see frames as the client does. So an error is injected into a response before they run, and into a
        // request after they have run.
        let is_response_to_substitute = is_response && correlation_id == Some(SUBSTITUTE_CORRELATION_ID);
        let mut frame = if is_response_to_substitute { self.response_with_error(received)? } else { received };
        let fault = self.hooks.on_frame(direction, &frame);
        let action = fault.as_ref().map(|fault| fault.kind);
        if !is_response {
            frame = self.request_to_send(frame, fault)?;
        }

        match action {
            Some(FrameAction::CutBefore(delay)) => return Err(End::Cut(std_duration(delay))),
            Some(FrameAction::CutAfter(delay)) => {
                // Stop first, so that the response cannot be forwarded during the write.
                self.stop.set();
                let _ = write_frame(to, &frame).await;
                return Err(End::Cut(std_duration(delay)));
            }
            Some(FrameAction::Hold(span)) => {
                tokio::select! {
                    () = tokio::time::sleep(std_duration(span)) => {}
                    () = self.stop.wait() => return Err(End::Stopped),
                }
            }
            // Write the extra copy here. The frame itself is written after the `match`.
            Some(FrameAction::SendAgain) => {
                if let Some(id) = correlation_id {
                    self.duplicated.borrow_mut().insert(id, NextResponse::First);
                }
                write_frame(to, &frame).await?;
            }
            None => {
                // The client has sent its request once, so it gets only the first of the two responses.
                if is_response && let Some(id) = correlation_id {
                    let is_duplicate = self.record_response(id);
                    if is_duplicate {
                        return Ok(());
                    }
                }
            }
            // `request_to_send` has applied this fault.
            Some(FrameAction::Error(_)) => {}
        }

        write_frame(to, &frame).await
    }

    /// Passes a request through the error injector, which replaces it if `fault` is an error code. A frame that is not
    /// a valid request stays as it is. If the injector returns no request, the connection is cut.
    fn request_to_send(&self, frame: Bytes, fault: Option<Action>) -> Result<Bytes, End> {
        let Ok(request) = RequestFrame::new(frame.clone()) else { return Ok(frame) };

        let error = fault.and_then(|fault| match fault.kind {
            FrameAction::Error(code) => Some((ErrorCode(code), fault.failing)),
            _ => None,
        });
        let to_send = self.injector.borrow_mut().on_request(request, error);
        Ok(to_send.ok_or(End::Cut(Duration::ZERO))?.bytes().clone())
    }

    /// Turns the broker's response to a substitute request into the response for the client. If the injector returns
    /// none, the connection is cut.
    fn response_with_error(&self, frame: Bytes) -> Result<Bytes, End> {
        let response = self.injector.borrow_mut().on_response(frame);
        response.ok_or(End::Cut(Duration::ZERO))
    }

    /// Records a response, and returns whether it is the second response to a duplicated request.
    fn record_response(&self, correlation_id: i32) -> bool {
        let mut duplicated = self.duplicated.borrow_mut();
        match duplicated.remove(&correlation_id) {
            None => false,
            Some(NextResponse::First) => {
                duplicated.insert(correlation_id, NextResponse::Second);
                false
            }
            Some(NextResponse::Second) => true,
        }
    }
}

pub(super) fn correlation_id(direction: Direction, frame: &[u8]) -> Option<i32> {
    // In a request, the correlation id follows the API key and version, which take 4 bytes. A response starts with it.
    let at = if direction == Direction::Request { 4 } else { 0 };
    frame.get(at..)?.first_chunk().map(|bytes| i32::from_be_bytes(*bytes))
}

/// Reads one frame without its size prefix. Returns `None` if the peer has closed the connection.
async fn read_frame(from: &mut OwnedReadHalf, bytes_max: u32) -> io::Result<Option<Bytes>> {
    let size = match from.read_u32().await {
        Ok(size) if size <= bytes_max => size,
        Ok(_) => return Err(io::ErrorKind::InvalidData.into()),
        Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => return Ok(None),
        Err(error) => return Err(error),
    };

    let mut frame = Vec::with_capacity(size.min(PREALLOCATED_BYTES_MAX) as usize);
    let mut rest = from.take(size.into());
    while rest.limit() > 0 {
        if rest.read_buf(&mut frame).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
    Ok(Some(frame.into()))
}

async fn write_frame(to: &mut OwnedWriteHalf, frame: &[u8]) -> Result<(), End> {
    let size = u32::try_from(frame.len()).map_err(|_| End::Reset)?.to_be_bytes();
    to.write_all_buf(&mut Buf::chain(&size[..], frame))
        .await
        .map_err(|_| End::Reset)
}

/// Discards what both peers send during the whole `delay`, even if they close before its end.
async fn discard_for(delay: Duration, from_client: &mut OwnedReadHalf, from_server: &mut OwnedReadHalf) {
    let forever = async {
        discard_until_closed(from_client, from_server).await;
        std::future::pending::<()>().await;
    };
    let _ = tokio::time::timeout(delay, forever).await;
}

async fn discard_until_closed(from_client: &mut OwnedReadHalf, from_server: &mut OwnedReadHalf) {
    tokio::join!(discard(from_client), discard(from_server));
}

async fn discard(from: &mut OwnedReadHalf) {
    let mut sink = [0; 4096];
    while from.read(&mut sink).await.is_ok_and(|read| read > 0) {}
}

/// Makes the peer see a reset when the stream is dropped, as it would without the proxy.
fn reset(stream: &TcpStream) {
    let _ = stream.set_zero_linger();
}

fn std_duration(span: crate::protocol::node::Duration) -> Duration {
    Duration::from_micros(span.0)
}
