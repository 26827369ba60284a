//! The wire codec, tested against recordings of Apache Kafka 4.3.0, another implementation, and malformed input.

mod corpus;
mod hostile;
mod judge;
mod oracle;
mod records;
mod rules;
