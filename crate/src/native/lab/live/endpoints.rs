//! The endpoints through which the page follows and controls the cluster. The server has authorized their requests.

use http_body_util::{BodyExt, Limited};
use hyper::body::Incoming;
use hyper::{StatusCode, Uri};
use tokio::sync::oneshot;

use super::{Message, Sender};
use crate::embedded::Cluster;
use crate::native::lab::{Response, response, text};

const ACTION_BYTES_MAX: usize = 64 << 10;

pub struct Endpoints(pub(super) Sender);

impl Endpoints {
    pub async fn recording(&self, uri: &Uri) -> Response {
        let mut parameters = uri.query().unwrap_or_default().split('&');
        let Some(from) = parameters.find_map(|parameter| parameter.strip_prefix("from=")?.parse().ok()) else {
            return text(StatusCode::BAD_REQUEST, "Expected ?from=N, a position in the recording.");
        };
        self.call(move |cluster| Ok(response(StatusCode::OK, "application/octet-stream", cluster.recording(from)?)))
            .await
    }

    pub async fn action(&self, body: Incoming) -> Response {
        let Ok(body) = Limited::new(body, ACTION_BYTES_MAX).collect().await else {
            return text(StatusCode::PAYLOAD_TOO_LARGE, format!("An action has at most {ACTION_BYTES_MAX} bytes."));
        };
        let Ok(json) = String::from_utf8(body.to_bytes().into()) else {
            return text(StatusCode::BAD_REQUEST, "An action must be UTF-8.");
        };
        self.call(move |cluster| cluster.act(&json).map(|()| text(StatusCode::NO_CONTENT, ""))).await
    }

    async fn call(&self, call: impl FnOnce(&mut Cluster) -> Result<Response, String> + Send + 'static) -> Response {
        let (sender, result) = oneshot::channel();
        // If the host has ended, this drops `sender`.
        let _ = self.0.send(Message::Call(Box::new(move |cluster| _ = sender.send(call(cluster)))));
        match result.await {
            Ok(result) => result.unwrap_or_else(|message| text(StatusCode::BAD_REQUEST, message)),
            Err(_) => text(StatusCode::SERVICE_UNAVAILABLE, "The cluster has stopped."),
        }
    }
}
