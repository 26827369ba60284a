//! The HTTP server of `steplog lab`: the site's files, a watched experiment file, and endpoints that run an experiment
//! or control the live cluster.
//!
//! It listens on loopback only. Every request must name a loopback host in `Host`, which stops DNS rebinding. An endpoint
//! also needs the site's own `Origin` and a token that is new at each start.

mod files;
pub(super) mod live;
mod runs;

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine};
use bytes::Bytes;
use http_body_util::Full;
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, CACHE_CONTROL, CONTENT_TYPE, HOST, HeaderName, HeaderValue, ORIGIN};
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Method, Request, StatusCode};
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::sync::Semaphore;

use self::runs::Runs;
use super::listener::Listener;
use super::os::StopSignals;
use super::server_settings::sockets_max;
use crate::gateway::LOOPBACK;
use crate::message::{Language, message};

type Response = hyper::Response<Full<Bytes>>;

/// The watched file's path in URLs. Its last part names the experiment in share links.
const WATCHED: &str = "watched/experiment.toml";

/// The most HTTP connections at a time; a browser opens six. Further connections wait, and hyper closes one that sends
/// no request for 30 seconds.
const CONNECTIONS_MAX: usize = 256;

pub(super) struct LabServer {
    site: PathBuf,
    watched: Option<PathBuf>,
    port: u16,
    token: String,
    runs: Runs,
    live: Option<live::Endpoints>,
}

impl LabServer {
    pub fn bind(
        port: u16,
        site: PathBuf,
        watched: Option<PathBuf>,
        live: Option<live::Endpoints>,
    ) -> io::Result<(LabServer, Listener)> {
        let listener = Listener::bind(LOOPBACK, port)?;
        let mut token = [0; 18];
        getrandom::fill(&mut token).map_err(|error| io::Error::other(error.to_string()))?;
        let port = listener.port;
        let token = BASE64_URL_SAFE_NO_PAD.encode(token);
        Ok((LabServer { site, watched, port, token, runs: Runs::default(), live }, listener))
    }

    /// The page to open, with the token.
    pub fn url(&self) -> String {
        let page = match self.watched {
            Some(_) => format!("embed.html?src={WATCHED}&watch"),
            None if self.live.is_some() => "embed.html?live".to_owned(),
            None => "?experiment=playground".to_owned(),
        };
        format!("http://127.0.0.1:{}/{page}&token={}", self.port, self.token)
    }

    /// Serves until a signal or a failure of the listener. Then it stops a run in progress, which removes its files.
    pub async fn serve(self, listener: Listener, mut signals: StopSignals) -> io::Result<()> {
        let server = Arc::new(self);
        let result = tokio::select! {
            error = server.accept(listener) => Err(error),
            _ = signals.next() => Ok(()),
        };
        server.runs.stop().await;
        result
    }

    async fn accept(self: &Arc<Self>, listener: Listener) -> io::Error {
        let connections = Arc::new(Semaphore::new(CONNECTIONS_MAX.min(sockets_max())));
        loop {
            let permit = Arc::clone(&connections).acquire_owned().await;
            let socket = match listener.accept().await {
                Ok((socket, _)) => socket,
                Err(error) if error.kind() == io::ErrorKind::ConnectionAborted => continue,
                Err(error) => return error,
            };

            let server = Arc::clone(self);
            let service = service_fn(move |request| {
                let server = server.clone();
                async move { Ok::<_, !>(server.respond(request).await) }
            });
            let connection = http1::Builder::new()
                .timer(TokioTimer::new())
                .serve_connection(TokioIo::new(socket), service);
            tokio::spawn(async move {
                // An error concerns only this connection.
                let _ = connection.await;
                drop(permit);
            });
        }
    }

    async fn respond(&self, request: Request<Incoming>) -> Response {
        let header = |name: HeaderName| request.headers().get(name).and_then(|value| value.to_str().ok());
        let host = header(HOST).unwrap_or_default();
        if !is_loopback(host) {
            return text(StatusCode::FORBIDDEN, format!("Open this server as http://127.0.0.1:{}/.", self.port));
        }

        let path = request.uri().path().trim_start_matches('/');
        match (request.method(), path, &self.watched) {
            (&Method::POST, _, _) if path.starts_with("api/") => {
                if header(ORIGIN) != Some(&format!("http://{host}")) {
                    return text(StatusCode::FORBIDDEN, "Only this server's own pages may use its endpoints.");
                }

                let language =
                    if request.uri().query() == Some("lang=zh") { Language::Chinese } else { Language::English };
                let token = header(AUTHORIZATION).and_then(|value| value.strip_prefix("Bearer "));
                if !token.is_some_and(|token| equal_in_constant_time(token, &self.token)) {
                    return text(StatusCode::UNAUTHORIZED, message!("lab-needs-token").text(language));
                }

                match (path, &self.live) {
                    ("api/run", _) => self.runs.run(request.into_body(), language).await,
                    ("api/live/recording", Some(live)) => live.recording(request).await,
                    ("api/live/action", Some(live)) => live.action(request).await,
                    _ => text(StatusCode::NOT_FOUND, "No such endpoint. The live view needs `steplog lab --listen`."),
                }
            }
            (&Method::GET | &Method::HEAD, WATCHED, Some(file)) => files::read(file, "text/plain; charset=utf-8"),
            (&Method::GET | &Method::HEAD, _, _) => files::of_site(&self.site, request.uri()),
            _ => text(StatusCode::METHOD_NOT_ALLOWED, "This path only serves GET."),
        }
    }
}

/// Whether a `Host` header names this machine. The port may be any: `ssh -L`, a container or an editor may forward
/// another one.
fn is_loopback(host: &str) -> bool {
    let name = match host.rsplit_once(':') {
        Some((name, port)) if port.parse::<u16>().is_ok() => name,
        _ => host,
    };
    ["127.0.0.1", "localhost", "[::1]"]
        .iter()
        .any(|loopback| name.eq_ignore_ascii_case(loopback))
}

fn equal_in_constant_time(left: &str, right: &str) -> bool {
    left.len() == right.len() && left.bytes().zip(right.bytes()).fold(0, |bits, (a, b)| bits | (a ^ b)) == 0
}

fn response(status: StatusCode, content_type: &'static str, body: impl Into<Bytes>) -> Response {
    let mut response = Response::new(Full::new(body.into()));
    *response.status_mut() = status;
    let headers = response.headers_mut();
    headers.insert(CONTENT_TYPE, HeaderValue::from_static(content_type));
    headers.insert(CACHE_CONTROL, HeaderValue::from_static("no-cache"));
    headers.insert("x-content-type-options", HeaderValue::from_static("nosniff"));
    response
}

fn text(status: StatusCode, message: impl Into<String>) -> Response {
    response(status, "text/plain; charset=utf-8", message.into())
}
