//! Finds the TCP payload of a captured packet, as tcpdump and Wireshark show it.

use std::ops::Range;

/// The lengths of link-layer headers: none, BSD loopback, Ethernet, Linux cooked v1, Ethernet with a VLAN, Linux cooked v2.
const LINK_HEADERS: [usize; 6] = [0, 4, 14, 16, 18, 20];
const TCP: u8 = 6;
const HEADER_BYTES_MIN: usize = 20;
const IPV6_HEADER_BYTES: usize = 40;

/// The position of the TCP payload, if the bytes are exactly one IPv4 or IPv6 packet with a TCP segment.
pub(super) fn tcp_payload(bytes: &[u8]) -> Option<Range<usize>> {
    LINK_HEADERS.into_iter().find_map(|link_header| {
        let start = payload_start(bytes.get(link_header..)?)?;
        Some(link_header + start..bytes.len())
    })
}

/// The length of the IP and TCP headers of a packet that begins with its IP header.
fn payload_start(packet: &[u8]) -> Option<usize> {
    let header = packet.first_chunk::<HEADER_BYTES_MIN>()?;
    let u16_at = |at: usize| usize::from(u16::from_be_bytes([header[at], header[at + 1]]));

    // IPv4 has its protocol in byte 9, its total length at byte 2, and the length of its header, in words of 4 bytes,
    // in the lower half of byte 0. IPv6 has its protocol in byte 6 and the length of its payload at byte 4.
    let ip_version = header[0] >> 4;
    let (ip_header, packet_length) = match ip_version {
        4 if header[9] == TCP => (4 * usize::from(header[0] & 0xf), u16_at(2)),
        6 if header[6] == TCP => (IPV6_HEADER_BYTES, IPV6_HEADER_BYTES + u16_at(4)),
        _ => return None,
    };

    // The upper half of byte 12 is the length of the TCP header, in words of 4 bytes.
    let tcp_header = 4 * usize::from(packet.get(ip_header + 12)? >> 4);
    let start = ip_header + tcp_header;
    let has_whole_headers = ip_header.min(tcp_header) >= HEADER_BYTES_MIN && start <= packet_length;
    (packet_length == packet.len() && has_whole_headers).then_some(start)
}
