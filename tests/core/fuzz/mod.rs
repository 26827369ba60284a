//! Deterministic fuzzing with malformed requests and damaged disks. The broker must not panic, respond out of order, or
//! fail well-behaved clients.

mod connections;
mod directories;
mod findings;
mod requests;
mod seeds;
