//! The least that any broker must do for a produce request: read it from a socket, append it to a file, and reply.
//!
//! It prints its port, and creates the file named by its argument for each connection.

#![cfg_attr(target_arch = "wasm32", no_main)]
#![cfg(not(target_arch = "wasm32"))]

use std::fs::File;
use std::io::{Read, Result, Write};
use std::net::TcpListener;

fn main() -> Result<()> {
    let path = std::env::args_os().nth(1).expect("usage: socket-to-file FILE");
    let listener = TcpListener::bind("127.0.0.1:0")?;
    println!("{}", listener.local_addr()?.port());
    let mut size = [0; 4];
    let mut request = Vec::new();
    for socket in listener.incoming() {
        let mut socket = socket?;
        let mut file = File::create(&path)?;
        socket.set_nodelay(true)?;
        while socket.read_exact(&mut size).is_ok() {
            request.resize(u32::from_be_bytes(size) as usize, 0);
            socket.read_exact(&mut request)?;
            file.write_all(&request)?;
            socket.write_all(&[0])?;
        }
    }
    Ok(())
}
