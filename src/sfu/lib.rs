//! The WebRTC media server of calls.
