//! A connection as a sender and a receiver of frames.

use std::collections::VecDeque;
use std::time::Instant;

use str0m::Event;
use str0m::bwe::BweKind;
use str0m::format::Codec;
use str0m::media::MediaData;
use tokio::sync::watch;

use crate::allocation::Meter;
use crate::transport::{Path, Transport};
use crate::video::{Kind, Layer, Source, Track, VideoSlots};
use crate::voice::{Loudness, VoiceSlots};
use crate::webrtc::{Slot, WebRtc};
use crate::{Join, Lease, Participant, Sending, Status, limits};

pub(crate) type PeerId = u64;

const NOTHING: Sending = Sending { muted: true, camera: false, screen: false };

/// What a connection has for others.
pub(crate) enum Received {
    Frame(PeerId, Box<MediaData>),
    KeyframeRequest(Track),
}

/// What a frame is.
#[derive(Clone, Copy)]
pub(crate) enum Media {
    Voice(Loudness),
    Video(Kind),
}

pub(crate) struct Peer {
    pub(crate) webrtc: Box<WebRtc>,
    lease: watch::Receiver<Lease>,
    pub(crate) status: watch::Sender<Status>,
    pub(crate) seat: Option<Join>,
    pub(crate) echoes: bool,
    /// The last packet since the handshake, or the start.
    pub(crate) heard: Instant,
    pub(crate) spoke: Option<Instant>,
    loudness: Loudness,
    microphone: Meter,
    /// By [`Kind`].
    pub(crate) layers: [Layer; 3],
    pub(crate) voices: VoiceSlots,
    pub(crate) videos: VideoSlots,
    probed_bps: u64,
    /// When it next needs a [`Self::drive`].
    pub(crate) due: Instant,
}

impl Peer {
    pub(crate) fn new(webrtc: Box<WebRtc>, lease: watch::Receiver<Lease>, status: watch::Sender<Status>) -> Self {
        Self {
            lease,
            status,
            seat: None,
            echoes: false,
            heard: Instant::now(),
            spoke: None,
            loudness: Loudness::default(),
            microphone: Meter::default(),
            layers: Default::default(),
            voices: VoiceSlots::new(webrtc.voices.len()),
            videos: VideoSlots::new(webrtc.videos.len()),
            probed_bps: 0,
            due: webrtc.due,
            webrtc,
        }
    }

    pub(crate) fn has_ended(&self, now: Instant) -> bool {
        self.status.is_closed()
            || !self.webrtc.is_alive()
            || now > self.lease.borrow().until.min(self.heard + limits::SILENCE_MAX)
    }

    pub(crate) fn may_send(&self) -> bool {
        self.lease.borrow().may_send
    }

    pub(crate) fn sending(&self) -> Sending {
        self.seat.as_ref().filter(|_| self.may_send()).map_or(NOTHING, |seat| seat.sending)
    }

    pub(crate) fn describe(&self, now: Instant) -> Option<Participant> {
        let sending = self.sending();
        let speaking = !sending.muted && self.spoke.is_some_and(|at| now < at + limits::SPEAKING_PAUSE);
        let connected = self.webrtc.is_connected() && now < self.heard + limits::INTERRUPTION;
        Some(Participant {
            user_id: self.seat.as_ref()?.user.clone(),
            sending,
            connected,
            speaking,
            may_send: self.may_send(),
        })
    }

    /// Those of these layers that it sends, as one source. A still screen sends no frames.
    pub(crate) fn source(&self, kinds: &[Kind], now: Instant) -> Option<Source> {
        let live = |kind: &Kind| {
            let meter = self.layers[*kind as usize].meter;
            (*kind == Kind::Screen || now < meter.last? + limits::LAYER_SILENCE_MAX).then(|| (*kind, meter.bps(now)))
        };
        let layers: Vec<_> = kinds.iter().filter_map(live).collect();
        let keyframe_bytes = self.layers[layers.first()?.0 as usize].keyframe_bytes;
        Some(Source { sender: self.webrtc.id, user: self.seat.as_ref()?.user.clone(), layers, keyframe_bytes })
    }

    /// Handles a packet. Without video, congestion feedback (RTCP type 205, format 15) is dropped: it costs as much as a voice.
    pub(crate) fn receive(&mut self, path: Path, packet: &[u8], now: Instant) {
        if self.webrtc.is_connected() {
            self.heard = now;
        }
        if self.probed_bps > 0 || !matches!(packet, [0x8f | 0xaf, 205, ..]) {
            self.webrtc.receive(path, packet);
        }
    }

    /// Measures a frame that it has sent. `None`: the frame is not forwarded.
    pub(crate) fn classify(&mut self, frame: &MediaData, now: Instant) -> Option<Media> {
        let (sending, codec) = (self.sending(), frame.params.spec().codec);
        if self.webrtc.microphone == Some(frame.mid) && codec == Codec::Opus && (self.echoes || !sending.muted) {
            let dbov = frame.ext_vals.audio_level.map_or(limits::SPEAKING_DBOV, f32::from);
            self.loudness.observe(dbov, now);
            self.spoke = (dbov > limits::SPEAKING_DBOV).then_some(now).or(self.spoke);
            self.microphone.add(frame.data.len() + limits::HEADER_BYTES, now);
            let is_voice =
                frame.data.len() <= limits::VOICE_BYTES_MAX && self.microphone.bps(now) <= limits::VOICE_BPS_MAX;
            return is_voice.then_some(Media::Voice(self.loudness));
        }
        let (kind, is_allowed) =
            match self.webrtc.video_inputs.iter().position(|mid| *mid == frame.mid && codec == Codec::Vp8)? {
                0 if frame.rid.as_deref() == Some("h") => (Kind::High, sending.camera),
                0 => (Kind::Low, sending.camera),
                _ => (Kind::Screen, sending.screen),
            };
        self.layers[kind as usize].observe(frame, is_allowed, now).then_some(Media::Video(kind))
    }

    /// Queues another's frame if it has a slot for it. Returns whether it did.
    pub(crate) fn deliver(&mut self, sender: PeerId, media: Media, frame: &MediaData, now: Instant) -> bool {
        let slot = match media {
            _ if !self.webrtc.is_connected() => None,
            Media::Voice(loudness) => {
                self.voices.assign(sender, loudness, now).map(|(index, is_new)| (Slot::Voice(index), is_new))
            }
            Media::Video(kind) => match self.videos.route(Track { sender, kind }, frame.is_keyframe()) {
                Some((index, _)) if !self.videos.has_room_for(self.webrtc.backlog(index) + frame.data.len()) => {
                    self.videos.interrupt(index, now);
                    None
                }
                routed => routed.map(|(index, is_new)| (Slot::Video(index), is_new)),
            },
        };
        let Some((slot, is_new)) = slot else { return false };
        if matches!(slot, Slot::Voice(_)) {
            self.videos.voices.add(frame.data.len(), now);
        }
        self.webrtc.write(slot, frame, is_new);
        true
    }

    /// Chooses its video from the room's sources.
    pub(crate) fn plan(&mut self, screen: Option<&Source>, cameras: &[Source], now: Instant) {
        let (screen, cameras) = if self.webrtc.is_connected() { (screen, cameras) } else { (None, &[][..]) };
        let plan = self.videos.plan(self.webrtc.id, screen, cameras, now);
        // In coarse steps, because each increase starts a probe.
        let wanted = plan.wanted_bps.next_multiple_of(limits::INITIAL_BPS).min(limits::PROBE_BPS_MAX);
        if wanted > 0 && self.probed_bps == 0 {
            self.webrtc.restart_estimate(limits::INITIAL_BPS);
        } else if self.videos.take_restart(now) {
            self.webrtc.restart_estimate(self.videos.estimate_bps.max(limits::RESTART_BPS_MIN));
        }
        if wanted > self.probed_bps || wanted < self.probed_bps / 2 {
            (self.probed_bps, self.due) = (wanted, now);
            self.webrtc.probe_for(wanted);
        }
        if plan.is_reduced {
            self.videos.idle().for_each(|index| self.webrtc.abandon(index));
        }
        let slots = self.videos.describe();
        tracing::trace!(id = self.webrtc.id, estimate = self.videos.estimate_bps, wanted, ?slots, "video is allocated");
        self.status.send_if_modified(|status| std::mem::replace(&mut status.slots, slots) != status.slots);
    }

    pub(crate) fn request_keyframes(&mut self, now: Instant) {
        for (mid, rid) in self.layers.iter_mut().filter_map(|layer| layer.take_request(now)) {
            self.webrtc.request_keyframe(mid, rid);
            self.due = now;
        }
    }

    /// Sends what is ready, and queues what it has received.
    pub(crate) fn drive(&mut self, transport: &Transport, queue: &mut VecDeque<Received>, now: Instant) {
        let (id, mut requests) = (self.webrtc.id, Vec::new());
        self.webrtc.drive(transport, |event| match event {
            Event::MediaData(frame) if !frame.data.is_empty() => queue.push_back(Received::Frame(id, Box::new(frame))),
            Event::KeyframeRequest(request) => requests.push(request.mid),
            Event::EgressBitrateEstimate(BweKind::Twcc { estimate, .. }) => {
                self.videos.estimate_bps = estimate.as_u64().min(2 * limits::PROBE_BPS_MAX)
            }
            _ => {}
        });
        let track = |mid| self.videos.target(self.webrtc.videos.iter().position(|outlet| outlet.mid == mid)?);
        queue.extend(requests.into_iter().filter_map(track).map(Received::KeyframeRequest));
        // str0m asks for about 100 wake-ups a second, which only video needs.
        let has_video =
            self.probed_bps > 0 || self.seat.as_ref().is_some_and(|seat| seat.sending.camera || seat.sending.screen);
        self.due = if has_video { self.webrtc.due } else { self.webrtc.due.max(now + limits::TICK) };
    }
}
