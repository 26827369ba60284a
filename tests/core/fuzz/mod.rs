//! Seeded noise, the same at every run: what peers and disks can do to a broker at their worst. None of it may make the
//! broker panic, answer out of turn, or fail those who do nothing wrong.

mod connections;
mod directories;
mod findings;
mod requests;
mod seeds;
