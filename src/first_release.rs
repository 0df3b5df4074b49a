//! Public paths of the first release whose items have moved to other crates.

/// Authentication.
pub mod auth {
    pub use holdfast_services::auth::{AuthError, Identity, authenticate};

    /// Password rules and hashes.
    pub mod passwords {
        pub use holdfast_services::auth::passwords::{
            PasswordError, PasswordLoad, PasswordPolicy, PasswordRefusal, PasswordVerdict, Passwords,
        };
    }

    /// Sign-in limits.
    pub mod rate_limit {
        pub use holdfast_base::rate_limit::{BucketRate, LoginDecision, LoginLimiter, LoginLimits};
    }

    /// The setup link.
    pub mod setup_link {
        pub use holdfast_services::auth::setup_link::{SetupError, SetupLink};
    }

    /// Tokens.
    pub mod tokens {
        pub use holdfast_base::tokens::{TokenError, TokenKind, check_token_form, hashes_equal, new_token, token_hash};
    }
}

/// Configuration.
pub mod config {
    pub use holdfast_base::config::{
        AuthConfig, BackupConfig, Config, ConfigError, ConfigSource, FieldDoc, FlagSettings, LimitsConfig, Loaded,
        LoggingConfig, PairConfig, Section, SectionDoc, ServerConfig, Sources, StorageConfig, TlsConfig, example_file,
        is_host_name, load, sections,
    };
}

/// WebSocket sessions.
pub mod realtime {
    pub use holdfast_services::realtime::{
        Arrival, CloseReason, Hub, HubStats, ReadMarks, SessionContext, handshake_accept, serve,
    };

    /// The WebSocket codec.
    pub mod frame {
        pub use holdfast_base::websocket_frame::{
            CONTROL_BYTES_MAX, Decoder, FrameError, HEADER_BYTES_MAX, Header, HeaderBytes, Incoming, Opcode, Side,
            apply_mask, encode_close, encode_close_masked, encode_ping, encode_ping_masked, encode_pong,
            encode_pong_masked, encode_text, encode_text_masked, parse_header, text_frame_header,
        };
    }
}

/// The server's certificates.
pub mod tls {
    pub use holdfast_base::tls::{CertificateInfo, ServerTls, TlsError, TlsOptions, ensure_ca, read_served};
}

/// Local snapshots and log trimming.
pub mod upkeep {
    pub use holdfast_admin::maintenance::Upkeep;
}
