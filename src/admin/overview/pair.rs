//! What the pair's own judgement means for whoever looks: nothing is judged here a second time.

use holdfast_core::failover::NotAutomatic;
use holdfast_replication::{PairCondition, PairStatus};

use super::finding::{Finding, FindingCode, sentence};
use crate::limits::CATCH_UP_SECONDS_MAX;

/// The findings of the pair.
pub(super) fn findings(pair: &PairStatus, now_ms: u64) -> Vec<Finding> {
    let mut found = Vec::from_iter(standing(pair, now_ms));
    if !pair.disk_answers && found.iter().all(|finding| finding.code != FindingCode::DiskHangs) {
        found.push(disk_hangs());
    }
    if pair.switchover {
        let text = "A switchover is in progress. Users are not affected, and no action is needed.";
        found.push(Finding::new(FindingCode::SwitchingOver, text));
    }
    if pair.condition == PairCondition::Merging(None) || pair.quarantine.iter().any(|tail| tail.to_propose.is_some()) {
        let text = "Messages that only the returning machine had are being recovered. No action is needed.";
        found.push(Finding::new(FindingCode::ProposingAgain, text));
    }
    found.extend(
        pair.certificate_warning
            .as_deref()
            .map(|warning| Finding::new(FindingCode::PairCertificateEnds, sentence(warning))),
    );
    let wrong: Vec<&str> =
        pair.members.iter().filter(|member| member.has_wrong_clock()).map(|member| member.name.as_str()).collect();
    if !wrong.is_empty() {
        let text = format!(
            "The clocks of this machine and of {} differ. Messages get wrong times, and certificates may be refused. Correct the wrong clock.",
            wrong.join(" and ")
        );
        found.push(Finding::new(FindingCode::ClockDiffers, text).about(wrong));
    }
    found
}

fn disk_hangs() -> Finding {
    let text = "The data disk of this machine does not answer, so nothing can be stored on it. Check the disk and its cables, and restart the server if the problem continues.";
    Finding::new(FindingCode::DiskHangs, text)
}

/// The name of a data node: the active one, or the other.
fn name(pair: &PairStatus, active: bool) -> String {
    let is_wanted = |number: u32| (pair.active.map(u32::from) == Some(number)) == active;
    let found = pair.members.iter().find(|member| member.kind == "data" && is_wanted(member.number));
    found.map_or_else(|| "the other machine".to_owned(), |member| member.name.clone())
}

/// What the pair says first.
fn standing(pair: &PairStatus, now_ms: u64) -> Option<Finding> {
    let (code, text) = match pair.condition {
        // A cluster has findings of its own.
        PairCondition::Alone | PairCondition::Protected(None) | PairCondition::Cluster(_) => return None,
        // So have a merge and a clone.
        PairCondition::Merging(None) | PairCondition::Cloned => return None,
        PairCondition::Stuck | PairCondition::StandsAside => return Some(disk_hangs()),
        PairCondition::Protected(Some(why)) | PairCondition::Merging(Some(why)) => return Some(no_failover(pair, why)),
        PairCondition::Exposed(why) => return Some(exposed(pair, why, now_ms)),
        PairCondition::CopyingFiles => return Some(copying_files(pair, now_ms)),
        PairCondition::NotTakenOver => {
            let silent = name(pair, true);
            let text = format!(
                "{silent} is silent, and this machine has not taken over, so nobody can write. Start {silent} or repair the network. \
                 If it is lost, run `holdfast promote` here: it shows whether this machine can take over."
            );
            return Some(Finding::new(FindingCode::NotTakenOver, text).about([silent]));
        }
        PairCondition::StateDiffers => (
            FindingCode::StateDiffers,
            "What this machine shows differs from the active one. Stop the server here, delete the folder state/ in its data \
             directory and start it again: it is rebuilt from the log.",
        ),
        PairCondition::Removed => (
            FindingCode::RemovedFromPair,
            "This machine was removed from the pair and stores nothing new. To bring it back, run `holdfast pair invite` on the \
             active one, stop the server here and run `holdfast pair join INVITATION`. If the active one was restored to undo \
             something, add --set-data-aside: this machine's data would bring that back.",
        ),
        PairCondition::MadeAnew => (
            FindingCode::PairMadeAnew,
            "The pair was recreated without this machine, as after a restore. Run `holdfast pair invite` on the active one, stop \
             the server here and run `holdfast pair join INVITATION`. If the restore was to undo something, add --set-data-aside: \
             this machine's data would bring that back.",
        ),
        PairCondition::NoActive => (
            FindingCode::NoActive,
            "No machine is active, so nobody can write. If this lasts longer than a minute, check that both machines are running and can reach each other. \
             If the other one is permanently lost, run `holdfast promote --force` here. If this machine is a clone of a node, stop it instead.",
        ),
        PairCondition::Isolated => (
            FindingCode::Isolated,
            "This machine reaches neither the other one nor the witness, so nobody can write. Repair the network. If both others are permanently lost, run `holdfast promote --force` here.",
        ),
    };
    Some(Finding::new(code, text))
}

/// Both have everything, but nobody would take over by itself.
fn no_failover(pair: &PairStatus, why: NotAutomatic) -> Finding {
    match why {
        NotAutomatic::PeerSilent => {
            let silent = name(pair, false);
            let text = format!(
                "{silent} does not answer. People can work, but there would be no failover if this machine failed. Check that {silent} is running and the network works."
            );
            Finding::new(FindingCode::StandbySilent, text).about([silent])
        }
        NotAutomatic::WitnessSilent => {
            let witness = pair.members.iter().filter(|member| member.kind == "witness");
            let text = "The witness does not answer. People can work, but there would be no automatic failover if the active machine \
                        failed. Check that the witness is running and the network works.";
            Finding::new(FindingCode::WitnessSilent, text).about(witness.map(|member| member.name.clone()))
        }
        _ => {
            let why = pair.automatic_failover_obstacle.as_deref().unwrap_or("the other machine is not ready");
            let text = format!(
                "People can work, but there would be no automatic failover if the active machine failed. {}",
                sentence(why)
            );
            Finding::new(FindingCode::NoAutomaticFailover, text)
        }
    }
}

/// Both machines have all messages, and not yet all files. That passes by itself, unless a disk is full.
fn copying_files(pair: &PairStatus, now_ms: u64) -> Finding {
    if !pair.has_room || !pair.peer_takes_records {
        return exposed(pair, None, now_ms);
    }
    let text = format!(
        "{} The pair is protected once all files are copied. No action is needed.",
        sentence(&pair.files.progress())
    );
    Finding::new(FindingCode::CopyingFiles, text).since(pair.exposed_since_ms)
}

/// One machine alone has the latest messages. While the other one is there and fetches them, that passes by itself.
fn exposed(pair: &PairStatus, why: Option<NotAutomatic>, now_ms: u64) -> Finding {
    if why == Some(NotAutomatic::NoStandby) {
        let text = "This machine is alone. If its disk fails, only backups are left. Add a standby on the Pair page.";
        return Finding::new(FindingCode::NoStandby, text).since(pair.exposed_since_ms);
    }
    let (active, standby) = (name(pair, true), name(pair, false));
    let for_ms = pair.exposed_since_ms.map_or(0, |since| now_ms.saturating_sub(since));
    let is_heard = why != Some(NotAutomatic::PeerSilent) && pair.peer_takes_records && pair.has_room;
    if is_heard && for_ms < CATCH_UP_SECONDS_MAX * 1_000 {
        let text = format!(
            "{standby} is back and fetches what it missed. Until it has everything, only {active} has the latest messages. No action is needed."
        );
        return Finding::new(FindingCode::CatchingUp, text).about([standby]).since(pair.exposed_since_ms);
    }
    let reason = pair.automatic_failover_obstacle.as_deref().map(sentence).unwrap_or_default();
    let text = format!(
        "Only {active} has the latest messages: if its disk fails now, they are lost. {reason} Check that {standby} is running, has free disk space and can reach {active}."
    );
    Finding::new(FindingCode::Exposed, text).about([active]).since(pair.exposed_since_ms)
}
