//! `holdfast doctor`: looks at what makes a server fail later, and says in one sentence what to do about each.
//! Must never change anything but its own scratch files, which it removes again.

mod access;
mod stopped;

use std::fs;
use std::io::{self, Write};
use std::net::{SocketAddr, TcpListener};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::Instant;

use holdfast_base::clock::now_ms;
use holdfast_base::config::Loaded;
use holdfast_base::ops::check::{Check, Verdict};
use holdfast_base::ops::datadir::{DataDirError, loose_modes, read_identity};
use holdfast_base::ops::disk::{DiskReserve, DiskWatch};
use holdfast_base::ops::durable_file::create_private_file;
use holdfast_base::ops::limits::open_files;
use holdfast_base::ops::{lockfile, startup};
use holdfast_replication::{Checkup, level_held};
use holdfast_search::Trouble;
use serde::Serialize;

use crate::limits::{
    DOCTOR_CA_WARN_DAYS, DOCTOR_CERTIFICATE_WARN_DAYS, DOCTOR_FSYNC_BYTES, DOCTOR_FSYNC_FAIL_MS, DOCTOR_FSYNC_ROUNDS,
    DOCTOR_FSYNC_WARN_MS, OPEN_FILES_WANTED,
};
use crate::update::{Installed, check_keys};

const ALARMS: &str = "alarms";
const NOT_RUNNING: &str = "no server is running on this data directory";

/// All checks, and the worst verdict among them.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Report {
    /// The worst of the checks.
    pub verdict: Verdict,
    /// The checks in a fixed order.
    pub checks: Vec<Check>,
}

impl Report {
    /// Adds the alarms about sites, from the status of a running server.
    pub fn add_sites(&mut self, status: &serde_json::Value) {
        const NAME: &str = "sites";
        let Some(name) = status["site"]["name"].as_str() else { return };
        let alarms: Vec<_> =
            status["alarms"].as_array().into_iter().flatten().filter(|alarm| alarm["level"] != "info").collect();
        let found = alarms.iter().filter_map(|alarm| alarm["detail"].as_str()).collect::<Vec<_>>().join(" ");
        // Never a failure: the server can run, and an update must not be refused for it.
        let check = if alarms.is_empty() {
            Check::ok(NAME, format!("{name} has no alarm"))
        } else {
            Check::warn(NAME, found, "see holdfast site status")
        };
        self.add(check);
    }

    /// Adds the media port while calls are on, from the status of a running server.
    pub fn add_calls(&mut self, status: &serde_json::Value) {
        const NAME: &str = "calls";
        let node = &status["node"];
        let Some(listen) = node["listen"].as_str().and_then(|text| text.parse::<SocketAddr>().ok()) else { return };
        let (port, on_tcp) = (listen.port(), node["tcp_participants"].as_u64().unwrap_or(0));
        self.add(match node["error"].as_str() {
            _ if status["enabled"] != true => return,
            Some(error) => Check::warn(
                NAME,
                format!("the media port {listen} cannot be opened: {error}"),
                "free the port, or set calls.listen and restart",
            ),
            None if listen.ip().is_loopback() => Check::warn(
                NAME,
                format!("only this machine reaches the media port {listen}"),
                "set calls.listen and restart",
            ),
            None if on_tcp > 0 && node["participants"] == on_tcp => Check::warn(
                NAME,
                "all participants use TCP, which delays sound on a busy network",
                format!("allow UDP port {port} in firewalls"),
            ),
            None => Check::ok(
                NAME,
                format!("listening on {listen}; firewalls must allow port {port} for UDP and TCP, not only HTTPS"),
            ),
        });
    }

    /// Adds the alarms, from the overview of a running server. Those about sites have a check of their own.
    pub fn add_alarms(&mut self, overview: &serde_json::Value) {
        let Some(findings) = overview["findings"].as_array() else { return };
        let text = |finding: &serde_json::Value, name: &str| finding[name].as_str().unwrap_or_default().to_owned();
        let alarms = Vec::from_iter(
            findings.iter().filter(|one| one["level"] != "info" && !text(one, "code").starts_with("site_")),
        );
        let found = Vec::from_iter(alarms.iter().map(|alarm| text(alarm, "code"))).join(", ");
        let urgency = |alarm: &&&serde_json::Value| match alarm["code"].as_str() {
            // The node's other alarms follow from these.
            Some("pair_made_anew" | "removed_from_pair") => 0,
            // These follow from another alarm, if there is one, and that names the command.
            Some("records_lost" | "virtual_ip_down") => 2,
            _ => 1,
        };
        let first = alarms.iter().filter(|alarm| alarm["level"] == "critical").min_by_key(urgency);
        self.add(match first.or(alarms.first()) {
            None => Check::ok(ALARMS, "none"),
            Some(first) if first["level"] == "critical" => Check::fail(ALARMS, found, text(first, "detail")),
            Some(first) => Check::warn(ALARMS, found, text(first, "detail")),
        });
    }

    /// Adds that a process holds the data directory and does not answer, so that its alarms are unknown.
    pub fn add_silence(&mut self, why: &str) {
        let advice = "Restart the server (`systemctl restart holdfast`). If another command is using the data directory, wait for it.";
        self.add(Check::fail(ALARMS, format!("the server does not answer: {why}"), advice));
    }

    /// The one thing to do now. A failure comes first, then starting a stopped server, then an alarm, then another warning.
    #[must_use]
    pub fn next_step(&self) -> Option<&str> {
        let with = |verdict| self.checks.iter().filter(move |check| check.verdict == verdict);
        let is_stopped = self.checks.iter().any(|check| check.name == "lock" && check.found == NOT_RUNNING);
        let warning = with(Verdict::Warn).min_by_key(|check| check.name != ALARMS);
        let start =
            is_stopped.then_some("Start the server (`systemctl start holdfast`), then run `holdfast doctor` again.");
        with(Verdict::Fail)
            .next()
            .map(|check| check.advice.as_str())
            .or(start)
            .or(warning.map(|check| check.advice.as_str()))
    }

    fn add(&mut self, check: Check) {
        self.verdict = self.verdict.max(check.verdict);
        self.checks.push(check);
    }
}

/// What to look at.
#[derive(Clone, Debug)]
pub(crate) struct DoctorOptions {
    /// The data directory.
    pub data: PathBuf,
    /// Where the server would listen.
    pub listen: SocketAddr,
    /// Free space that is kept.
    pub reserve: DiskReserve,
    /// Whether certificates matter.
    pub tls: bool,
    /// The host of the address that people type, if somebody has said it.
    pub people_host: Option<String>,
    /// The wall clock, milliseconds since the Unix epoch.
    pub now_ms: u64,
    /// The file with the private key for drills, if one is configured.
    pub drill_key: Option<PathBuf>,
    /// The socket of the virus scanner.
    pub virus_scanner: Option<PathBuf>,
    /// What was odd about the configuration: [`Loaded::warnings`](holdfast_base::config::Loaded::warnings).
    pub config_warnings: Vec<String>,
    /// The newest time in the log, if somebody read it: a clock behind it would stop new ids.
    pub log_time_ms: Option<u64>,
}

/// A server whose doctor is called: its data, its configuration, and what somebody who runs it knows.
pub struct Patient<'a> {
    /// The data directory.
    pub data: &'a Path,
    /// The configuration.
    pub loaded: &'a Loaded,
    /// Where the server listens, or would.
    pub listen: SocketAddr,
    /// The host of the address that people type, if somebody has said it.
    pub people_host: Option<String>,
    /// The newest time in the log, if somebody read it.
    pub log_time_ms: Option<u64>,
}

/// Everything that the doctor looks at, the pair too. Blocks for some seconds when another member does not answer.
///
/// # Errors
/// When the system gives no runtime to ask the other members with.
pub fn examine_all(patient: Patient<'_>) -> io::Result<Report> {
    let config = &patient.loaded.config;
    let options = DoctorOptions {
        data: patient.data.to_owned(),
        listen: patient.listen,
        reserve: DiskReserve::from(&config.storage),
        tls: config.tls.enabled,
        people_host: patient.people_host,
        now_ms: now_ms(),
        drill_key: config.backup.drill_key.clone().filter(|path| !path.is_empty()).map(PathBuf::from),
        virus_scanner: config.files.virus_scanner.clone().map(PathBuf::from),
        config_warnings: patient.loaded.warnings.clone(),
        log_time_ms: patient.log_time_ms.or_else(|| read_log_time_ms(patient.data)),
    };
    let report = match witness_number(patient.data) {
        Some(member) => examine_witness(&options, member),
        None => {
            let is_stopped = matches!(lockfile::holder(patient.data), Ok(None));
            let report = examine(&options).with(vec![check_encryption(patient.data, config.storage.require_encrypted)]);
            let report = report.with(Vec::from_iter(is_stopped.then(|| access::check(patient.data)).flatten()));
            report.with(if is_stopped { stopped::checks(patient.data) } else { Vec::new() })
        }
    };
    let report = match Installed::of_this_program() {
        Installed::Managed(places) => report.with(vec![check_keys(&places.keys())]),
        Installed::Package | Installed::ByHand => report,
    };
    let pair = Checkup {
        data: patient.data.to_owned(),
        on_active: config.pair.on_active.clone(),
        on_standby: config.pair.on_standby.clone(),
        level: level_held(config.pair.level_max),
    };
    Ok(report.with(pair.run()?).with(Vec::from_iter(check_rehearsal(patient.data))))
}

fn check_rehearsal(data: &Path) -> Option<Check> {
    // An unreadable directory has a check of its own.
    data.join(holdfast_base::ops::restore_purpose::REHEARSAL_FILE).exists().then(|| {
        let found =
            "this is a rehearsal: it writes to no backup target, and contacts no peer, site, mail server or webhook";
        Check::warn("rehearsal", found, "to replace the original, restore again with --replace-original")
    })
}

/// The newest time in the log on disk; `None` if there is no readable log.
fn read_log_time_ms(data: &Path) -> Option<u64> {
    holdfast_store::oplog::read_last_position(&data.join("log")).ok().map(|position| position.hlc.unix_ms())
}

/// The member number, if `data` is the directory of a witness.
fn witness_number(data: &Path) -> Option<u32> {
    let membership = holdfast_replication::pki::PairPki::load(&data.join("pair")).ok()??.membership();
    (membership.kind == holdfast_core::rows::PairMemberKind::Witness).then(|| membership.member.into())
}

/// The checks that apply to a witness, which has no log, search index, HTTPS port or certificate.
fn examine_witness(options: &DoctorOptions, member: u32) -> Report {
    Report::of(vec![
        Check::ok("data_directory", format!("{}, witness, member {member}", options.data.display())),
        check_permissions(&options.data),
        check_clock(options.now_ms, None),
        check_fsync(&options.data),
        check_lock(lockfile::holder(&options.data)),
    ])
}

/// Runs every check. Takes a second at most on a healthy machine.
pub(crate) fn examine(options: &DoctorOptions) -> Report {
    let lock = lockfile::holder(&options.data);
    let running = matches!(lock, Ok(Some(_)));
    let mut checks = vec![
        check_configuration(&options.config_warnings),
        check_data_dir(&options.data),
        check_permissions(&options.data),
        check_clock(options.now_ms, options.log_time_ms),
        check_disk(options),
        check_fsync(&options.data),
        check_open_files(),
        check_search(&options.data, options.now_ms),
        startup::read(&options.data).map_or_else(|| check_lock(lock), check_start),
        check_port(options.listen, running),
    ];
    if let Some(key) = &options.drill_key {
        checks.push(check_drill_key(key));
    }
    if let Some(socket) = &options.virus_scanner {
        checks.push(check_virus_scanner(socket));
    }
    if options.tls {
        checks.push(check_certificate(&options.data, options.now_ms, options.people_host.as_deref()));
        checks.push(check_ca(&options.data, options.now_ms));
    }
    Report::of(checks)
}

impl Report {
    fn of(checks: Vec<Check>) -> Self {
        let verdict = checks.iter().map(|check| check.verdict).max().unwrap_or(Verdict::Ok);
        Self { verdict, checks }
    }

    /// The same with what others found.
    #[must_use]
    pub(crate) fn with(mut self, more: Vec<Check>) -> Self {
        self.checks.extend(more);
        Self::of(self.checks)
    }
}

fn check_configuration(warnings: &[String]) -> Check {
    const NAME: &str = "configuration";
    if warnings.is_empty() {
        return Check::ok(NAME, "valid");
    }
    Check::warn(NAME, warnings.join("; "), "Correct the setting. Ignore a variable that another program sets.")
}

fn check_data_dir(data: &Path) -> Check {
    const NAME: &str = "data_directory";
    let shown = data.display();
    if !data.is_dir() {
        return Check::fail(
            NAME,
            format!("{shown} is not there"),
            format!("Make it with: holdfast init --data {shown}"),
        );
    }
    if holdfast_replication::has_lost_identity(data) {
        let advice = format!(
            "Run `holdfast log mend --data {}`: it writes the file again.",
            stopped::path_word(&data.to_string_lossy())
        );
        return Check::fail(NAME, format!("{shown} has a log, but its node.toml is missing or damaged"), advice);
    }
    match read_identity(data) {
        Ok(identity) => Check::ok(NAME, format!("{shown}, node {} of cluster {}", identity.node, identity.cluster_id)),
        Err(_) if !data.join("node.toml").exists() && data.join("state").exists() => Check::fail(
            NAME,
            format!("{shown} has a state, but neither a log nor node.toml"),
            format!("Restore a backup: `holdfast restore --from DIR --force --replace-original --data {shown}`."),
        ),
        Err(DataDirError::Io { source, .. }) if source.kind() == io::ErrorKind::NotFound => Check::fail(
            NAME,
            format!("{shown} has no node.toml"),
            format!("Make one with: holdfast init --data {shown}"),
        ),
        Err(error) => Check::fail(NAME, "node.toml cannot be used", crate::overview::sentence(&error.to_string())),
    }
}

fn check_permissions(data: &Path) -> Check {
    const NAME: &str = "permissions";
    let Ok(metadata) = fs::metadata(data) else { return Check::ok(NAME, "no data directory yet") };
    let (owner, us) = (metadata.uid(), rustix::process::geteuid().as_raw());
    if owner != us && us != 0 {
        let advice = format!("Run holdfast as user {owner}, or give the directory to user {us} with chown -R.");
        return Check::fail(NAME, format!("the directory belongs to user {owner}, this is user {us}"), advice);
    }
    match loose_modes(data) {
        Ok(loose) if loose.is_empty() => Check::ok(NAME, format!("owned by user {owner}, closed to others")),
        Ok(loose) => {
            let list: Vec<String> = loose.iter().map(|(path, mode)| format!("{} ({mode:o})", path.display())).collect();
            let advice = format!("Close them with: chmod -R go= {}", data.display());
            Check::warn(NAME, format!("open to other users: {}", list.join(", ")), advice)
        }
        Err(error) => {
            Check::fail(NAME, format!("modes cannot be read: {error}"), "Check the owner of the data directory.")
        }
    }
}

/// The search index of a server that runs; nobody waits for it, so nobody else would say that it stands still.
fn check_search(data: &Path, now_ms: u64) -> Check {
    const NAME: &str = "search";
    let Some(trouble) = Trouble::read(data, now_ms) else { return Check::ok(NAME, "no problems") };
    let since = i64::try_from(trouble.since_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    let found = format!("messages since {} are not found: {}", since.unwrap_or_default(), trouble.why);
    let advice = "Make room if the disk is full. Otherwise stop the server, delete search/ in the data directory and start it: the index is \
                  rebuilt.";
    Check::warn(NAME, found, advice)
}

/// Whoever has the key can read all backups.
fn check_drill_key(key: &Path) -> Check {
    const NAME: &str = "drill_key";
    let shown = key.display();
    let mode = match holdfast_base::ops::durable_file::mode_of(key) {
        Ok(mode) => mode,
        Err(error) => {
            let advice =
                format!("Put the private key into {shown}, or take backup.drill_key out of the configuration.");
            return Check::fail(NAME, format!("{shown} cannot be read: {error}"), advice);
        }
    };
    if mode & 0o077 != 0 {
        return Check::fail(
            NAME,
            format!("{shown} is open to other users ({mode:o})"),
            format!("Close it with: chmod 600 {shown}"),
        );
    }
    match holdfast_backup::crypt::read_identities(key) {
        Ok(keys) => Check::ok(NAME, format!("{shown}, {} keys, closed to others", keys.len())),
        Err(error) => Check::fail(NAME, error.to_string(), "Make one with: holdfast backup keygen --out FILE"),
    }
}

/// Without it nobody can send a file.
fn check_virus_scanner(socket: &Path) -> Check {
    const NAME: &str = "virus_scanner";
    let shown = socket.display();
    match holdfast_services::files::answers(socket) {
        Ok(()) => Check::ok(NAME, format!("clamd answers at {shown}")),
        Err(error) => Check::fail(
            NAME,
            format!("nobody can send files: clamd does not answer at {shown}: {error}"),
            "Start it (systemctl start clamav-daemon), or take files.virus_scanner out of the configuration.",
        ),
    }
}

fn check_clock(now_ms: u64, log_time_ms: Option<u64>) -> Check {
    const NAME: &str = "clock";
    /// 2026-01-01: this program did not exist before. 2100-01-01: nor will certificates of today be valid then.
    const SANE_MS: std::ops::Range<u64> = 1_767_225_600_000..4_102_444_800_000;
    let seconds = i64::try_from(now_ms / 1000).unwrap_or(i64::MAX);
    let shown = jiff::Timestamp::from_second(seconds).map_or_else(|_| format!("{now_ms} ms"), |time| time.to_string());
    if !SANE_MS.contains(&now_ms) {
        return Check::fail(NAME, format!("the clock says {shown}"), "Set the clock, and keep it with NTP or chrony.");
    }
    match log_time_ms.map(|log| log.saturating_sub(now_ms)) {
        Some(ahead) if ahead > 60_000 => Check::warn(
            NAME,
            format!(
                "the log is {} s ahead of the clock ({shown}): the clock was ahead, or is behind now",
                ahead / 1000
            ),
            "Set the clock if it is wrong. If it is right, nothing is to be done: new messages carry its time.",
        ),
        Some(ahead) if ahead > 1_000 => {
            Check::warn(NAME, format!("the log is {ahead} ms ahead of the clock"), "Keep the clock with NTP or chrony.")
        }
        _ => Check::ok(NAME, shown),
    }
}

fn check_disk(options: &DoctorOptions) -> Check {
    const NAME: &str = "disk_free";
    const MIB: u64 = 1024 * 1024;
    match DiskWatch::new(nearest_existing(&options.data), options.reserve).check() {
        Ok(state) => {
            let found = format!("{} MiB free, {} MiB kept free", state.free_bytes / MIB, state.reserve_bytes / MIB);
            if !state.accepting {
                Check::fail(NAME, found, "Make room: below the reserve no message is accepted.")
            } else if state.free_bytes < state.reserve_bytes.saturating_mul(4) {
                Check::warn(NAME, found, "Plan for more room: messages stop when the reserve is reached.")
            } else {
                Check::ok(NAME, found)
            }
        }
        Err(error) => Check::fail(NAME, format!("cannot be read: {error}"), "Check that the disk is mounted."),
    }
}

fn nearest_existing(path: &Path) -> &Path {
    path.ancestors().find(|ancestor| ancestor.is_dir()).unwrap_or(Path::new("."))
}

/// Writes and syncs a small file several times and judges the median, on the disk that would hold the log.
fn check_fsync(data: &Path) -> Check {
    const NAME: &str = "fsync";
    let dir = if data.join("run").is_dir() { data.join("run") } else { nearest_existing(data).to_owned() };
    let path = dir.join(format!(".doctor-{}.tmp", std::process::id()));
    let measured = measure_fsync(&path);
    let removed = fs::remove_file(&path);
    match (measured, removed) {
        (Ok(median_us), _) => {
            let found =
                format!("{}.{:03} ms for a {DOCTOR_FSYNC_BYTES}-byte write", median_us / 1000, median_us % 1000);
            if median_us >= DOCTOR_FSYNC_FAIL_MS * 1000 {
                Check::fail(NAME, found, "This disk is too slow for a durable log; use a local SSD.")
            } else if median_us >= DOCTOR_FSYNC_WARN_MS * 1000 {
                Check::warn(NAME, found, "Every send waits for this; a local SSD answers in under 5 ms.")
            } else {
                Check::ok(NAME, found)
            }
        }
        (Err(error), _) => Check::fail(
            NAME,
            format!("{} cannot be written: {error}", dir.display()),
            "Check owner, mount options and free space.",
        ),
    }
}

fn measure_fsync(path: &Path) -> io::Result<u64> {
    let mut file = create_private_file(path)?;
    let block = [0x5a_u8; DOCTOR_FSYNC_BYTES];
    let mut took_us = Vec::with_capacity(DOCTOR_FSYNC_ROUNDS);
    for _ in 0..DOCTOR_FSYNC_ROUNDS {
        let started = Instant::now();
        file.write_all(&block)?;
        file.sync_data()?;
        took_us.push(u64::try_from(started.elapsed().as_micros()).unwrap_or(u64::MAX));
    }
    took_us.sort_unstable();
    Ok(took_us[DOCTOR_FSYNC_ROUNDS / 2])
}

fn check_open_files() -> Check {
    const NAME: &str = "open_files";
    // The server raises its soft limit itself; only the hard one needs the administrator.
    match open_files().hard {
        Some(hard) if hard < OPEN_FILES_WANTED => Check::warn(
            NAME,
            format!("at most {hard} open files, so about as many connections"),
            format!("Allow {OPEN_FILES_WANTED}: LimitNOFILE= of the service, or ulimit -Hn."),
        ),
        Some(hard) => Check::ok(NAME, format!("up to {hard}")),
        None => Check::ok(NAME, "unlimited"),
    }
}

fn check_lock(holder: Result<Option<Option<u32>>, lockfile::LockError>) -> Check {
    const NAME: &str = "lock";
    match holder {
        Ok(None) => Check::ok(NAME, NOT_RUNNING),
        Ok(Some(Some(pid))) => Check::ok(NAME, format!("a server is running: process {pid}")),
        Ok(Some(None)) => Check::warn(NAME, "locked by an unknown process", "Find it with: fuser <data>/run/lock"),
        Err(error) => Check::fail(NAME, error.to_string(), "Check the owner of the data directory."),
    }
}

fn check_start(progress: startup::Progress) -> Check {
    let found = format!("process {} is starting: {progress}", progress.pid);
    Check::warn("lock", found, "Wait for it. A restart would begin this step again.")
}

fn check_port(listen: SocketAddr, running: bool) -> Check {
    const NAME: &str = "port";
    match TcpListener::bind(listen) {
        Ok(_) if running => Check::warn(
            NAME,
            format!("{listen} is free although a server is running"),
            "It listens on another address: check its configuration.",
        ),
        Ok(_) => Check::ok(NAME, format!("{listen} is free")),
        Err(error) if error.kind() == io::ErrorKind::AddrInUse && running => {
            Check::ok(NAME, format!("{listen} is served"))
        }
        Err(error) if error.kind() == io::ErrorKind::AddrInUse => Check::fail(
            NAME,
            format!("{listen} is taken"),
            "Another program listens there: stop it, or choose another --listen.",
        ),
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => Check::fail(
            NAME,
            format!("{listen} is not allowed: {error}"),
            "Ports below 1024 need CAP_NET_BIND_SERVICE: AmbientCapabilities= of the service, or choose 8443.",
        ),
        Err(error) => {
            Check::fail(NAME, format!("{listen} cannot be used: {error}"), "Choose an address of this machine.")
        }
    }
}

fn check_certificate(data: &Path, now_ms: u64, people_host: Option<&str>) -> Check {
    const NAME: &str = "certificate";
    let now = i64::try_from(now_ms / 1000).unwrap_or(i64::MAX);
    match holdfast_base::tls::read_served(&data.join("tls")) {
        Ok(None) => Check::ok(NAME, "none yet: it is made at the first start"),
        Ok(Some(info)) => {
            let days = info.days_left(now);
            let found = format!("{}, valid until {}", info.subject, info.not_after);
            let advice = if info.own_ca {
                "Restart the server or wait a day: it issues a new one by itself."
            } else {
                "Upload a new certificate in the console."
            };
            match days {
                ..0 => Check::fail(NAME, format!("{found}: expired"), advice),
                0..DOCTOR_CERTIFICATE_WARN_DAYS => Check::warn(NAME, format!("{found}: {days} days left"), advice),
                // The own one names whatever leads here as soon as the server runs.
                _ => match people_host.filter(|host| !info.own_ca && !info.names(host)) {
                    Some(host) => Check::warn(
                        NAME,
                        format!("{found}, names {} and not {host}, which people type", info.sans.join(", ")),
                        format!("Upload one for {host}, or let people use a name that it has (server.public_url)."),
                    ),
                    None => Check::ok(NAME, found),
                },
            }
        }
        Err(error) => {
            Check::fail(NAME, error.to_string(), "Upload it again, or remove the file to use the own certificate.")
        }
    }
}

fn check_ca(data: &Path, now_ms: u64) -> Check {
    const NAME: &str = "ca_certificate";
    const CA_REPAIR: &str = "Copy tls/ back from the other node or a copy. Or move it away: the server then creates a new CA, which every \
                             device must trust again.";
    let dir = data.join("tls");
    let info = match holdfast_base::tls::read_ca(&dir) {
        Ok(Some(info)) => info,
        Ok(None) => return Check::ok(NAME, "none yet: it is created at the first start"),
        Err(error) => return Check::fail(NAME, error.to_string(), CA_REPAIR),
    };
    let found = format!("{}, valid until {}", info.subject, info.not_after);
    if holdfast_base::tls::read_served(&dir).is_ok_and(|served| served.is_some_and(|served| !served.own_ca)) {
        return Check::ok(NAME, format!("{found}; not in use"));
    }
    let advice = "Run `holdfast certificate renew-ca`, then import the new CA certificate on every device.";
    match info.days_left(i64::try_from(now_ms / 1000).unwrap_or(i64::MAX)) {
        ..0 => Check::fail(NAME, format!("{found}: expired"), advice),
        days @ 0..DOCTOR_CA_WARN_DAYS => Check::warn(NAME, format!("{found}: {days} days left"), advice),
        _ => Check::ok(NAME, found),
    }
}

/// Whether the data directory is on an encrypted device. Only a server that requires it fails without.
fn check_encryption(data: &Path, is_required: bool) -> Check {
    let found = holdfast_base::ops::encryption::of_path(data);
    let text = format!("the data directory is {}", found.text());
    let leaks = if found.is_on() { holdfast_base::ops::encryption::leaks() } else { Vec::new() };
    match (found.is_on(), is_required) {
        (false, true) => {
            Check::fail("encryption", text, "Mount the encrypted disk, or unset storage.require_encrypted.")
        }
        (true, _) if !leaks.is_empty() => {
            let advice = "Encrypt or switch off the swap, and set LimitCORE=0 for the service.";
            Check::warn(
                "encryption",
                format!("{text}, but memory can reach a plain disk through {}", leaks.join(" and ")),
                advice,
            )
        }
        _ => Check::ok("encryption", text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use holdfast_base::ops::datadir::DataDir;
    use holdfast_base::ops::lockfile::DataLock;

    const NOW_MS: u64 = 1_790_000_000_000;

    fn options(data: &Path) -> DoctorOptions {
        DoctorOptions {
            data: data.to_owned(),
            listen: SocketAddr::from(([127, 0, 0, 1], 0)),
            reserve: DiskReserve { bytes: 0, percent: 0 },
            tls: true,
            people_host: None,
            now_ms: NOW_MS,
            drill_key: None,
            virus_scanner: None,
            config_warnings: Vec::new(),
            log_time_ms: None,
        }
    }

    fn of(report: &Report, name: &str) -> Check {
        report.checks.iter().find(|check| check.name == name).unwrap().clone()
    }

    #[test]
    fn a_fresh_directory_is_healthy_and_left_as_it_was() {
        let dir = tempfile::tempdir().unwrap();
        let data = dir.path().join("data");
        DataDir::open_or_create(&data).unwrap();
        let report = examine(&options(&data));
        for name in ["data_directory", "permissions", "clock", "disk_free", "lock", "port", "certificate"] {
            assert_eq!(of(&report, name).verdict, Verdict::Ok, "{report:?}");
        }
        assert!(of(&report, "fsync").found.contains("ms for a 4096-byte write"), "{report:?}");
        assert_eq!(fs::read_dir(data.join("run")).unwrap().count(), 0, "the measuring file is gone");
        assert!(
            report.checks.iter().all(|check| check.advice.is_empty() == (check.verdict == Verdict::Ok)),
            "{report:?}"
        );
    }

    #[test]
    fn a_missing_directory_fails_and_is_not_made() {
        let dir = tempfile::tempdir().unwrap();
        let data = dir.path().join("none");
        let report = examine(&options(&data));
        assert_eq!(report.verdict, Verdict::Fail);
        assert!(of(&report, "data_directory").advice.contains("holdfast init"));
        assert!(!data.exists());
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 0);
    }

    #[test]
    fn clock_disk_and_lock_are_judged() {
        assert_eq!(check_clock(86_400_000, None).verdict, Verdict::Fail);
        assert_eq!(check_clock(NOW_MS, Some(NOW_MS + 3_600_000)).verdict, Verdict::Warn);
        assert_eq!(check_clock(NOW_MS, Some(NOW_MS + 5_000)).verdict, Verdict::Warn);
        assert_eq!(check_clock(NOW_MS, Some(NOW_MS - 5_000)).verdict, Verdict::Ok);

        let dir = tempfile::tempdir().unwrap();
        DataDir::open_or_create(dir.path()).unwrap();
        let full = DoctorOptions { reserve: DiskReserve { bytes: u64::MAX, percent: 0 }, ..options(dir.path()) };
        assert_eq!(of(&examine(&full), "disk_free").verdict, Verdict::Fail);
        let _lock = DataLock::acquire(dir.path()).unwrap();
        let report = examine(&options(dir.path()));
        assert!(of(&report, "lock").found.contains(&std::process::id().to_string()));
    }

    #[test]
    fn a_drill_key_must_be_a_key_and_its_owners_alone() {
        use std::os::unix::fs::PermissionsExt as _;
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key.txt");
        assert_eq!(check_drill_key(&path).verdict, Verdict::Fail, "it is not there");
        holdfast_backup::crypt::Identity::generate().write_new(&path, "2026-11-21T12:00:00Z").unwrap();
        assert_eq!(check_drill_key(&path).verdict, Verdict::Ok);
        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).unwrap();
        let open = check_drill_key(&path);
        assert!(open.verdict == Verdict::Fail && open.advice.contains("chmod 600"), "{open:?}");
        fs::set_permissions(&path, fs::Permissions::from_mode(0o600)).unwrap();
        fs::write(&path, "nonsense").unwrap();
        assert_eq!(check_drill_key(&path).verdict, Verdict::Fail);
    }

    #[test]
    fn a_taken_port_fails_unless_the_server_has_it() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        assert_eq!(check_port(address, false).verdict, Verdict::Fail);
        assert_eq!(check_port(address, true).verdict, Verdict::Ok);
        drop(listener);
        assert_eq!(check_port(SocketAddr::from(([203, 0, 113, 1], 8443)), false).verdict, Verdict::Fail);
    }

    #[test]
    fn an_ending_certificate_is_seen() {
        let dir = tempfile::tempdir().unwrap();
        let now = i64::try_from(NOW_MS / 1000).unwrap();
        let options = holdfast_base::tls::TlsOptions {
            dir: dir.path().join("tls"),
            names: Vec::new(),
            hosts: vec!["10.0.0.7".to_owned()],
        };
        holdfast_base::tls::ServerTls::open(options, now).unwrap();
        let after_days = |days: u64| check_certificate(dir.path(), NOW_MS + days * 86_400_000, None).verdict;
        assert_eq!(after_days(0), Verdict::Ok);
        assert_eq!(after_days(720), Verdict::Warn);
        assert_eq!(after_days(728), Verdict::Fail);
        let ca_after_days = |days: u64| check_ca(dir.path(), NOW_MS + days * 86_400_000).verdict;
        assert_eq!([3_400, 3_500, 3_650].map(ca_after_days), [Verdict::Ok, Verdict::Warn, Verdict::Fail]);
        fs::remove_file(dir.path().join("tls/ca-key.pem")).unwrap();
        assert_eq!(ca_after_days(0), Verdict::Fail);
        fs::write(dir.path().join("tls/node.pem"), "damaged").unwrap();
        assert_eq!(after_days(0), Verdict::Fail);
    }

    #[test]
    fn open_modes_are_a_warning_with_the_command() {
        use std::os::unix::fs::PermissionsExt;
        let dir = tempfile::tempdir().unwrap();
        let data = dir.path().join("data");
        DataDir::open_or_create(&data).unwrap();
        fs::set_permissions(&data, fs::Permissions::from_mode(0o755)).unwrap();
        let check = check_permissions(&data);
        assert_eq!(check.verdict, Verdict::Warn);
        assert!(check.advice.starts_with("Close them with: chmod"), "{check:?}");
    }
}
