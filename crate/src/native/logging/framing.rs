//! Follows the frame boundaries of a connection, to say why the server found no valid request in it. Copies six bytes per frame.

use crate::protocol::wire::ApiKey;

/// The size of the shortest request header: the API key, version, correlation id and the length of the client id.
const HEADER_BYTES_MIN: i32 = 10;

#[derive(Debug, Default)]
pub(super) struct Framing {
    /// The size and API key of the next frame, as far as they have arrived.
    head: [u8; 6],
    head_length: usize,
    /// How many bytes of the current frame are still to be skipped.
    remaining: usize,
    /// What is wrong with the first invalid frame.
    pub problem: Option<String>,
}

impl Framing {
    pub(crate) fn push(&mut self, mut bytes: &[u8], frame_bytes_max: i32) {
        while self.problem.is_none() {
            // Skip the rest of the current frame, and add one byte to the head of the next.
            let skipped = self.remaining.min(bytes.len());
            self.remaining -= skipped;
            let Some((byte, rest)) = bytes[skipped..].split_first() else { return };
            bytes = rest;
            self.head[self.head_length] = *byte;
            self.head_length += 1;

            // The size is checked as soon as its four bytes have arrived, and the API key after two more.
            let [size @ .., key_high, key_low] = self.head;
            if self.head_length == size.len() {
                self.problem = size_problem(size, frame_bytes_max);
            } else if self.head_length == self.head.len() {
                let key = i16::from_be_bytes([key_high, key_low]);
                self.problem = ApiKey(key).api().is_none().then(|| format!("unknown API key {key}"));
                self.head_length = 0;
                // The size includes the two bytes of the API key, which have been read already.
                self.remaining = i32::from_be_bytes(size) as usize - size_of::<i16>();
            }
        }
    }
}

fn size_problem(bytes: [u8; 4], max: i32) -> Option<String> {
    let size = i32::from_be_bytes(bytes);
    if (HEADER_BYTES_MIN..=max).contains(&size) {
        return None;
    }

    Some(match &bytes {
        [0x16, 0x03, ..] => "the client started a TLS handshake; set security.protocol=PLAINTEXT".to_owned(),
        b"GET " | b"POST" | b"PUT " | b"HEAD" | b"PRI " => "the client sent HTTP to a Kafka listener".to_owned(),
        _ if size > max => format!("the request size {size} exceeds socket.request.max.bytes={max}"),
        _ => format!("invalid request size {size}"),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_invalid_frame_is_found_however_the_stream_is_split() {
        let valid = [0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0xff, 0xff];
        let stream = [&valid[..], &valid, &[0, 0, 0, 10, 0x13, 0x88], b"GET /"].concat();
        for length in 1..=stream.len() {
            let mut framing = Framing::default();
            stream.chunks(length).for_each(|chunk| framing.push(chunk, 100));
            assert_eq!(framing.problem.as_deref(), Some("unknown API key 5000"));
        }
    }
}
