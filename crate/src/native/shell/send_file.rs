//! Writes bytes and file ranges to a socket. On Linux, `sendfile` sends a range from the page cache without copying it.

use std::fs::File;
use std::io::{self, IoSlice};

use socket2::SockRef;
use tokio::io::Interest;
use tokio::net::TcpStream;
use tokio::net::tcp::OwnedWriteHalf;

use super::outbox::Sink;

impl Sink for &OwnedWriteHalf {
    fn write(&mut self, slices: &[IoSlice<'_>], more: bool) -> io::Result<usize> {
        /// Linux's flag for `send` that says that more data follows, so no packet is sent yet. It is the same on every
        /// architecture.
        const MSG_MORE: i32 = 0x8000;
        if !(more && cfg!(target_os = "linux")) {
            return self.try_write_vectored(slices);
        }
        let socket: &TcpStream = self.as_ref();
        socket.try_io(Interest::WRITABLE, || SockRef::from(socket).send_vectored_with_flags(slices, MSG_MORE))
    }

    fn send_file(&mut self, file: &File, position: u64, len: u64) -> io::Result<usize> {
        send_file(self.as_ref(), file, position, len)
    }
}

#[cfg(target_os = "linux")]
fn send_file(socket: &TcpStream, file: &File, mut position: u64, len: u64) -> io::Result<usize> {
    let count = usize::try_from(len).unwrap_or(usize::MAX);
    socket.try_io(Interest::WRITABLE, || Ok(rustix::fs::sendfile(socket, file, Some(&mut position), count)?))
}

#[cfg(not(target_os = "linux"))]
fn send_file(socket: &TcpStream, file: &File, position: u64, len: u64) -> io::Result<usize> {
    use crate::native::os::FileExt;

    const COPIED_BYTES: u64 = 256 * 1024;
    let mut bytes = vec![0; len.min(COPIED_BYTES) as usize];
    let read = file.read_at(&mut bytes, position)?;
    if read == 0 { Ok(0) } else { socket.try_write(&bytes[..read]) }
}
