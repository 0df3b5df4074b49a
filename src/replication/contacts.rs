//! The links to the other members: which of them work, and where the members say that they are. Shown to people, and asked when
//! somebody is looked for; decides nothing in the protocol.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use holdfast_core::failover::Member;
use parking_lot::Mutex;
use tokio::time::Instant;

use super::addresses::Assigned;
use super::link::LinkError;
use super::settings::PairSettings;
use super::wire::Hello;

/// How one link to another member is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkState {
    /// Whose.
    pub member: Member,
    /// At which address.
    pub address: String,
    /// Whether it is up.
    pub up: bool,
    /// Since when, in milliseconds before now.
    pub since_ms: u64,
    /// Why it is down.
    pub error: Option<String>,
    /// How long a message took there and back, as measured last; `None` while it is down.
    pub rtt_ms: Option<u64>,
}

/// One link.
#[derive(Debug)]
struct Contact {
    up: bool,
    /// Since when.
    since: Instant,
    /// Why it is down.
    error: Option<String>,
    /// There and back, as measured last; kept when the link goes down.
    rtt: Option<Duration>,
}

impl Contact {
    fn new(up: bool) -> Self {
        Self { up, since: Instant::now(), error: None, rtt: None }
    }
}

/// The links to the other members, and what they say of where they are.
#[derive(Debug, Default)]
pub(super) struct Contacts {
    links: Mutex<BTreeMap<(Member, String), Contact>>,
    /// Where each member said last that it is.
    said: Mutex<BTreeMap<Member, Vec<String>>>,
    assigned: Assigned,
    /// Where each member accepted the latest link from this one.
    found: Mutex<BTreeMap<Member, String>>,
    /// At which address another member has dialled this one last.
    reached_at: Mutex<Option<String>>,
    /// Another member said last that this one was removed. Only shown: a node that was off when it was removed cannot
    /// know it from its log.
    retired: AtomicBool,
    /// Where another member was, there is one of another pair. Likewise.
    strangers: AtomicBool,
}

impl Contacts {
    /// Starts with the addresses that an admin has assigned.
    pub(super) fn open(pair_dir: &std::path::Path) -> Self {
        Self { assigned: Assigned::read(pair_dir), ..Self::default() }
    }

    pub(super) fn found(&self, member: Member, address: &str) {
        self.found.lock().insert(member, address.to_owned());
    }

    /// Whether a member accepted the latest link at an address that the settings do not have.
    pub(super) fn was_found_elsewhere(&self, member: Member, settings: &PairSettings) -> bool {
        self.found.lock().get(&member).is_some_and(|address| !settings.addresses(member).contains(address))
    }

    pub(super) fn up(&self, member: Member, address: &str) {
        self.retired.store(false, Ordering::Relaxed);
        self.strangers.store(false, Ordering::Relaxed);
        self.links.lock().insert((member, address.to_owned()), Contact::new(true));
    }

    /// A message was heard at the other end of the link after this time, and the answer was here.
    pub(super) fn measured(&self, member: Member, address: &str, rtt: Duration) {
        if let Some(link) = self.links.lock().get_mut(&(member, address.to_owned())) {
            link.rtt = Some(rtt);
        }
    }

    /// How long a message to this address and back took when that was measured last; zero if it never was.
    pub(super) fn rtt(&self, member: Member, address: &str) -> Duration {
        self.links.lock().get(&(member, address.to_owned())).and_then(|link| link.rtt).unwrap_or_default()
    }

    /// Whether the control link to this address works.
    pub(super) fn is_up(&self, member: Member, address: &str) -> bool {
        self.links.lock().get(&(member, address.to_owned())).is_some_and(|link| link.up)
    }

    pub(super) fn down(&self, member: Member, address: &str, error: &LinkError) {
        if let LinkError::Refused(refused) = error
            && refused.code == LinkError::MemberRetired(member).own_code()
        {
            self.retired.store(true, Ordering::Relaxed);
        }
        if matches!(error, LinkError::CaUnknown) {
            self.strangers.store(true, Ordering::Relaxed);
        }
        let mut links = self.links.lock();
        let link = links.entry((member, address.to_owned())).or_insert_with(|| Contact::new(false));
        if link.up {
            *link = Contact { rtt: link.rtt, ..Contact::new(false) };
        }
        link.error = Some(error.to_string());
    }

    /// The link to this address is not kept any more.
    pub(super) fn forget(&self, place: &(Member, String)) {
        self.links.lock().remove(place);
    }

    /// Remembers where a member says that it is, and how it has found this one.
    pub(super) fn says(&self, hello: &Hello) {
        if !hello.addresses.is_empty() {
            self.said.lock().insert(hello.member, hello.addresses.clone());
        }
        self.note_dialled(hello);
    }

    /// Remembers only how a member has found this one.
    pub(super) fn note_dialled(&self, hello: &Hello) {
        if !hello.dialled.is_empty() {
            *self.reached_at.lock() = Some(hello.dialled.clone());
        }
    }

    /// Where to look for a member: where the settings say, and while it answers nowhere there, also where it said last that it
    /// is. Networks give machines other addresses, and the settings may only learn of it over such a link.
    pub(super) fn addresses(&self, member: Member, settings: &PairSettings) -> Vec<String> {
        let mut known = settings.addresses(member);
        if !known.iter().any(|address| self.is_up(member, address)) {
            let said = self.said.lock().get(&member).cloned().unwrap_or_default();
            for address in self.assigned.of(member, settings).into_iter().flatten().chain(said) {
                if !known.contains(&address) {
                    known.push(address);
                }
            }
        }
        known
    }

    /// Where a member answers, when that is none of the addresses that the settings have; `None` when one of those works, or
    /// nothing does.
    pub(super) fn moved_to(&self, member: Member, settings: &PairSettings) -> Option<Vec<String>> {
        let known = settings.addresses(member);
        let works = |address: &String| self.is_up(member, address);
        if known.iter().any(works) {
            return None;
        }
        let new: Vec<String> = self.addresses(member, settings).into_iter().filter(works).collect();
        (!new.is_empty()).then_some(new)
    }

    /// At which address another member has found this one last.
    pub(super) fn reached_at(&self) -> Option<String> {
        self.reached_at.lock().clone()
    }

    /// Whether another member says that this one was removed.
    pub(super) fn says_retired(&self) -> bool {
        self.retired.load(Ordering::Relaxed)
    }

    /// Whether a machine that belongs to another pair answered last where a member of this one was.
    pub(super) fn meets_strangers(&self) -> bool {
        self.strangers.load(Ordering::Relaxed)
    }

    /// All links to members of these settings.
    pub(super) fn list(&self, settings: &PairSettings) -> Vec<LinkState> {
        let links = self.links.lock();
        let known = links.iter().filter(|((member, _), _)| settings.member(*member).is_some());
        known
            .map(|((member, address), link)| LinkState {
                member: *member,
                address: address.clone(),
                up: link.up,
                since_ms: link.since.elapsed().as_millis() as u64,
                error: link.error.clone(),
                rtt_ms: link.rtt.filter(|_| link.up).map(|rtt| rtt.as_millis() as u64),
            })
            .collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::context::Identity;
    use crate::wire::Class;
    use holdfast_core::failover::Epoch;
    use holdfast_core::rows::{Pair, PairMember};

    #[test]
    fn a_member_that_has_moved_is_looked_for_where_it_says_that_it_is() {
        let member =
            |number, address: &str| PairMember { number, addresses: vec![address.to_owned()], ..PairMember::default() };
        let settings = PairSettings(Pair { members: vec![member(1, "a:1"), member(2, "b:1")], ..Pair::default() });
        let identity = Identity { member: 2, cluster: [7; 16], client_url: String::new(), level: 1 };
        let hello = identity.hello(Class::Control, (Epoch::default(), 0), 0);
        let contacts = Contacts::default();
        contacts.up(2, "b:1");
        contacts.says(&Hello { addresses: vec!["b:2".to_owned()], dialled: "a:2".to_owned(), ..hello });
        assert_eq!(contacts.addresses(2, &settings), ["b:1"], "it answers where it always was");
        assert_eq!(contacts.reached_at().as_deref(), Some("a:2"));
        contacts.down(2, "b:1", &LinkError::Closed);
        assert_eq!(contacts.addresses(2, &settings), ["b:1", "b:2"]);
        assert_eq!(contacts.moved_to(2, &settings), None, "nobody has found it there yet");
        contacts.up(2, "b:2");
        assert_eq!(contacts.moved_to(2, &settings), Some(vec!["b:2".to_owned()]));
        contacts.up(2, "b:1");
        assert_eq!(contacts.moved_to(2, &settings), None);
        assert_eq!(contacts.addresses(1, &settings), ["a:1"]);
    }
}
