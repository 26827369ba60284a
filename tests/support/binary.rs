//! The binary under test.

/// `STEPLOG_BINARY` names another one, such as an installed binary.
#[allow(clippy::disallowed_methods)]
pub fn binary() -> &'static str {
    static PATH: std::sync::LazyLock<String> = std::sync::LazyLock::new(|| {
        std::env::var("STEPLOG_BINARY").unwrap_or_else(|_| env!("CARGO_BIN_EXE_steplog").to_owned())
    });
    &PATH
}
