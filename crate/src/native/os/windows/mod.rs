//! Windows 10 and later.

pub mod files;
pub mod processes;
pub mod signals;

fn os_error(error: winsafe::co::ERROR) -> std::io::Error {
    std::io::Error::from_raw_os_error(error.raw().cast_signed())
}
