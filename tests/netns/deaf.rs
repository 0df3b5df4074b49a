//! An active that is heard and hears nobody, or not the standby. Lost packets alone do not make that for long: a connection
//! whose packets are not confirmed goes silent within half a second, also in the direction that works. A firewall does.

use std::time::Instant;

use crate::netns::cuts::{CUT, at_work, notices, summary, well_at_the_end};
use crate::netns::lan::{Lan, Place, on_a_lan};
use crate::netns::load::Load;
use crate::netns::pair::Pair;

/// The port of the other members.
const PEER_PORT: u16 = 8_444;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Manner {
    Firewall,
    Packets,
}

#[test]
fn an_active_that_is_heard_and_hears_nobody_is_replaced() {
    on_a_lan(async |lan| {
        let (pair, load) = at_work(&lan).await;
        for (manner, active) in [(Manner::Firewall, Place::A), (Manner::Packets, Place::B)] {
            goes_deaf(&lan, (&pair, &load), (manner, active)).await;
        }
        well_at_the_end(pair, load).await;
    });
}

async fn goes_deaf(lan: &Lan, (pair, load): (&Pair, &Load), (manner, active): (Manner, Place)) {
    let standby = if active == Place::A { Place::B } else { Place::A };
    let (before, _) = pair.protected(pair.node(active)).await;
    load.more(30).await;
    let cut = Instant::now();
    if manner == Manner::Firewall {
        lan.shut(active, PEER_PORT);
    } else {
        lan.cut(standby, active);
        lan.cut(Place::W, active);
    }
    pair.node(standby).until_status("it is active", |status| status["role"] == "active").await;
    eprintln!("{manner:?}: the other is active {:?} after the first lost packet", cut.elapsed());
    let first = load.acked_by(standby, cut).await;
    // These clients wait for a node for two seconds before they ask the other.
    eprintln!("first message acknowledged by it after {:?}", first - cut);
    tokio::time::sleep(CUT).await;
    load.more(30).await;
    let late = load.book().acked.iter().filter(|acked| acked.by == active && acked.at > first).count();
    assert_eq!(late, 0, "the old active acknowledges nothing more");
    let old = pair.node(active).until_status("it is isolated", |status| status["pair"]["isolated"] == true).await;
    assert!(summary(&old).contains("isolated"), "{old:#}");
    let now = pair.node(standby).status().await;
    let epoch = before["pair"]["epoch"].as_u64().unwrap();
    assert_eq!((&now["role"], &now["pair"]["epoch"]), (&"active".into(), &(epoch + 1).into()), "once: {now:#}");
    eprintln!("longest time without an acknowledgement: {:?}", load.longest_gap(cut));
    lan.heal();
    let (healed, _) = pair.protected(pair.node(standby)).await;
    assert_eq!(healed["pair"]["epoch"], epoch + 1, "nobody else was active");
}

/// The witness hears both: the active goes on alone, and nobody's role changes.
#[test]
fn an_active_that_only_does_not_hear_the_standby_goes_on_alone_and_does_not_flap() {
    on_a_lan(async |lan| {
        let (pair, load) = at_work(&lan).await;
        for manner in [Manner::Packets, Manner::Firewall] {
            let (before, _) = pair.protected(&pair.a).await;
            let exposed = |status| notices(status).matches("exposed: records from").count();
            let cut = Instant::now();
            if manner == Manner::Firewall {
                lan.shut_for(Place::A, (Place::B, PEER_PORT));
            } else {
                lan.cut(Place::B, Place::A);
            }
            let is_alone = |status: &serde_json::Value| status["pair"]["exposed_since_ms"].is_u64();
            pair.a.until_status("exposed", is_alone).await;
            tokio::time::sleep(CUT).await;
            load.more(30).await;
            let (a, b) = (pair.a.status().await, pair.b.status().await);
            assert_eq!((&a["role"], &b["role"]), (&"active".into(), &"standby".into()), "{a:#} {b:#}");
            assert_eq!(a["pair"]["epoch"], before["pair"]["epoch"], "{a:#}");
            assert_eq!(a["pair"]["isolated"], false, "{a:#}");
            assert_eq!(exposed(&a), exposed(&before) + 1, "once: {a:#}");
            eprintln!("{manner:?}: longest time without an acknowledgement: {:?}", load.longest_gap(cut));
            lan.heal();
        }
        let (active, _) = pair.protected(&pair.a).await;
        assert!(!notices(&active).contains("isolated"), "{active:#}");
        assert!(load.book().acked.iter().all(|acked| acked.by == Place::A));
        well_at_the_end(pair, load).await;
    });
}
