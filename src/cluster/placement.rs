//! Zones and draining: where the clients and the leadership should be. Pure. Neither changes who votes.

use holdfast_core::cluster::{Cluster, ClusterSeat};
use holdfast_core::failover::Member;
use holdfast_core::text::search_form;

use crate::membership::{Change, OrderRefusal, majority, voters};

pub(crate) fn is_drained(members: &Cluster, node: Member) -> bool {
    members.seat(node).is_some_and(|seat| seat.drained)
}

pub(crate) fn is_preferred(members: &Cluster, node: Member) -> bool {
    members.seat(node).is_some_and(|seat| seat.preferred)
}

pub(crate) fn preferred_zone(members: &Cluster) -> Option<&str> {
    members.seats.iter().find(|seat| seat.preferred).map(|seat| seat.zone.as_str())
}

/// The zone without which the other voters are no majority.
pub(crate) fn majority_zone(members: &Cluster) -> Option<&str> {
    let voters = voters(members);
    let zones: Vec<&str> = voters.iter().filter_map(|node| Some(members.seat(*node)?.zone.as_str())).collect();
    let has_majority = |zone: &&str| zones.iter().filter(|other| *other == zone).count() >= majority(voters.len());
    zones.iter().copied().filter(|zone| !zone.is_empty() && voters.len() > 1).find(has_majority)
}

/// A node in this zone. Names that differ only in case, width or spacing are one zone: as two, they would hide that it has a majority.
fn find_zone<'a>(seats: impl IntoIterator<Item = &'a ClusterSeat>, zone: &str) -> Option<&'a ClusterSeat> {
    let key = |name: &str| Some(search_form(name).replace(' ', "")).filter(|key| !key.is_empty());
    let is_same = |name: &str| name == zone || key(name).is_some_and(|name| Some(name) == key(zone));
    seats.into_iter().find(|seat| !zone.is_empty() && is_same(&seat.zone))
}

pub(crate) fn seats_of(members: &Cluster, nodes: &[Member]) -> Result<Vec<ClusterSeat>, OrderRefusal> {
    nodes.iter().map(|node| members.seat(*node).cloned().ok_or(OrderRefusal::NotFound)).collect()
}

/// The record that puts these nodes into a zone, or into none.
pub(crate) fn set_zone(members: &Cluster, nodes: &[Member], zone: &str) -> Result<Change, OrderRefusal> {
    let others = members.seats.iter().filter(|seat| !nodes.contains(&(seat.number as Member)));
    let zone = find_zone(others, zone).map_or(zone, |seat| &seat.zone);
    let preferred = find_zone(&members.seats, zone).is_some_and(|seat| seat.preferred);
    let moved = |seat: ClusterSeat| ClusterSeat { zone: zone.to_owned(), preferred, ..seat };
    Ok(Change::Seats(seats_of(members, nodes)?.into_iter().map(moved).collect()))
}

/// The record that makes this zone the preferred one, or none.
pub(crate) fn prefer_zone(members: &Cluster, zone: &str) -> Result<Change, OrderRefusal> {
    let found = find_zone(&members.seats, zone).map(|seat| &seat.zone);
    if found.is_none() && !zone.is_empty() {
        return Err(OrderRefusal::ZoneNotFound);
    }
    let marked = |seat: &ClusterSeat| ClusterSeat { preferred: found == Some(&seat.zone), ..seat.clone() };
    Ok(Change::Seats(members.seats.iter().map(marked).collect()))
}

/// The record that drains these nodes, or ends that.
pub(crate) fn set_drained(
    members: &Cluster,
    nodes: &[Member],
    drained: bool,
    can_serve: impl Fn(Member) -> bool,
) -> Result<Change, OrderRefusal> {
    let seats = seats_of(members, nodes)?;
    if drained && !voters(members).into_iter().any(|node| !nodes.contains(&node) && can_serve(node)) {
        return Err(OrderRefusal::AllDrained);
    }
    Ok(Change::Seats(seats.into_iter().map(|seat| ClusterSeat { drained, ..seat }).collect()))
}

#[cfg(test)]
mod tests {
    use holdfast_core::cluster::VoterSet;

    use super::*;

    /// One voter in each of these zones, numbered from 1.
    fn cluster(zones: &[&str]) -> Cluster {
        let seat =
            |(zone, number): (&&str, u32)| ClusterSeat { number, zone: (*zone).into(), ..ClusterSeat::default() };
        let voters = vec![VoterSet { numbers: (1..=zones.len() as u32).collect() }];
        Cluster { voters, seats: zones.iter().zip(1..).map(seat).collect(), ..Cluster::default() }
    }

    fn apply(members: &mut Cluster, change: Result<Change, OrderRefusal>) {
        let Ok(Change::Seats(seats)) = change else { panic!("{change:?}") };
        for seat in seats {
            let place = seat.number as usize - 1;
            members.seats[place] = seat;
        }
    }

    #[test]
    fn a_zone_with_a_majority_of_the_voters_is_named() {
        assert_eq!(majority_zone(&cluster(&["a", "a", "b", "b", "c"])), None);
        assert_eq!(majority_zone(&cluster(&["a", "b", "b", "a", "b"])), Some("b"));
        assert_eq!(majority_zone(&cluster(&["a", "", "a"])), Some("a"));
        assert_eq!(majority_zone(&cluster(&["a", "", ""])), None);
        assert_eq!(majority_zone(&cluster(&["a"])), None);
    }

    #[test]
    fn the_preference_belongs_to_the_zone_whatever_its_case() {
        let mut members = cluster(&["East", "west", ""]);
        assert_eq!(prefer_zone(&members, "north"), Err(OrderRefusal::ZoneNotFound));
        let preferred = |members: &Cluster| [1, 2, 3].map(|node| is_preferred(members, node));
        let change = prefer_zone(&members, "EAST");
        apply(&mut members, change);
        assert_eq!((preferred_zone(&members), preferred(&members)), (Some("East"), [true, false, false]));
        for (node, zone) in [(3, "east"), (1, "west")] {
            let change = set_zone(&members, &[node], zone);
            apply(&mut members, change);
        }
        assert_eq!((preferred_zone(&members), preferred(&members)), (Some("East"), [false, false, true]));
        let change = prefer_zone(&members, "");
        apply(&mut members, change);
        assert_eq!(preferred_zone(&members), None);
    }

    #[test]
    fn a_zone_is_recognised_however_it_is_typed() {
        let members = cluster(&["华东 一区", "East", "🚀"]);
        let found = |name: &str| find_zone(&members.seats, name).map(|seat| seat.number);
        assert_eq!(["华东\u{3000}一区", "华东一区", "ＥＡＳＴ", "🚀"].map(found), [1, 1, 2, 3].map(Some));
        assert_eq!(["华东二区", "🙂", ""].map(found), [None; 3]);
    }

    #[test]
    fn the_last_voter_that_can_serve_is_not_drained() {
        let members = cluster(&["", "", ""]);
        let refusal = |node: Member, drained: bool| set_drained(&members, &[node], drained, |node| node == 3).err();
        assert_eq!(refusal(3, true), Some(OrderRefusal::AllDrained));
        assert_eq!(refusal(4, true), Some(OrderRefusal::NotFound));
        assert_eq!((refusal(2, true), refusal(3, false)), (None, None));
    }
}
