//! The command that changes the welcome settings.

/// Change how people find their way in: the whole of it, as it is to be. Its version is the one the editor saw.
#[derive(Clone, PartialEq, prost::Message)]
pub struct UpdateWelcome {
    /// What it is to be.
    #[prost(message, optional, tag = "1")]
    pub welcome: Option<crate::rows::Welcome>,
}
