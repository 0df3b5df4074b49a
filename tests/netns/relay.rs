//! A TCP relay that delays every byte, for kernels without `netem`.

use std::io::{Read as _, Write as _};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use super::lan::enter;

/// On the machine with this namespace, passes connections from one address to another until the test's process ends.
pub(crate) fn start(namespace: String, (from, to): (String, String), delay: Duration) {
    thread::spawn(move || {
        enter(&namespace);
        for client in TcpListener::bind(from).unwrap().incoming().flatten() {
            let Ok(server) = TcpStream::connect(&to) else { continue };
            pass(client.try_clone().unwrap(), server.try_clone().unwrap(), delay);
            pass(server, client, delay);
        }
    });
}

fn pass(mut from: TcpStream, mut to: TcpStream, delay: Duration) {
    to.set_nodelay(true).unwrap();
    let (sender, receiver) = mpsc::sync_channel(256);
    thread::spawn(move || {
        let mut buffer = vec![0; 64 << 10];
        while let Ok(length @ 1..) = from.read(&mut buffer)
            && sender.send((Instant::now() + delay, buffer[..length].to_vec())).is_ok()
        {}
    });
    thread::spawn(move || {
        for (due, bytes) in receiver {
            thread::sleep(due.saturating_duration_since(Instant::now()));
            if to.write_all(&bytes).is_err() {
                break;
            }
        }
        let _ = to.shutdown(Shutdown::Both);
    });
}
