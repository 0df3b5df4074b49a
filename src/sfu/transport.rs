//! The UDP socket and the TCP connections. Sending never waits: what does not fit is dropped.

use std::io::{self, IoSliceMut};
use std::net::{IpAddr, SocketAddr};

use foldhash::HashMap;
use quinn_udp::{RecvMeta, Transmit, UdpSocketState};
use socket2::{Domain, SockRef, Socket, Type};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _, Interest};
use tokio::net::tcp::{ReadHalf, WriteHalf};
use tokio::net::{TcpStream, UdpSocket};
use tokio::sync::{OwnedSemaphorePermit, mpsc};
use tokio::task::AbortHandle;

use crate::{framing, limits};

/// The way that a packet has come, and that its reply takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Path {
    /// `local` is the address that the client sent to. Without it, a reply to a virtual IP would leave from the primary one.
    Udp {
        remote: SocketAddr,
        local: Option<IpAddr>,
    },
    Tcp {
        remote: SocketAddr,
        stream: u64,
    },
}

pub(crate) type Packet = (Path, Vec<u8>);

struct Stream {
    queue: mpsc::Sender<Vec<u8>>,
    task: AbortHandle,
}

pub(crate) struct Transport {
    udp: UdpSocket,
    udp_state: UdpSocketState,
    streams: HashMap<Path, Stream>,
    accepted: u64,
    received: mpsc::Sender<Packet>,
}

pub(crate) fn bind_udp(listen: SocketAddr) -> io::Result<std::net::UdpSocket> {
    let socket = Socket::new(Domain::for_address(listen), Type::DGRAM, None)?;
    if listen.is_ipv6() {
        socket.set_only_v6(false)?;
    }
    socket.set_recv_buffer_size(limits::UDP_BUFFER_BYTES)?;
    socket.set_send_buffer_size(limits::UDP_BUFFER_BYTES)?;
    socket.set_nonblocking(true)?;
    socket.bind(&listen.into())?;
    Ok(socket.into())
}

impl Transport {
    /// Packets from TCP connections go to `received`.
    pub(crate) fn new(udp: std::net::UdpSocket, received: mpsc::Sender<Packet>) -> io::Result<Self> {
        let udp_state = UdpSocketState::new((&udp).into())?;
        Ok(Self { udp: UdpSocket::from_std(udp)?, udp_state, streams: HashMap::default(), accepted: 0, received })
    }

    pub(crate) async fn readable(&self) -> io::Result<()> {
        self.udp.readable().await
    }

    /// The next datagrams, if any wait. The kernel may join several from one sender.
    pub(crate) fn read<'a>(&self, buffer: &'a mut [u8]) -> Option<(Path, std::slice::Chunks<'a, u8>)> {
        let mut meta = [RecvMeta::default()];
        let receive = || self.udp_state.recv((&self.udp).into(), &mut [IoSliceMut::new(buffer)], &mut meta);
        self.udp.try_io(Interest::READABLE, receive).ok()?;
        let [RecvMeta { addr: remote, dst_ip: local, len, stride, .. }] = meta;
        Some((Path::Udp { remote, local }, buffer.get(..len)?.chunks(stride.max(1))))
    }

    pub(crate) fn send(&self, path: Path, contents: &[u8], is_video: bool) {
        if let Path::Udp { remote, local } = path {
            let transmit = Transmit { destination: remote, ecn: None, contents, segment_size: None, src_ip: local };
            drop(self.udp_state.try_send((&self.udp).into(), &transmit));
        } else if let Some(Stream { queue, .. }) = self.streams.get(&path)
            && (!is_video || queue.capacity() > limits::TCP_QUEUE_MAX / 2)
        {
            drop(queue.try_send(contents.to_vec()));
        }
    }

    pub(crate) fn accept(&mut self, stream: std::net::TcpStream, permit: OwnedSemaphorePermit) -> io::Result<()> {
        stream.set_nodelay(true)?;
        SockRef::from(&stream).set_send_buffer_size(limits::TCP_BUFFER_BYTES)?;
        self.accepted += 1;
        let path = Path::Tcp { remote: stream.peer_addr()?, stream: self.accepted };
        let (mut stream, received) = (TcpStream::from_std(stream)?, self.received.clone());
        let (queue, queued) = mpsc::channel(limits::TCP_QUEUE_MAX);
        let task = tokio::spawn(async move {
            let (reader, writer) = stream.split();
            tokio::select! {
                _ = read_stream(reader, path, received) => {}
                _ = write_stream(writer, queued) => {}
            }
            drop(permit);
        });
        self.streams.insert(path, Stream { queue, task: task.abort_handle() });
        Ok(())
    }

    /// Closes a path if it is a TCP connection.
    pub(crate) fn close(&mut self, path: Path) {
        if let Some(stream) = self.streams.remove(&path) {
            stream.task.abort();
        }
    }

    pub(crate) fn forget_closed(&mut self) {
        self.streams.retain(|_, stream| !stream.task.is_finished());
    }
}

/// Only the first packet has a deadline: the engine closes the stream if that is not valid, and otherwise with its connection.
async fn read_stream(mut reader: ReadHalf<'_>, path: Path, received: mpsc::Sender<Packet>) -> io::Result<()> {
    let mut buffer = Vec::new();
    let mut packet = tokio::time::timeout(limits::TCP_HELLO_MAX, read_packet(&mut reader, &mut buffer)).await??;
    while received.send((path, packet)).await.is_ok() {
        packet = read_packet(&mut reader, &mut buffer).await?;
    }
    Ok(())
}

async fn read_packet(reader: &mut ReadHalf<'_>, buffer: &mut Vec<u8>) -> io::Result<Vec<u8>> {
    loop {
        if let Some(packet) = framing::decode(buffer)? {
            return Ok(packet);
        }
        buffer.reserve(framing::PACKET_BYTES_MAX);
        if reader.read_buf(buffer).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
}

async fn write_stream(mut writer: WriteHalf<'_>, mut queued: mpsc::Receiver<Vec<u8>>) -> io::Result<()> {
    let mut packets = Vec::new();
    while queued.recv_many(&mut packets, limits::TCP_QUEUE_MAX / 8).await > 0 {
        let mut bytes = Vec::new();
        packets.drain(..).for_each(|packet| framing::encode(&packet, &mut bytes));
        writer.write_all(&bytes).await?;
    }
    Ok(())
}
