//! Which sites the links connect, by the profiles that the sites have published.

use std::collections::BTreeMap;

use super::row::Site;
use super::{Read, bit, numbers, peer, profile};
use crate::view::View;

/// The links between all sites.
pub struct LinkGraph {
    /// For each site that has published a profile, the mask of the sites to which it has set a link.
    ends: BTreeMap<u32, u64>,
    site: Site,
}

impl LinkGraph {
    /// As far as this site knows it.
    pub fn read(view: &dyn View, site: &Site) -> Read<Self> {
        let (mut ends, mut own) = (BTreeMap::new(), 0);
        for number in numbers(site.peers()) {
            own |= if peer(view, number)?.link.is_some() { bit(number) } else { 0 };
            let profile = profile::of(view, number)?;
            if profile != profile::Profile::default() {
                ends.insert(number, profile.links.iter().fold(0, |mask, (other, _)| mask | bit(*other)));
            }
        }
        ends.insert(site.number, own);
        Ok(Self { ends, site: *site })
    }

    /// The same without the links from one site to those of a mask.
    #[must_use]
    pub fn without_links(mut self, from: u32, to: u64) -> Self {
        self.ends.entry(from).and_modify(|mask| *mask &= !to);
        self
    }

    /// Whether anything from a site has ever arrived.
    #[must_use]
    pub fn has_reported(&self, site: u32) -> bool {
        self.ends.contains_key(&site)
    }

    /// A link needs both ends. A site that has never reported, as behind a one-way gateway, is assumed to have its end.
    fn is_linked(&self, one: u32, other: u32) -> bool {
        let end = |from: u32, to: u32| self.ends.get(&from).map(|mask| mask & bit(to) != 0);
        matches!((end(one, other), end(other, one)), (Some(true), Some(true) | None) | (None, Some(true)))
    }

    /// The mask of the sites that `start` reaches without the sites of a mask. Only trusted sites relay.
    #[must_use]
    pub fn reached(&self, start: u32, without: u64) -> u64 {
        let (mut found, mut relays) = (bit(start), vec![start]);
        while let Some(relay) = relays.pop() {
            for next in numbers(self.site.known & !without & !found).filter(|next| self.is_linked(relay, *next)) {
                found |= bit(next);
                relays.extend((!self.site.is_branch(next)).then_some(next));
            }
        }
        found
    }

    /// The mask of the sites that may relay a change from one site to another: those on any path between the two.
    #[must_use]
    pub fn relays(&self, from: u32, to: u32) -> u64 {
        let (ends, present) = (bit(from) | bit(to), self.site.known & !self.site.removed);
        // A site is on such a path unless one other site separates it from both ends.
        let is_between = |site: &u32| {
            numbers(present & !bit(*site)).all(|other| self.reached(*site, !present | bit(other)) & ends != 0)
        };
        numbers(present & !ends & !self.site.branches).filter(is_between).fold(0, |mask, site| mask | bit(site))
    }
}
