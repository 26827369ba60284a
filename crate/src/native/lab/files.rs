//! Serves files.

use std::path::Path;

use hyper::header::LOCATION;
use hyper::{StatusCode, Uri};

use super::{Response, response, text};

/// The site's file names are plain ASCII, so a path with an escape, a dot directory or a backslash names none of them.
pub(super) fn of_site(site: &Path, uri: &Uri) -> Response {
    let path = uri.path().trim_start_matches('/');
    let is_plain = |part: &str| {
        !part.starts_with('.') && part.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte))
    };
    if !path.split('/').all(is_plain) {
        return text(StatusCode::NOT_FOUND, "The site has no such file.");
    }
    let mut file = site.join(path);
    if file.is_dir() {
        // The page's relative links need the slash.
        if !uri.path().ends_with('/') {
            return redirect(&format!("/{path}/{}", uri.query().map(|query| format!("?{query}")).unwrap_or_default()));
        }
        file.push("index.html");
    }
    // On Windows, names such as CON open a device in every directory.
    if !file.is_file() {
        return text(StatusCode::NOT_FOUND, "The site has no such file.");
    }
    let content_type = match file.extension().and_then(|extension| extension.to_str()) {
        Some("html") => "text/html; charset=utf-8",
        Some("js") => "text/javascript",
        Some("css") => "text/css",
        Some("json") => "application/json",
        Some("wasm") => "application/wasm",
        Some("svg") => "image/svg+xml",
        Some("png") => "image/png",
        Some("webp") => "image/webp",
        Some("gif") => "image/gif",
        _ => "application/octet-stream",
    };
    read(&file, content_type)
}

fn redirect(location: &str) -> Response {
    let mut response = text(StatusCode::FOUND, "");
    response.headers_mut().extend(location.parse().ok().map(|location| (LOCATION, location)));
    response
}

pub(super) fn read(file: &Path, content_type: &'static str) -> Response {
    match std::fs::read(file) {
        Ok(bytes) => response(StatusCode::OK, content_type, bytes),
        Err(error) => text(StatusCode::NOT_FOUND, format!("Cannot read this file: {error}.")),
    }
}
