//! The paths of the first release under `auth`, `config`, `realtime`, `tls` and `upkeep`.

use holdfast::auth::passwords::{
    PasswordError as _, PasswordLoad as _, PasswordPolicy as _, PasswordRefusal as _, PasswordVerdict as _,
    Passwords as _,
};
use holdfast::auth::rate_limit::{BucketRate as _, LoginDecision as _, LoginLimiter as _, LoginLimits as _};
use holdfast::auth::setup_link::{SetupError as _, SetupLink as _};
use holdfast::auth::tokens::{
    TokenError as _, TokenKind as _, check_token_form as _, hashes_equal as _, new_token as _, token_hash as _,
};
use holdfast::auth::{AuthError as _, Identity as _, authenticate as _};
use holdfast::config::{
    AuthConfig as _, BackupConfig as _, Config as _, ConfigError as _, ConfigSource as _, FieldDoc as _,
    FlagSettings as _, LimitsConfig as _, Loaded as _, LoggingConfig as _, PairConfig as _, Section as _,
    SectionDoc as _, ServerConfig as _, Sources as _, StorageConfig as _, TlsConfig as _, example_file as _,
    is_host_name as _, load as _, sections as _,
};
use holdfast::realtime::frame::{
    CONTROL_BYTES_MAX as _, Decoder as _, FrameError as _, HEADER_BYTES_MAX as _, Header as _, HeaderBytes as _,
    Incoming as _, Opcode as _, Side as _, apply_mask as _, encode_close as _, encode_close_masked as _,
    encode_ping as _, encode_ping_masked as _, encode_pong as _, encode_pong_masked as _, encode_text as _,
    encode_text_masked as _, parse_header as _, text_frame_header as _,
};
use holdfast::realtime::{
    Arrival as _, CloseReason as _, Hub as _, HubStats as _, ReadMarks as _, SessionContext as _,
    handshake_accept as _, serve as _,
};
use holdfast::tls::{
    CertificateInfo as _, ServerTls as _, TlsError as _, TlsOptions as _, ensure_ca as _, read_served as _,
};
use holdfast::upkeep::Upkeep as _;
