//! The sockets of one peer connection: UDP, or ICE-TCP with the framing of RFC 4571.

use std::io;
use std::net::SocketAddr;

use holdfast_sfu::framing::{self, PACKET_BYTES_MAX};
use str0m::Candidate;
use str0m::net::{Protocol, TcpType, Transmit};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};

/// The network between a client and the server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Network {
    /// Media uses UDP.
    #[default]
    Open,
    /// UDP is tried but silently dropped, so media uses TCP.
    UdpBlocked,
}

enum Socket {
    Udp(UdpSocket),
    /// With the bytes that were read but not yet decoded.
    Tcp(TcpStream, Vec<u8>),
}

pub(super) struct Transport {
    socket: Socket,
    pub protocol: Protocol,
    pub local: SocketAddr,
    pub remote: SocketAddr,
}

impl Transport {
    /// Connects to the first suitable loopback candidate in the server's SDP.
    pub(super) async fn connect(sdp: &str, network: Network) -> io::Result<Self> {
        let protocol = if network == Network::Open { Protocol::Udp } else { Protocol::Tcp };
        let remote = sdp
            .lines()
            .filter(|line| line.starts_with("a=candidate:"))
            .filter_map(|line| Candidate::from_sdp_string(line.strip_prefix("a=")?).ok())
            .filter(|candidate| candidate.proto() == protocol)
            .map(|candidate| candidate.addr())
            .find(|address| address.is_ipv4() && address.ip().is_loopback())
            .ok_or_else(|| io::Error::other(format!("the server has no {protocol} candidate on loopback")))?;
        let (local, socket) = if network == Network::Open {
            let socket = UdpSocket::bind((remote.ip(), 0)).await?;
            socket.connect(remote).await?;
            (socket.local_addr()?, Socket::Udp(socket))
        } else {
            let stream = TcpStream::connect(remote).await?;
            stream.set_nodelay(true)?;
            (stream.local_addr()?, Socket::Tcp(stream, Vec::with_capacity(PACKET_BYTES_MAX)))
        };
        Ok(Self { socket, protocol, local, remote })
    }

    /// The local candidates. There is always one for UDP, since a client does not know that it is blocked.
    pub(super) fn candidates(&self) -> impl Iterator<Item = Candidate> {
        let udp = Candidate::builder().udp().host(self.local).build().ok();
        let tcp = Candidate::builder().tcp().host(self.local).tcptype(TcpType::Active).build().ok();
        udp.into_iter().chain(tcp.filter(|_| self.protocol == Protocol::Tcp))
    }

    /// Sends a packet, or drops it if it is for another protocol or address.
    pub(super) async fn send(&mut self, packet: &Transmit) -> io::Result<()> {
        if (packet.proto, packet.destination) != (self.protocol, self.remote) {
            return Ok(());
        }
        match &mut self.socket {
            Socket::Udp(socket) => socket.send(&packet.contents).await.map(drop),
            Socket::Tcp(stream, _) => {
                let mut bytes = Vec::new();
                framing::encode(&packet.contents, &mut bytes);
                stream.write_all(&bytes).await
            }
        }
    }

    /// Replaces the contents of `packet` with the next packet. Cancel safe.
    pub(super) async fn receive(&mut self, packet: &mut Vec<u8>) -> io::Result<()> {
        packet.clear();
        packet.reserve(PACKET_BYTES_MAX);
        match &mut self.socket {
            Socket::Udp(socket) => socket.recv_buf(packet).await.map(drop),
            Socket::Tcp(stream, bytes) => loop {
                if let Some(next) = framing::decode(bytes)? {
                    *packet = next;
                    return Ok(());
                }
                if stream.read_buf(bytes).await? == 0 {
                    return Err(io::ErrorKind::UnexpectedEof.into());
                }
            },
        }
    }
}
