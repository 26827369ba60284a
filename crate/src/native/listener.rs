//! Binds TCP ports. A loopback address stands for both 127.0.0.1 and ::1, because a client may resolve `localhost` to
//! either.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs};

use tokio::net::{TcpListener, TcpSocket, TcpStream};

use super::logging::NETWORK;
use super::os;

/// Connections that the kernel holds for us until they are accepted.
const BACKLOG: u32 = 1024;

/// How many free ports of one address family are tried in the other.
const ATTEMPTS_MAX: usize = 16;

/// A port that does not listen yet. On Linux, another socket can still bind it by its number.
#[derive(Debug)]
pub(crate) struct BoundPort {
    pub port: u16,
    socket: TcpSocket,
    /// The same port on the other loopback address, if `socket` is on a loopback address.
    other_family: Option<io::Result<TcpSocket>>,
}

impl BoundPort {
    /// Port 0 selects a free one. As in Java, a name's IPv4 addresses are tried first.
    pub(crate) fn bind(host: &str, port: u16) -> io::Result<BoundPort> {
        let mut addresses: Vec<_> = (host, port).to_socket_addrs()?.collect();
        addresses.sort_by_key(SocketAddr::is_ipv6);

        let mut first_error = None;
        for address in addresses {
            match BoundPort::bind_both(address) {
                // If the port is in use, fail at once. After any other error, try the name's next address.
                Err(error) if error.kind() != io::ErrorKind::AddrInUse => _ = first_error.get_or_insert(error),
                result => return result,
            }
        }
        Err(first_error.unwrap_or_else(|| io::Error::new(io::ErrorKind::NotFound, "the host name does not resolve")))
    }

    /// Binds `address` and, if it is a loopback address, the same port on the other loopback address.
    fn bind_both(address: SocketAddr) -> io::Result<BoundPort> {
        let other: Option<IpAddr> = match address.ip() {
            IpAddr::V4(Ipv4Addr::LOCALHOST) => Some(Ipv6Addr::LOCALHOST.into()),
            IpAddr::V6(Ipv6Addr::LOCALHOST) => Some(Ipv4Addr::LOCALHOST.into()),
            _ => None,
        };

        // With port 0, the kernel may select a port that is in use in the other family. Then try again. The rejected
        // sockets stay bound meanwhile, so that the kernel selects another port.
        let mut unsuitable = Vec::new();
        loop {
            let socket = bind_socket(address)?;
            let port = socket.local_addr()?.port();
            let other_family = other.map(|ip| bind_socket((ip, port).into()));
            let is_in_use = matches!(&other_family, Some(Err(error)) if error.kind() == io::ErrorKind::AddrInUse);
            let can_try_another_port = address.port() == 0 && unsuitable.len() < ATTEMPTS_MAX;
            if !is_in_use || !can_try_another_port {
                return Ok(BoundPort { port, socket, other_family });
            }
            unsuitable.push(socket);
        }
    }

    /// Leaves the other address family to another listener with this port (KIP-797).
    pub(crate) fn in_one_family(self) -> BoundPort {
        BoundPort { other_family: None, ..self }
    }

    pub(crate) fn listen(self) -> io::Result<Listener> {
        let port = self.port;
        let socket = self.socket.listen(BACKLOG)?;
        let other_family = match self.other_family.map(|socket| socket?.listen(BACKLOG)) {
            Some(Ok(listener)) => Some(listener),
            Some(Err(error)) if error.kind() == io::ErrorKind::AddrInUse => {
                tracing::warn!(
                    target: NETWORK,
                    port,
                    "Another process has this port on the other loopback address (127.0.0.1 or ::1), and clients of \
                     localhost may reach it instead. Stop it, or choose another port"
                );
                None
            }
            // Any other error means that the machine lacks the family.
            Some(Err(_)) | None => None,
        };
        Ok(Listener { port, socket, other_family })
    }
}

pub(crate) struct Listener {
    pub port: u16,
    socket: TcpListener,
    other_family: Option<TcpListener>,
}

impl Listener {
    pub(crate) fn bind(host: &str, port: u16) -> io::Result<Listener> {
        BoundPort::bind(host, port)?.listen()
    }

    pub(crate) async fn accept(&self) -> io::Result<(TcpStream, SocketAddr)> {
        let Some(other) = &self.other_family else { return self.socket.accept().await };
        tokio::select! {
            accepted = self.socket.accept() => accepted,
            accepted = other.accept() => accepted,
        }
    }
}

fn bind_socket(address: SocketAddr) -> io::Result<TcpSocket> {
    let (socket, address) = socket_for(address)?;
    // With SO_REUSEADDR, Linux lets sockets share a port until one listens. An ephemeral port must not be shared, so
    // the option is set after binding. A fixed port needs it before, since old connections may be in TIME_WAIT.
    if address.port() != 0 {
        os::allow_rebinding(&socket)?;
    }
    socket.bind(address)?;
    os::allow_rebinding(&socket)?;
    Ok(socket)
}

/// An unbound socket for `address`, and the address to bind it to. As in Java, a wildcard address serves both IPv4 and IPv6
/// if the machine has IPv6.
fn socket_for(address: SocketAddr) -> io::Result<(TcpSocket, SocketAddr)> {
    if address.ip().is_unspecified()
        && let Ok(socket) = TcpSocket::new_v6()
        && socket2::SockRef::from(&socket).set_only_v6(false).is_ok()
    {
        return Ok((socket, (Ipv6Addr::UNSPECIFIED, address.port()).into()));
    }

    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    Ok((socket, address))
}
