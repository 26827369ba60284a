//! The endpoints through which the page follows and controls the cluster. The server has authorized their requests.

use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;
use hyper::header::ACCEPT;
use hyper::{Request, StatusCode};
use tokio::sync::oneshot;

use super::Sender;
use crate::embedded::Cluster;
use crate::message::{Message, message};
use crate::native::lab::{Response, response, text};

const ACTION_BYTES_MAX: usize = 64 << 10;
const JSON: &str = "application/json";

/// The form of an error response. The page accepts JSON, which has the error in every language.
#[derive(Clone, Copy)]
enum ErrorFormat {
    Text,
    Json,
}

impl ErrorFormat {
    fn of(request: &Request<Incoming>) -> ErrorFormat {
        let accepted = request.headers().get(ACCEPT).and_then(|value| value.to_str().ok());
        if accepted.is_some_and(|types| types.contains(JSON)) { ErrorFormat::Json } else { ErrorFormat::Text }
    }

    fn response(self, status: StatusCode, error: &Message) -> Response {
        match self {
            ErrorFormat::Text => text(status, error.to_string()),
            ErrorFormat::Json => response(status, JSON, serde_json::json!(error).to_string()),
        }
    }
}

pub struct Endpoints(pub(super) Sender);

impl Endpoints {
    pub async fn recording(&self, request: Request<Incoming>) -> Response {
        let mut parameters = request.uri().query().unwrap_or_default().split('&');
        let Some(from) = parameters.find_map(|parameter| parameter.strip_prefix("from=")?.parse().ok()) else {
            return text(StatusCode::BAD_REQUEST, "Expected ?from=N, a position in the recording.");
        };

        self.call(ErrorFormat::of(&request), move |cluster| {
            let bytes = cluster.recording(from).map_err(Message::verbatim)?;
            Ok(response(StatusCode::OK, "application/octet-stream", bytes))
        })
        .await
    }

    pub async fn action(&self, request: Request<Incoming>) -> Response {
        let format = ErrorFormat::of(&request);
        let Ok(body) = Limited::new(request.into_body(), ACTION_BYTES_MAX).collect().await else {
            let error = message!("embedded-action-too-large", bytes = ACTION_BYTES_MAX);
            return format.response(StatusCode::PAYLOAD_TOO_LARGE, &error);
        };
        let Ok(json) = String::from_utf8(body.to_bytes().into()) else {
            return text(StatusCode::BAD_REQUEST, "An action must be UTF-8.");
        };

        self.call(format, move |cluster| {
            cluster
                .apply_page_action(&json)
                .map(|()| text(StatusCode::NO_CONTENT, ""))
        })
        .await
    }

    /// Runs `call` in the host's task, and waits for its response.
    async fn call(
        &self,
        format: ErrorFormat,
        call: impl FnOnce(&mut Cluster) -> Result<Response, Message> + Send + 'static,
    ) -> Response {
        let (sender, result) = oneshot::channel();
        let run = Box::new(move |cluster: &mut Cluster| _ = sender.send(call(cluster)));
        // If the host has ended, this drops `sender`.
        let _ = self.0.send(super::Message::Call(run));

        match result.await {
            Ok(result) => result.unwrap_or_else(|message| format.response(StatusCode::BAD_REQUEST, &message)),
            Err(_) => format.response(StatusCode::SERVICE_UNAVAILABLE, &message!("embedded-cluster-stopped")),
        }
    }
}
