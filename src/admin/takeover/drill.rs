//! A disaster drill: whether another site could take over from this one now. The request travels behind all earlier changes, on any
//! carrier and through any relay, so an answer proves that they have arrived, if their zone includes every relay.

use std::ops::RangeInclusive;
use std::time::{Duration, Instant};

use data_encoding::HEXLOWER;
use holdfast_api::ApiError;
use holdfast_base::clock::now_ms;
use holdfast_core::chat;
use holdfast_core::ids::ChannelId;
use holdfast_core::keys::Key;
use holdfast_core::sites::commands::SiteInfo;
use holdfast_core::sites::local::Inventory;
use holdfast_core::sites::name::Kind;
use holdfast_core::sites::paths::LinkGraph;
use holdfast_core::sites::{self, bit, profile, safe, takeover, verify, zones};
use holdfast_core::view::View;
use holdfast_sites::limits::TICK;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use super::Answer;
use super::evidence::Baseline;
use crate::AdminState;
use crate::check::Check;
use crate::check::CheckResult::{Fail, Pass};
use crate::limits::{SITE_DRILL_CLOCK_MS_MAX, SITE_DRILL_STEP, SITE_DRILL_WAIT};
use crate::overview::sites::functions;

/// The format of reports.
const FORMAT: u32 = 1;

/// What a disaster drill found.
#[derive(Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SiteDrillReport {
    /// The format of the report: 1.
    format: u32,
    /// The version of the program that ran it.
    program: String,
    /// The site that ran it.
    site: String,
    /// The site that would take over.
    target: String,
    /// When it began, in Unix milliseconds.
    started_ms: u64,
    /// How long it took.
    took_ms: u64,
    /// No check has failed.
    pub(crate) good: bool,
    /// `sync`, `people`, `channels` and `links`. If the target has answered, also `files`, `certificates`, `directory`, `alarms`, `clock`,
    /// `email`, and one for each other local function that this site uses. `evidence` if there is a hold or preserved evidence, and `import`
    /// while one is unfinished.
    checks: Vec<Check>,
    /// The Ed25519 public key of the site that ran it, in hex.
    signer: String,
    /// Its signature, in hex.
    signature: String,
}

impl SiteDrillReport {
    fn unsigned_bytes(&self) -> Vec<u8> {
        serde_json::to_vec(&Self { signature: String::new(), ..self.clone() }).unwrap_or_default()
    }

    /// Whether the site that it names has signed it.
    pub(crate) fn is_signed_by(&self, site: &SiteInfo) -> bool {
        let signature = HEXLOWER.decode(self.signature.as_bytes()).unwrap_or_default();
        site.name == self.site && holdfast_sites::keys::has_signed(site, &self.unsigned_bytes(), &signature)
    }
}

pub(crate) async fn run(app: &AdminState, target: SiteInfo) -> Result<SiteDrillReport, ApiError> {
    let (view, number, started_ms) = (app.node.projection(), target.number, now_ms());
    let head = app.sites.own()?.head.index;
    let own = takeover::info(view, app.sites.own()?.number)?;
    let request = started_ms.max(profile::read::<u64>(view, Kind::DrillRequest, own.number, number)? + 1);
    let evidence = Baseline::read(app, number, request).await?;
    let answer = ask(app, (number, request), SITE_DRILL_WAIT + 3 * evidence.took).await?;
    let asked_ms = started_ms..=now_ms();
    let failure = |code, detail| Check::new("sync", Fail, detail).about([code]);
    let mut checks = vec![match &answer {
        None => {
            failure("no_answer", "It has not answered within 15 s: it is down or behind, or no link carries its answer")
        }
        Some(answer) if !answer.ready => failure("not_ready", "It is still catching up, or marked as lost"),
        _ if !sites::peer(view, number)?.differing.is_empty() => {
            failure("differs", "Its data differed at the last comparison")
        }
        _ if !has_all_zones(app, number, head).await? => failure(
            "zone_path",
            "A zone's changes may not have arrived, because a site outside that zone relays to it: link the two sites directly",
        ),
        _ => Check::new("sync", Pass, "It has every change up to the start of this drill"),
    }];
    checks.extend(app.look(move |app| coverage(app, number)).await?);
    let links_down = answer.as_ref().map_or(0, |answer| answer.links_down);
    checks.push(functions::links(view, &target.name, cut_off(view, &app.sites.own()?, number, links_down)?)?);
    checks.extend(functions::unfinished_import(view)?);
    if let Some(mut answer) = answer {
        checks.extend(evidence.check(app, number, answer.evidence.take()).await?);
        checks.extend(judge(answer, &functions::inventory(app)?, &target.name, asked_ms));
    }
    let mut report = SiteDrillReport {
        format: FORMAT,
        program: env!("CARGO_PKG_VERSION").to_owned(),
        site: own.name,
        target: target.name,
        started_ms,
        took_ms: now_ms().saturating_sub(started_ms),
        good: checks.iter().all(|check| check.result != Fail),
        checks,
        signer: HEXLOWER.encode(&own.verifying_key),
        signature: String::new(),
    };
    report.signature = HEXLOWER.encode(&app.sites.sign_report(&report.unsigned_bytes())?);
    Ok(report)
}

/// The checks that need the target's answer, which it gave at some time within `asked_ms`.
fn judge(answer: Answer, needed: &Inventory, target: &str, asked_ms: RangeInclusive<u64>) -> Vec<Check> {
    let (mut checks, is_old) = (answer.checks, answer.functions.is_none());
    let offset_ms = asked_ms.start().saturating_sub(answer.now_ms).max(answer.now_ms.saturating_sub(*asked_ms.end()));
    checks.push(if offset_ms > SITE_DRILL_CLOCK_MS_MAX {
        let seconds = offset_ms / 1_000;
        Check::new(
            "clock",
            Fail,
            &format!("The clocks differ by {seconds} s, so sessions and two-factor codes may fail there"),
        )
    } else {
        Check::new("clock", Pass, "Its clock agrees with this site's")
    });
    let mut present = answer.functions.unwrap_or_default();
    present.extend(answer.sends_email.then(|| ("email".to_owned(), Default::default())));
    checks.extend((!needed.contains_key("email")).then(|| Check::new("email", Pass, "Email is not used here")));
    checks.extend(functions::compare(needed, &present, target));
    if is_old {
        let unknown =
            |code: &str| Check::new(code, Fail, "Its version cannot answer this check: update it").about(["too_old"]);
        for check in &mut checks {
            // It knows of files that have not arrived, but does not report those that it has lost.
            if !matches!(
                (check.code.as_str(), check.result),
                ("certificates" | "directory" | "email", _) | ("files", Fail)
            ) {
                *check = unknown(&check.code);
            }
        }
        checks.push(unknown("alarms"));
    }
    checks
}

/// Whether an answer proves that the changes of all common zones up to `head` have arrived, or else the target's own receipt does.
async fn has_all_zones(app: &AdminState, target: u32, head: u64) -> Result<bool, ApiError> {
    let (view, own, started) = (app.node.projection(), app.sites.own()?, Instant::now());
    let relays = LinkGraph::read(view, &own)?.relays(own.number, target);
    if zones::common(view, own.number, target)?.iter().all(|zone| zone.sites & relays == relays) {
        return Ok(true);
    }
    while started.elapsed() < SITE_DRILL_STEP && sites::peer(view, target)?.link.is_some() {
        if sites::peer(view, target)?.acked.is_some_and(|acked| acked.covers(head)) {
            return Ok(true);
        }
        tokio::time::sleep(TICK).await;
    }
    Ok(false)
}

/// The sites that the target reaches only through this one, at all or within a zone.
fn cut_off(view: &dyn View, own: &sites::row::Site, target: u32, links_down: u64) -> Result<u64, ApiError> {
    let (graph, gone) =
        (LinkGraph::read(view, own)?.without_links(target, links_down), safe::gone(view, own)? | bit(own.number));
    let zones = zones::common(view, own.number, target)?.into_iter().map(|zone| gone | !zone.sites);
    let lost = |without: u64| graph.reached(own.number, without) & !graph.reached(target, without) & !without;
    Ok(zones.chain([gone]).fold(0, |mask, without| mask | lost(without)))
}

async fn ask(app: &AdminState, (target, request): (u32, u64), patience: Duration) -> Result<Option<Answer>, ApiError> {
    let (view, own, started) = (app.node.projection(), app.sites.own()?.number, Instant::now());
    app.sites.propose(profile::action(Kind::DrillRequest, target, &request)).await?;
    while started.elapsed() < patience {
        tokio::time::sleep(TICK).await;
        let answer: Answer = profile::read(view, Kind::DrillAnswer, target, own)?;
        if answer.request >= request {
            return Ok(Some(answer));
        }
    }
    Ok(None)
}

/// The users and channels of this site whose zone does not include the target.
fn coverage(app: &AdminState, target: u32) -> Result<[Check; 2], ApiError> {
    let (view, own) = (app.node.projection(), app.sites.own()?);
    let is_missing =
        |id| zones::holders(view, &own, id).map(|mask| mask & (bit(own.number) | bit(target)) == bit(own.number));
    let (mut people, mut channels, mut first) = (Vec::new(), Vec::new(), 0);
    for user in chat::users::all(view)?.iter().filter(|user| !user.disabled) {
        people.extend(is_missing(user.id)?.then(|| user.username.clone()));
    }
    while let Some(scope) = verify::next_scope(view, first)? {
        if is_missing(scope)? && view.get(&Key::Channel(ChannelId(scope)))?.is_some() {
            channels.push(crate::overview::sites::name_of(view, scope)?.unwrap_or_else(|| scope.to_string()));
        }
        first = scope + 1;
    }
    let check = |code, missing: Vec<String>, good, bad| {
        if missing.is_empty() { Check::new(code, Pass, good) } else { Check::new(code, Fail, bad).about(missing) }
    };
    Ok([
        check(
            "people",
            people,
            "All users of this site can sign in there",
            "Some users cannot sign in there, because it is not in their zone",
        ),
        check(
            "channels",
            channels,
            "It is in the zones of all channels of this site",
            "It lacks some channels, because it is not in their zone",
        ),
    ])
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn failures(answer: Value) -> Value {
        let needed = serde_json::from_value(json!({"email": [], "feed": ["private"], "slash_commands": ["/a", "/b"]}));
        let checks = judge(serde_json::from_value(answer).unwrap(), &needed.unwrap(), "B", 100_000..=105_000);
        checks.into_iter().filter(|check| check.result != Pass).map(|check| (check.code, check.items)).collect()
    }

    #[test]
    fn a_drill_compares_parts_and_clocks() {
        let all = json!({"email": [], "feed": ["broker", "private"], "slash_commands": ["/a", "/b"], "syslog": []});
        for (now_ms, failed) in [(69_000, json!({"clock": []})), (134_000, json!({})), (136_000, json!({"clock": []}))]
        {
            assert_eq!(failures(json!({"now_ms": now_ms, "functions": all})), failed);
        }
        assert_eq!(
            failures(json!({"now_ms": 100_000, "functions": {"feed": [], "slash_commands": ["/a"]}})),
            json!({"email": ["not_configured"], "feed": ["private"], "slash_commands": ["/b"]})
        );
    }

    #[test]
    fn a_drill_passes_nothing_that_version_0_2_cannot_answer() {
        let (checks, old) =
            (["files", "certificates", "directory"].map(|code| Check::new(code, Pass, "")), ["too_old"]);
        assert_eq!(
            failures(json!({"request": 1, "ready": true, "sends_email": true, "checks": checks})),
            json!({"files": old, "clock": old, "alarms": old, "feed": old, "slash_commands": old})
        );
    }
}
