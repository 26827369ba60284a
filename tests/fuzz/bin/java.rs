#![no_main]

steplog_fuzz::fuzz!();
