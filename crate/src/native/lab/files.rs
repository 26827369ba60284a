//! Serves files, by the same rules as the npm package (`www/src/bin/site-server.ts`).

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::LazyLock;

use hyper::header::LOCATION;
use hyper::{StatusCode, Uri};

use super::{Response, response, text};

/// The media type for each file extension. The npm package reads the same file.
static MEDIA_TYPES: LazyLock<BTreeMap<&str, &str>> =
    LazyLock::new(|| serde_json::from_str(include_str!("media-types.json")).expect("the table is valid JSON"));

/// Responds with the file of the site that `uri` names. A directory is served by its index.html.
pub(super) fn of_site(site: &Path, uri: &Uri) -> Response {
    let not_found = || text(StatusCode::NOT_FOUND, "The site has no such file.");
    let path = uri.path().trim_start_matches('/');
    let mut file = site.to_owned();
    for part in percent_decoded(path).split('/') {
        // No path may leave the site, on Windows either, or name a hidden file.
        if part.starts_with('.') || part.contains(['\\', ':', '\0']) {
            return not_found();
        }
        file.push(part);
    }

    if uri.path().ends_with('/') {
        file.push("index.html");
    } else if file.join("index.html").is_file() && is_inside(&file, site) {
        // The page's relative links need the slash.
        return redirect(&format!("/{path}/{}", uri.query().map(|query| format!("?{query}")).unwrap_or_default()));
    }
    // Reading a pipe could block. On Windows, names such as CON open a device in every directory.
    if !file.is_file() || !is_inside(&file, site) {
        return not_found();
    }

    let extension = format!(".{}", file.extension().unwrap_or_default().display()).to_ascii_lowercase();
    let media_type = MEDIA_TYPES
        .get(extension.as_str())
        .unwrap_or(&"application/octet-stream");
    read(&file, media_type)
}

/// Whether a path stays in the site when its symbolic links are followed.
fn is_inside(path: &Path, site: &Path) -> bool {
    matches!((path.canonicalize(), site.canonicalize()), (Ok(path), Ok(site)) if path.starts_with(&site))
}

/// Decodes a URL's path. A `%` without two hexadecimal digits stands for itself, as in a browser.
fn percent_decoded(path: &str) -> String {
    let digit = |byte: &u8| char::from(*byte).to_digit(16);
    let mut decoded = Vec::new();
    let mut rest = path.as_bytes();
    while let [first, after_first @ ..] = rest {
        if let [b'%', high, low, after_escape @ ..] = rest
            && let Some((high, low)) = digit(high).zip(digit(low))
        {
            decoded.push((high * 16 + low) as u8);
            rest = after_escape;
        } else {
            decoded.push(*first);
            rest = after_first;
        }
    }
    String::from_utf8_lossy(&decoded).into_owned()
}

fn redirect(location: &str) -> Response {
    let mut response = text(StatusCode::FOUND, "");
    if let Ok(location) = location.parse() {
        response.headers_mut().insert(LOCATION, location);
    }
    response
}

pub(super) fn read(file: &Path, content_type: &'static str) -> Response {
    match std::fs::read(file) {
        Ok(bytes) => response(StatusCode::OK, content_type, bytes),
        Err(error) => text(StatusCode::NOT_FOUND, format!("Cannot read this file: {error}.")),
    }
}
