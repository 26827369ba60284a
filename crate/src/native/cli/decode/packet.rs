//! Finds the TCP payload of a captured packet, as tcpdump and Wireshark show it.

use std::ops::Range;

/// The lengths of link-layer headers: none, BSD loopback, Ethernet, Linux cooked v1, Ethernet with a VLAN, Linux cooked v2.
const LINK_HEADERS: [usize; 6] = [0, 4, 14, 16, 18, 20];
const TCP: u8 = 6;
const HEADER_BYTES_MIN: usize = 20;
const IPV6_HEADER_BYTES: usize = 40;

/// `None` unless the bytes are exactly one IPv4 or IPv6 packet with a TCP segment.
pub(super) fn tcp_payload(bytes: &[u8]) -> Option<Range<usize>> {
    LINK_HEADERS.into_iter().find_map(|link| {
        let packet = bytes.get(link..)?;
        let header = packet.first_chunk::<HEADER_BYTES_MIN>()?;
        let number = |at: usize| usize::from(u16::from_be_bytes([header[at], header[at + 1]]));
        let (ip_header, length) = match header[0] >> 4 {
            4 if header[9] == TCP => (4 * usize::from(header[0] & 0xf), number(2)),
            6 if header[6] == TCP => (IPV6_HEADER_BYTES, IPV6_HEADER_BYTES + number(4)),
            _ => return None,
        };
        let tcp_header = 4 * usize::from(packet.get(ip_header + 12)? >> 4);
        let start = ip_header + tcp_header;
        let is_valid = length == packet.len() && ip_header.min(tcp_header) >= HEADER_BYTES_MIN && start <= length;
        is_valid.then_some(link + start..link + length)
    })
}
