//! Keeps the virtual IP address on the active node, or a cluster's leader, and runs the hooks. Must never hold the protocol up, nor touch
//! the address of a server that this one is only a copy of.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use holdfast_base::address::{set_virtual, virtual_addresses};
use holdfast_base::config::Config;
use holdfast_base::ops::restore_purpose::{is_rehearsal, is_replacement};
use holdfast_core::keys::Key;
use holdfast_core::pair::parse_virtual_ip;
use holdfast_core::rows::Reference;
use holdfast_core::view::ViewExt as _;
use holdfast_store::node::{Node, Role};
use holdfast_virtual_ip::limits::KEEP_MS;
use holdfast_virtual_ip::{Keeper, Outcome, Problem, Target, is_in_own_network, local_addresses};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::watch;
use utoipa::ToSchema;

use crate::bootstrap::blocking;
use crate::context::Context;
use crate::desk::DeskError;
use crate::hooks::{HookState, Hooks};
use crate::service::Group;

const KEEP: Duration = Duration::from_millis(KEEP_MS);

/// A virtual IP address on one node.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(default)]
pub struct VirtualIpState {
    /// The address.
    pub address: String,
    /// Whether it comes from `pair.on_active` instead of the pair's settings.
    pub from_hook: bool,
    /// Whether the node should have it now.
    pub wanted: bool,
    /// Whether it has.
    pub holds: bool,
    /// Why the node cannot keep it, now or after a failover, as a stable code; null: it can.
    pub problem: Option<String>,
    /// The same in English, with what to do.
    pub detail: Option<String>,
}

/// What a node reports of its virtual IP addresses and hooks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct AddressReport {
    pub(crate) addresses: Vec<VirtualIpState>,
    /// The addresses that an admin's own hook has added. Only that hook moves them.
    pub(crate) watched: Vec<VirtualIpState>,
    pub(crate) hook_failure: Option<String>,
    /// The hooks wait until an admin confirms that this restored server replaces the original.
    pub(crate) are_hooks_withheld: bool,
}

/// This node's side.
#[derive(Default)]
pub(crate) struct VirtualIp {
    pub(crate) report: Mutex<AddressReport>,
    /// The addresses that another machine answers for too, with its Ethernet address.
    rivals: Mutex<BTreeMap<IpAddr, String>>,
    /// Where the server listens for clients; not set behind a reverse proxy.
    listen: OnceLock<SocketAddr>,
}

impl VirtualIp {
    pub(crate) fn configure(&self, config: &Config) {
        if let Some(listen) = config.listen_address().ok().filter(|_| !config.server.behind_proxy) {
            self.listen.get_or_init(|| listen);
        }
    }

    fn check_listening(&self, ip: IpAddr) -> Result<(), Problem> {
        let accepts = |on: IpAddr| on == ip || on.is_unspecified() && (on.is_ipv6() || ip.is_ipv4());
        if self.listen.get().is_none_or(|listen| accepts(listen.ip())) { Ok(()) } else { Err(Problem::NotListening) }
    }
}

impl Hooks {
    /// Declares the address that these hooks move, if it is known, so that it is never taken for one of the machine's own.
    pub fn declare_virtual_ip(&self) {
        if let Some(target) = self.target() {
            set_virtual(target.ip, true);
        }
    }

    fn target(&self) -> Option<Target> {
        Target::of_hook(self.on_active.as_deref()?)
    }
}

/// Runs until it is dropped, which releases the address.
pub(crate) async fn keep(context: Arc<Context>, node: Node, hooks: Hooks, roles: watch::Receiver<Role>) {
    // A simulation has no machine, and a rehearsal may share the original's.
    if node.is_inline() || is_rehearsal(&context.place.data) {
        return;
    }
    let report = &context.exchange.virtual_ip.report;
    let is_taken = |ip| blocking(&context, move || matches!(Keeper::check_unused(ip), Err(Problem::InUse(_))));
    while let Some(target) = hooks.target()
        && is_unconfirmed_copy(&context, &node).await
        && is_taken(target.ip).await
    {
        if !std::mem::replace(&mut report.lock().are_hooks_withheld, true) {
            tracing::warn!("the hooks of this restored server wait, because another machine has their address");
        }
        tokio::time::sleep(KEEP).await;
    }
    let state = HookState::default();
    let keeping = keep_addresses(&context, (hooks.target(), &state), roles.clone());
    tokio::select! {
        _ = async { tokio::join!(hooks.run_with(roles, || node.epoch(), &state), keeping) } => {}
        () = watch_rivals(&context) => {}
    }
}

/// Probes for another machine with an address that this one holds. It counts when it has answered twice in a row.
async fn watch_rivals(context: &Context) {
    let (own, mut before) = (&context.exchange.virtual_ip, BTreeMap::new());
    loop {
        tokio::time::sleep(Duration::from_millis(crate::limits::RIVAL_PROBE_MS)).await;
        let states = own.report.lock().addresses.clone();
        let mut found = BTreeMap::new();
        for ip in
            states.iter().filter(|state| state.wanted && state.holds).filter_map(|state| state.address.parse().ok())
        {
            found.extend(blocking(context, move || Keeper::find_rival(ip)).await.map(|mac| (ip, mac)));
        }
        *own.rivals.lock() = found.clone().into_iter().filter(|(ip, _)| before.contains_key(ip)).collect();
        before = found;
    }
}

/// Whether this server was restored, and an admin has neither confirmed that it replaces the original nor made it a pair again. A restore
/// removes the pair's settings and their address, but brings back the hooks.
async fn is_unconfirmed_copy(context: &Context, node: &Node) -> bool {
    let (node, data) = (node.clone(), context.place.data.clone());
    let is_unconfirmed = move || {
        let restore = node.projection().row::<Reference>(Key::LastRestore);
        restore.map_or(true, |row| row.is_some_and(|row| !is_replacement(&data, row.id)))
    };
    context.settings.latest().version() == 0 && blocking(context, is_unconfirmed).await
}

async fn keep_addresses(
    context: &Context,
    (of_hook, hooks): (Option<Target>, &HookState),
    mut roles: watch::Receiver<Role>,
) {
    let (own, mut keepers) = (&context.exchange.virtual_ip, Vec::new());
    loop {
        let role = *roles.borrow_and_update();
        // Such a node does not know yet that the other has taken over.
        let is_cut_off = context.pulse.is_stuck() || context.driver.latest().is_some_and(|status| status.isolated);
        let (wanted, has_hook_run) = (role == Role::Active && !is_cut_off, hooks.has_succeeded(role));
        let set = parse_virtual_ip(&context.settings.latest().0.virtual_ip).map(Target::new);
        let set = set.filter(|set| of_hook.as_ref().is_none_or(|hook| hook.ip != set.ip));
        let targets: Vec<Target> = of_hook.iter().cloned().chain(set).collect();
        let mut outcomes = Vec::new();
        if !targets.is_empty() || !keepers.is_empty() {
            let step = move || {
                follow_targets(&mut keepers, &targets);
                let outcomes = keepers.iter_mut().map(|keeper| step(keeper, wanted, has_hook_run)).collect();
                (keepers, outcomes)
            };
            (keepers, outcomes) = blocking(context, step).await;
        }
        let states =
            keepers.iter().zip(outcomes).map(|(keeper, outcome)| state_of(own, keeper.target(), wanted, outcome));
        let addresses: Vec<VirtualIpState> = states.collect();
        hooks.added.lock().retain(|ip| keepers.iter().all(|keeper| keeper.target().ip != *ip));
        let watched = if has_hook_run { watch_added(hooks, role) } else { Vec::new() };
        // A hook may have rights that the server lacks.
        let is_wrong = addresses.iter().any(needs_hook) || watched.iter().any(|state| state.wanted != state.holds);
        // Added before the machine's own address is back, the hook's would become the primary one.
        let has_own = || hooks.added.lock().iter().all(|ip| is_in_own_network(*ip));
        if has_hook_run && !is_cut_off && is_wrong && has_own() {
            hooks.repeat();
        }
        publish(own, AddressReport { addresses, watched, hook_failure: hooks.failure(), are_hooks_withheld: false });
        if matches!(tokio::time::timeout(KEEP, roles.changed()).await, Ok(Err(_))) {
            return;
        }
    }
}

fn watch_added(hooks: &HookState, role: Role) -> Vec<VirtualIpState> {
    let added = hooks.added.lock().clone();
    let Some(Ok(present)) = (!added.is_empty()).then(local_addresses) else { return Vec::new() };
    let state = |ip: IpAddr| VirtualIpState {
        address: ip.to_string(),
        wanted: role == Role::Active,
        holds: present.contains(&ip),
        detail: Some(
            "its hook is repeated while the machine has its own address. Check the network and the hook".to_owned(),
        ),
        ..VirtualIpState::default()
    };
    added.into_iter().map(state).collect()
}

fn follow_targets(keepers: &mut Vec<Keeper>, targets: &[Target]) {
    for gone in keepers.extract_if(.., |keeper| !targets.contains(keeper.target())) {
        let ip = gone.target().ip;
        drop(gone);
        set_virtual(ip, false);
    }
    for target in targets {
        if keepers.iter().all(|keeper| keeper.target() != target) {
            set_virtual(target.ip, true);
            keepers.push(Keeper::new(target.clone()));
        }
    }
}

fn step(keeper: &mut Keeper, wanted: bool, has_hook_run: bool) -> Outcome {
    // The hook would fail to add an IPv6 address that is already there.
    if wanted && !has_hook_run && keeper.target().hook_prefix.is_some() && keeper.target().ip.is_ipv6() {
        return Outcome { holds: keeper.is_present(), problem: None };
    }
    keeper.keep(wanted)
}

fn state_of(own: &VirtualIp, target: &Target, wanted: bool, outcome: Outcome) -> VirtualIpState {
    let rival = own.rivals.lock().get(&target.ip).filter(|_| wanted).cloned().map(Problem::InUse);
    let problem = outcome.problem.or(rival).or_else(|| own.check_listening(target.ip).err());
    VirtualIpState {
        address: target.ip.to_string(),
        from_hook: target.hook_prefix.is_some(),
        wanted,
        holds: outcome.holds,
        problem: problem.as_ref().map(|problem| problem.code().to_owned()),
        detail: problem.as_ref().map(ToString::to_string),
    }
}

fn needs_hook(state: &VirtualIpState) -> bool {
    state.from_hook && state.wanted != state.holds && state.problem.as_deref() == Some(Problem::NotPermitted.code())
}

fn publish(own: &VirtualIp, report: AddressReport) {
    let before = std::mem::replace(&mut *own.report.lock(), report.clone());
    for state in &report.addresses {
        let is_new = |detail: &&String| before.addresses.iter().all(|known| known.detail.as_ref() != Some(*detail));
        if let Some(detail) = state.detail.as_ref().filter(is_new) {
            tracing::warn!(ip = state.address, "this node cannot keep the virtual IP address: {detail}");
        }
    }
}

/// The kinds of [`AddressAlarm`], the most urgent first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AddressAlarmKind {
    /// The address does not lead to the active node, or not only there.
    Down,
    /// A node could not keep it.
    NotReady,
    /// A hook fails, and is repeated.
    HookFailed,
    /// The hooks of a restored server do not run yet.
    HooksWithheld,
}

/// What is wrong with a node's virtual IP address or hooks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AddressAlarm {
    /// Its kind.
    pub kind: AddressAlarmKind,
    /// The node's name and number.
    pub node: String,
    /// What is wrong and what to do, as a sentence without its full stop.
    pub text: String,
}

/// The alarms of one node. `of_hooks` are the addresses that the hooks of any node move.
fn alarms_of(node: &str, report: &AddressReport, of_hooks: &[&str]) -> Vec<AddressAlarm> {
    use AddressAlarmKind::{Down, HookFailed, HooksWithheld, NotReady};
    let mut found = Vec::new();
    for state in report.addresses.iter().chain(&report.watched) {
        let (ip, why) = (&state.address, state.detail.as_deref().unwrap_or("its hook has not added it"));
        let codes = [Problem::NotListening.code(), Problem::InUse(String::new()).code()];
        let is_deaf = state.problem.as_deref().is_some_and(|code| codes.contains(&code));
        if state.wanted && (!state.holds || is_deaf) {
            found.push((Down, format!("the virtual IP address {ip} does not lead to the active node {node}: {why}")));
        } else if state.holds && !state.wanted {
            found.push((Down, format!("the virtual IP address {ip} is on {node}, which is not active: {why}")));
        } else if state.problem.is_some() {
            found.push((NotReady, format!("the virtual IP address {ip} cannot be kept by {node}: {why}")));
        }
    }
    for ip in of_hooks.iter().filter(|ip| report.addresses.iter().all(|state| state.address != **ip)) {
        let text =
            format!("no hook adds the virtual IP address {ip} on {node}: run `holdfast pair set --virtual-ip {ip}`");
        found.push((NotReady, text));
    }
    found.extend(report.hook_failure.iter().map(|why| {
        (HookFailed, format!("on {node}, {why}. It is repeated until it succeeds; that node's log has the details"))
    }));
    if report.are_hooks_withheld {
        let text = "the hooks of this restored server do not run while another machine has their virtual IP address. If this server \
                    replaces that one, stop it and run `holdfast backup confirm-replacement`";
        found.push((HooksWithheld, text.to_owned()));
    }
    found.into_iter().map(|(kind, text)| AddressAlarm { kind, node: node.to_owned(), text }).collect()
}

/// The virtual IP addresses of one data node.
#[derive(Clone, Debug, Serialize, ToSchema)]
pub struct VirtualIpNode {
    /// Its number.
    pub member: u16,
    /// Its name and number, for people.
    pub name: String,
    /// Its addresses.
    pub addresses: Vec<VirtualIpState>,
}

/// Where a running server writes its alarms for the doctor. There is no file without an address or an alarm.
fn alarms_file(data: &Path) -> PathBuf {
    data.join("run").join("virtual-ip.json")
}

/// The alarms of the server that runs on `data`; `None` if none runs, or it has neither an address nor an alarm.
pub(crate) fn read_alarms(data: &Path) -> Option<Vec<AddressAlarm>> {
    holdfast_base::ops::lockfile::holder(data).ok()??;
    serde_json::from_slice(&std::fs::read(alarms_file(data)).ok()?).ok()
}

/// Keeps that file current, apart from [`keep`]: a slow disk must not delay a renewal.
pub(crate) async fn write_alarms(group: Group) {
    let (path, mut written) = (alarms_file(&group.context.place.data), None);
    while !group.node.is_inline() {
        let alarms = group.address_alarms();
        let alarms = (!alarms.is_empty() || !group.virtual_ip_nodes().is_empty()).then_some(alarms);
        if written.as_ref() != Some(&alarms) {
            let (path, bytes) = (path.clone(), alarms.as_ref().and_then(|alarms| serde_json::to_vec(alarms).ok()));
            let write = move || match bytes {
                Some(bytes) => holdfast_base::ops::durable_file::write_private(&path, &bytes).is_ok(),
                None => std::fs::remove_file(&path).is_ok() || !path.exists(),
            };
            written = blocking(&group.context, write).await.then_some(alarms);
        }
        tokio::time::sleep(KEEP).await;
    }
}

impl Group {
    /// This node's report, and those of the others that respond, with their numbers and names.
    fn address_reports(&self) -> Vec<(u16, String, AddressReport)> {
        let (settings, own) = (self.settings(), self.context.exchange.virtual_ip.report.lock().clone());
        let mut reports = self.context.exchange.address_reports();
        reports.push((self.member(), own));
        reports.sort_by_key(|(member, _)| *member);
        let name = |member| settings.member(member).map(|known| format!("{} ({member})", known.name));
        let named = |(member, report)| (member, name(member).unwrap_or_else(crate::host_name), report);
        reports.into_iter().map(named).collect()
    }

    /// The data nodes that respond and have a virtual IP address to keep.
    #[must_use]
    pub fn virtual_ip_nodes(&self) -> Vec<VirtualIpNode> {
        let reports = self.address_reports().into_iter().filter(|(_, _, report)| !report.addresses.is_empty());
        reports.map(|(member, name, report)| VirtualIpNode { member, name, addresses: report.addresses }).collect()
    }

    /// What is wrong with the virtual IP address and the hooks on any data node, the most urgent first.
    #[must_use]
    pub fn address_alarms(&self) -> Vec<AddressAlarm> {
        let reports = self.address_reports();
        let states = reports.iter().flat_map(|(_, _, report)| &report.addresses);
        let set = self.settings().0.virtual_ip.clone();
        let mut of_hooks: Vec<&str> = states
            .filter(|state| state.from_hook && state.address != set)
            .map(|state| state.address.as_str())
            .collect();
        of_hooks.sort_unstable();
        of_hooks.dedup();
        let mut alarms: Vec<_> =
            reports.iter().flat_map(|(_, name, report)| alarms_of(name, report, &of_hooks)).collect();
        alarms.sort_by_key(|alarm| alarm.kind);
        alarms
    }

    /// Checks a new virtual IP address on this node, and returns it as the settings store it. An empty text means none.
    ///
    /// # Errors
    /// [`DeskError`]: it is no usable address, a member or a neighbour has it, or this node could not take it.
    pub async fn check_virtual_ip(&self, text: &str) -> Result<String, DeskError> {
        if text.is_empty() {
            return Ok(String::new());
        }
        let invalid = || DeskError::new("virtual_ip_invalid", "give one unused IP address, without a prefix or a port");
        let ip = parse_virtual_ip(text).ok_or_else(invalid)?;
        if virtual_addresses().contains(&ip) {
            return Ok(ip.to_string());
        }
        let is_it = |address: &String| address.parse::<SocketAddr>().is_ok_and(|address| address.ip() == ip);
        if let Some(member) = self.settings().0.members.iter().find(|member| member.addresses.iter().any(is_it)) {
            let text = format!("{ip} is the address of {}: choose an unused one", member.name);
            return Err(DeskError::new("virtual_ip_in_use", text));
        }
        let checked = blocking(&self.context, move || Keeper::check_unused(ip)).await;
        match checked.and_then(|()| self.context.exchange.virtual_ip.check_listening(ip)) {
            Ok(()) => Ok(ip.to_string()),
            Err(problem) => Err(DeskError::new(problem.code(), format!("this node cannot take {ip}: {problem}"))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_alarm_says_whether_the_address_is_down_or_only_at_risk() {
        use AddressAlarmKind::{Down, NotReady};
        for (wanted, holds, problem, expected) in [
            (true, true, None, None),
            (false, false, None, None),
            (true, false, Some(Problem::NoNetwork), Some(Down)),
            (true, true, Some(Problem::NotListening), Some(Down)),
            (false, true, Some(Problem::NotPermitted), Some(Down)),
            (true, true, Some(Problem::NotPermitted), Some(NotReady)),
            (false, false, Some(Problem::NotPermitted), Some(NotReady)),
        ] {
            let target = Target::new("192.0.2.9".parse().unwrap());
            let state = state_of(&VirtualIp::default(), &target, wanted, Outcome { holds, problem });
            let report = AddressReport { addresses: vec![state], ..AddressReport::default() };
            let kinds: Vec<_> = alarms_of("a (1)", &report, &["192.0.2.9"]).iter().map(|alarm| alarm.kind).collect();
            assert_eq!(kinds, Vec::from_iter(expected), "{report:?}");
        }
        let without_hook = alarms_of("b (2)", &AddressReport::default(), &["192.0.2.9"]);
        assert!(
            without_hook[0].text.starts_with("no hook adds the virtual IP address 192.0.2.9 on b (2)"),
            "{without_hook:?}"
        );
    }
}
