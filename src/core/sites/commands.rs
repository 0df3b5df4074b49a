//! The commands of sites. Shapes only.

use bytes::Bytes;

use super::packet::{Fact, Packet, Position};
use super::row::{Fault, Link, SiteDrill, SiteKeys};
use crate::command::Command;
use crate::command::facts::{Facts, Late, facts};

/// What all sites know of a site.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SiteInfo {
    /// Its number, which is never reused.
    #[prost(uint32, tag = "1")]
    pub number: u32,
    /// Its name.
    #[prost(string, tag = "2")]
    pub name: String,
    /// It may send only what its own users do.
    #[prost(bool, tag = "3")]
    pub branch: bool,
    /// Its Ed25519 public key.
    #[prost(bytes = "bytes", tag = "4")]
    pub verifying_key: Bytes,
    /// Its age recipient.
    #[prost(string, tag = "5")]
    pub recipient: String,
}

/// Makes this installation the first site.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Init {
    /// This site.
    #[prost(message, required, tag = "1")]
    pub site: SiteInfo,
    /// Its keys.
    #[prost(message, required, tag = "2")]
    pub keys: SiteKeys,
}

/// Adds a site.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Invite {
    /// The new site.
    #[prost(message, required, tag = "1")]
    pub site: SiteInfo,
    /// Zones to add it to. Missing ones are created.
    #[prost(string, repeated, tag = "2")]
    pub zones: Vec<String>,
    /// A site to remove, whose zones and link the new one inherits.
    #[prost(uint32, optional, tag = "3")]
    pub replaces: Option<u32>,
}

/// Makes an empty installation a site. This is the content of an invitation file.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Join {
    /// Its number.
    #[prost(uint32, tag = "1")]
    pub number: u32,
    /// The lowest number of an invited site.
    #[prost(uint32, tag = "2")]
    pub first_number: u32,
    /// Its keys.
    #[prost(message, required, tag = "3")]
    pub keys: SiteKeys,
    /// The cells of all sites.
    #[prost(message, repeated, tag = "4")]
    pub sites: Vec<Fact>,
}

/// Accepts a rebuilt site that another site has invited.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Replace {
    /// The lost site.
    #[prost(uint32, tag = "1")]
    pub old: u32,
    /// The site that takes its place.
    #[prost(uint32, tag = "2")]
    pub new: u32,
    /// The cell that removes the lost site.
    #[prost(message, required, tag = "3")]
    pub removal: super::Cell,
    /// The cell with the new site's name and keys.
    #[prost(message, required, tag = "4")]
    pub site: super::Cell,
}

/// Sets or removes the link to a site.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetLink {
    /// The site.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// The link.
    #[prost(message, optional, tag = "2")]
    pub link: Option<Link>,
}

/// Creates or changes a zone.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetZone {
    /// Its name.
    #[prost(string, tag = "1")]
    pub name: String,
    /// Its sites, as a bit mask.
    #[prost(uint64, tag = "2")]
    pub sites: u64,
}

/// Moves channels and users to a zone.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Place {
    /// The zone; empty for all trusted sites.
    #[prost(string, tag = "1")]
    pub zone: String,
    /// The channels and users.
    #[prost(fixed64, repeated, tag = "2")]
    pub ids: Vec<u64>,
}

/// Applies a packet.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Receive {
    /// Its sender.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// The packet.
    #[prost(message, required, tag = "2")]
    pub packet: Packet,
}

/// Records the state of a link.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct NoteFault {
    /// The peer.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// What is wrong, if anything.
    #[prost(message, optional, tag = "2")]
    pub fault: Option<Fault>,
}

/// Resolves a conflict.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Resolve {
    /// The cell's scope.
    #[prost(fixed64, tag = "1")]
    pub scope: u64,
    /// Its slot.
    #[prost(fixed64, tag = "2")]
    pub slot: u64,
    /// Its hash when the admin saw it.
    #[prost(fixed64, tag = "3")]
    pub digest: u64,
    /// The version to keep.
    #[prost(uint32, tag = "4")]
    pub choice: u32,
}

/// Renames a user or channel whose name another one has.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Rename {
    /// The user or channel.
    #[prost(fixed64, tag = "1")]
    pub id: u64,
    /// The new name.
    #[prost(string, tag = "2")]
    pub name: String,
}

/// Sets the rows of a scope from its cells, and corrects its digest.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Repair {
    /// The scope.
    #[prost(fixed64, tag = "1")]
    pub scope: u64,
    /// What the stored digest lacks.
    #[prost(fixed64, tag = "2")]
    pub correction: u64,
}

/// Marks a site as lost, or as working again.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct SetLost {
    /// The site.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// The site that takes over; absent if it works again.
    #[prost(uint32, optional, tag = "2")]
    pub successor: Option<u32>,
}

/// Sets the home site of users.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SetHome {
    /// The site; absent for the one where they sign in.
    #[prost(uint32, optional, tag = "1")]
    pub site: Option<u32>,
    /// The users.
    #[prost(fixed64, repeated, tag = "2")]
    pub users: Vec<u64>,
}

/// Writes a cell that only this site writes.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Publish {
    /// Its kind.
    #[prost(enumeration = "super::name::Kind", tag = "1")]
    pub kind: i32,
    /// For a drill: the other site.
    #[prost(uint32, tag = "2")]
    pub receiver: u32,
    /// Its value.
    #[prost(bytes = "bytes", tag = "3")]
    pub value: Bytes,
}

/// Records what has been handed to a one-way gateway.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct NoteSent {
    /// The receiver.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// The round of the last packet.
    #[prost(fixed64, tag = "2")]
    pub round: u64,
    /// Its end.
    #[prost(message, required, tag = "3")]
    pub position: Position,
}

/// Sets a send-only link back.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Resend {
    /// The receiver.
    #[prost(uint32, tag = "1")]
    pub site: u32,
    /// The first journal row to send; 0 for everything.
    #[prost(uint64, tag = "2")]
    pub row: u64,
}

/// A command about sites.
#[derive(Clone, PartialEq, prost::Message)]
pub struct SiteCommand {
    /// What to do.
    #[prost(
        oneof = "Action",
        tags = "1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 40, 55, 56"
    )]
    pub action: Option<Action>,
}

/// The actions of [`SiteCommand`].
#[derive(Clone, PartialEq, prost::Oneof)]
pub enum Action {
    /// Becomes the first site.
    #[prost(message, tag = "1")]
    Init(Init),
    /// Indexes this many more rows from before `Init`.
    #[prost(uint32, tag = "2")]
    Index(u32),
    /// Adds a site.
    #[prost(message, tag = "3")]
    Invite(Invite),
    /// Becomes an invited site.
    #[prost(message, tag = "4")]
    Join(Join),
    /// Removes a site permanently.
    #[prost(uint32, tag = "5")]
    Remove(u32),
    /// Sets a link.
    #[prost(message, tag = "6")]
    SetLink(SetLink),
    /// Sets a zone.
    #[prost(message, tag = "7")]
    SetZone(SetZone),
    /// Moves channels and users.
    #[prost(message, tag = "8")]
    Place(Place),
    /// Applies a packet.
    #[prost(message, boxed, tag = "9")]
    Receive(Box<Receive>),
    /// Starts sending everything to a site.
    #[prost(uint32, tag = "10")]
    Fill(u32),
    /// Removes journal rows up to a log index.
    #[prost(uint64, tag = "11")]
    Trim(u64),
    /// Opens the links after a restore. `true` also admits all users at once.
    #[prost(bool, tag = "12")]
    Resume(bool),
    /// Records the state of a link.
    #[prost(message, tag = "13")]
    NoteFault(NoteFault),
    /// Resolves a conflict.
    #[prost(message, tag = "14")]
    Resolve(Resolve),
    /// Resolves a name conflict.
    #[prost(message, tag = "15")]
    Rename(Rename),
    /// Repairs a scope.
    #[prost(message, tag = "16")]
    Repair(Repair),
    /// The content with this hash is stored.
    #[prost(bytes = "bytes", tag = "17")]
    FileArrived(Bytes),
    /// A user wants the content with this hash.
    #[prost(bytes = "bytes", tag = "18")]
    DemandFile(Bytes),
    /// The virus scanner has rejected the content with this hash.
    #[prost(bytes = "bytes", tag = "19")]
    RejectFile(Bytes),
    /// Takes everything from a branch once, because it may hold what the trusted sites have lost.
    #[prost(uint32, tag = "20")]
    Recover(u32),
    /// Marks a site as lost.
    #[prost(message, tag = "21")]
    SetLost(SetLost),
    /// Sets home sites.
    #[prost(message, tag = "22")]
    SetHome(SetHome),
    /// Publishes this site's profile, or its part of a drill.
    #[prost(message, tag = "23")]
    Publish(Publish),
    /// Stores the report of a drill.
    #[prost(message, tag = "24")]
    NoteDrill(SiteDrill),
    /// Records the progress of a send-only link.
    #[prost(message, tag = "25")]
    NoteSent(NoteSent),
    /// Sets a send-only link back.
    #[prost(message, tag = "26")]
    Resend(Resend),
    /// Accepts a rebuilt site, and gives it the link of the lost one.
    #[prost(message, tag = "40")]
    Replace(Replace),
    /// Takes the next step of [`upgrade`](super::upgrade). Level 6.
    #[prost(message, tag = "55")]
    Upgrade(()),
    /// Exchanges all extensions with the peers again. Level 7.
    #[prost(message, tag = "56")]
    RefillExtensions(()),
}

impl Join {
    /// The sites other than the invited one, by number.
    pub fn others(&self) -> impl DoubleEndedIterator<Item = SiteInfo> + use<> {
        let cells = self.sites.iter().filter(|fact| fact.name.kind() == super::name::Kind::Site);
        let mut sites: Vec<SiteInfo> = cells.filter_map(|fact| super::values::decode(&fact.cell.latest())).collect();
        sites.retain(|site| site.number != self.number);
        sites.sort_by_key(|site| site.number);
        sites.into_iter()
    }
}

impl From<Action> for Command {
    fn from(action: Action) -> Self {
        Self::Site(SiteCommand { action: Some(action) })
    }
}

impl SiteCommand {
    /// The command for display, without the values of users' own cells: password hashes, two-factor secrets, sessions; and without evidence.
    #[must_use]
    pub fn without_secrets(&self) -> Self {
        let mut bare = self.clone();
        if let Some(Action::Receive(received)) = &mut bare.action {
            let secret =
                received.packet.facts.iter_mut().filter(|fact| fact.name.kind().home() == super::name::Home::User);
            let secret = secret.chain(&mut received.packet.extensions);
            secret.flat_map(|fact| &mut fact.cell.versions).for_each(|version| version.value = "[redacted]".into());
        }
        bare
    }

    pub(crate) fn facts(&self) -> Facts {
        let late = match self.action {
            Some(
                Action::Invite(_)
                | Action::Remove(_)
                | Action::SetLink(_)
                | Action::SetZone(_)
                | Action::Place(_)
                | Action::SetLost(_)
                | Action::SetHome(_),
            ) => crate::command::facts::makes(crate::rows::ConflictKind::Other),
            _ => Late::Overruled("other sites send again what the active node lacks"),
        };
        let level = match &self.action {
            Some(Action::SetLink(SetLink { link: Some(link), .. })) => {
                crate::broker::Broker::level(link.broker.as_ref())
            }
            Some(Action::Upgrade(()) | Action::Replace(_)) => 6,
            Some(Action::RefillExtensions(())) => 7,
            Some(Action::Receive(received)) if !received.packet.extensions.is_empty() => 7,
            _ => 5,
        };
        facts("site", level, late)
    }
}
