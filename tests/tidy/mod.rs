//! What no compiler checks: lengths, banned calls, headers, reasons, layers, hosts and paths that must not be in here.
//!
//! The lists of exceptions only ever get shorter: an entry that is no longer needed fails the test, too.

#![allow(clippy::unwrap_used, clippy::print_stderr, reason = "tests fail by panicking and say why on stderr")]

mod dependencies;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::process::Command;

/// The longest file, in lines.
const FILE_LINES_MAX: usize = 800;
/// The longest function, in lines, from its name to its closing brace.
const FUNCTION_LINES_MAX: usize = 70;

/// Tables with an entry for each command or event. They grow with the product, and have no limit.
const DISPATCH_TABLES: &[&str] =
    &["src/core/command.rs", "src/core/event.rs", "src/core/command/facts.rs:facts", "src/core/machine.rs:rule"];

/// Files and functions that are longer, with how long they may be. These numbers are never raised.
const LONGER: &[(&str, usize)] =
    &[("src/core/samples.rs:samples", 122), ("src/store/projection/tests/measure.rs:measure", 81)];

/// A call that is not made, why, and where it is made all the same.
struct Banned {
    call: &'static str,
    instead: &'static str,
    allowed: &'static [&'static str],
}

const BANNED: &[Banned] = &[
    Banned {
        call: "thread::sleep(",
        instead: "wait on a condition: a channel, a Condvar, tokio::time",
        // The last line before the process ends; a lock of another process that can only be polled; copies and reads that are held back.
        allowed: &[
            "src/server/fatal.rs",
            "src/store/projection/sled_store.rs",
            "src/backup/pace.rs",
            "src/search/verification.rs",
            "src/targets/folder/mod.rs",
        ],
    },
    Banned { call: "sled::", instead: "go through projection::Store", allowed: &["src/store/projection/"] },
    // Both end the thread when nobody can read them, as on a full disk.
    Banned { call: "println!(", instead: "cli::Output, or tracing", allowed: &[] },
    Banned { call: "print!(", instead: "cli::Output, or tracing", allowed: &[] },
    Banned { call: ".unwrap()", instead: "`?`, or expect with the invariant that makes it impossible", allowed: &[] },
    Banned {
        call: "SystemTime::now(",
        instead: "clock::now_ms(), so that time comes from one place",
        allowed: &["src/base/clock.rs", "src/store/projection/"],
    },
    Banned { call: "process::exit(", instead: "return an error to main", allowed: &["src/server/fatal.rs"] },
    Banned { call: "process::abort(", instead: "return an error to main", allowed: &[] },
    Banned {
        call: "verify_signature(",
        instead: "Keys::signer_of: self_update accepts an empty list of keys",
        allowed: &[],
    },
    Banned { call: "Update::configure(", instead: "update::switch, which survives a crash", allowed: &[] },
    Banned { call: "self_replace", instead: "update::switch, which survives a crash", allowed: &[] },
    Banned { call: "TcpStream::connect", instead: "holdfast_base::dial", allowed: &["src/base/dial.rs", "src/bench/"] },
    Banned {
        call: "http1::handshake(",
        instead: "holdfast_base::http",
        allowed: &["src/base/http.rs", "src/api/pass_through.rs"],
    },
    Banned {
        call: "ClientConfig::builder",
        instead: "tls::trust::tls_config, so that every outgoing connection trusts the same certificates",
        // The members of a pair trust only their own CA, and sites only pinned keys; the load generator talks only to Holdfast.
        allowed: &["src/base/tls/trust.rs", "src/peer/pki/tls.rs", "src/sites/tls.rs", "src/bench/client_tls.rs"],
    },
    Banned { call: "rustls_native_certs", instead: "tls::trust::tls_config", allowed: &["src/base/tls/trust.rs"] },
    Banned {
        call: "InvalidCertificate(",
        instead: "tls::trust::HandshakeFailure, so that every failed handshake is explained in the same words",
        allowed: &["src/base/tls/", "src/peer/", "src/sites/direct.rs"],
    },
    Banned { call: "ureq::", instead: "holdfast_base::http", allowed: &[] },
    Banned { call: "mem::forget(", instead: "own it", allowed: &[] },
    Banned { call: "Box::leak(", instead: "own it", allowed: &[] },
    Banned { call: "unbounded_channel(", instead: "a bounded channel", allowed: &[] },
    Banned {
        call: "PeerTls::Plain(",
        instead: "PairPki::tls(): links without TLS are for simulations",
        // Where the variant is handled, not made.
        allowed: &["src/peer/link/"],
    },
];

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap()
}

/// Every file that belongs to the project, relative to its root. What is built or fetched does not.
fn files() -> Vec<String> {
    let mut found = tracked_files().unwrap_or_else(unpacked_files);
    found.sort();
    assert!(found.len() > 100, "the project's files were not found");
    found
}

/// The files that Git tracks; none outside a checkout. An editor's files are not among them.
fn tracked_files() -> Option<Vec<String>> {
    let listed = Command::new("git").args(["--git-dir=.git", "ls-files", "-z"]).current_dir(root()).output().ok()?;
    let paths = String::from_utf8(listed.stdout).unwrap();
    let existing = paths.split('\0').filter(|path| root().join(path).is_file());
    listed.status.success().then(|| existing.map(str::to_owned).collect())
}

/// The files of an unpacked source archive.
fn unpacked_files() -> Vec<String> {
    let mut found = Vec::new();
    let mut waiting = vec![root().to_owned()];
    while let Some(dir) = waiting.pop() {
        for entry in std::fs::read_dir(&dir).unwrap() {
            let path = entry.unwrap().path();
            let name = path.file_name().unwrap().to_string_lossy().into_owned();
            // Sources have folders of such names as well.
            let foreign = ["node_modules", "dist", "test-results"].contains(&name.as_str())
                || dir == root() && ["target", ".git", "data"].contains(&name.as_str());
            if path.is_dir() && !foreign {
                waiting.push(path);
            } else if path.is_file() && name != ".git" {
                found.push(path.strip_prefix(root()).unwrap().to_str().unwrap().to_owned());
            }
        }
    }
    found
}

fn sources(below: &str) -> Vec<String> {
    files().into_iter().filter(|path| path.starts_with(below) && path.ends_with(".rs")).collect()
}

/// A file's text; none for one that is not text.
fn read(path: &str) -> Option<String> {
    String::from_utf8(std::fs::read(root().join(path)).unwrap()).ok()
}

/// Fails with every finding, one per line.
fn judge(what: &str, findings: &[String]) {
    let mut list = String::new();
    for finding in findings {
        writeln!(list, "  {finding}").unwrap();
    }
    assert!(findings.is_empty(), "{what}:\n{list}");
}

/// The source with the contents of comments, strings and characters blanked, so that only code is left. Lines stay.
fn code_of(source: &str) -> String {
    let bytes: Vec<char> = source.chars().collect();
    let mut out = String::with_capacity(source.len());
    let mut at = 0;
    let blank = |out: &mut String, from: usize, to: usize| {
        out.extend(bytes[from..to].iter().map(|c| if *c == '\n' { '\n' } else { ' ' }));
    };
    while at < bytes.len() {
        let end = skip(&bytes, at);
        if end > at {
            blank(&mut out, at, end);
            at = end;
        } else {
            out.push(bytes[at]);
            at += 1;
        }
    }
    out
}

/// Where the comment, string or character that begins at `at` ends; `at` when none does.
fn skip(text: &[char], at: usize) -> usize {
    if !matches!(text[at], '/' | 'r' | 'b' | '"' | '\'') {
        return at;
    }
    let starts = |prefix: &str| text[at..].iter().copied().take(prefix.len()).eq(prefix.chars());
    let find = |from: usize, wanted: &str| {
        let wanted: Vec<char> = wanted.chars().collect();
        (from..text.len()).find(|i| text[*i..].starts_with(&wanted)).map_or(text.len(), |i| i + wanted.len())
    };
    let part_of_name = at > 0 && (text[at - 1].is_alphanumeric() || text[at - 1] == '_');
    if starts("//") {
        return (at..text.len()).find(|i| text[*i] == '\n').unwrap_or(text.len());
    }
    if starts("/*") {
        return find(at + 2, "*/");
    }
    let raw = usize::from(starts("br"));
    if !part_of_name && (starts("r\"") || starts("r#") || starts("br\"") || starts("br#")) {
        let hashes = text[at + raw + 1..].iter().take_while(|c| **c == '#').count();
        if text.get(at + raw + 1 + hashes) == Some(&'"') {
            return find(at + raw + 2 + hashes, &format!("\"{}", "#".repeat(hashes)));
        }
    }
    if text[at] == '"' {
        let mut end = at + 1;
        while end < text.len() && text[end] != '"' {
            end += if text[end] == '\\' { 2 } else { 1 };
        }
        return (end + 1).min(text.len());
    }
    if text[at] == '\'' {
        // A lifetime has no closing quote.
        if text.get(at + 1) == Some(&'\\') {
            return find(at + 3, "'");
        }
        if text.get(at + 2) == Some(&'\'') {
            return at + 3;
        }
    }
    at
}

/// The code without the module of unit tests at its end.
fn without_tests(code: &str) -> &str {
    code.split("#[cfg(test)]\nmod ").next().unwrap()
}

/// Functions with the lines they take: `(name, first line, lines)`.
fn functions(code: &str) -> Vec<(String, usize, usize)> {
    let mut found = Vec::new();
    for (at, _) in code.match_indices("fn ") {
        if code[..at].ends_with(|c: char| c.is_alphanumeric() || c == '_') {
            continue;
        }
        let name: String = code[at + 3..].chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect();
        if name.is_empty() {
            continue; // a function type
        }
        let mut depth = 0;
        for (offset, c) in code[at..].char_indices() {
            match c {
                '{' => depth += 1,
                '}' => depth -= 1,
                ';' if depth == 0 && !inside_brackets(&code[at..at + offset]) => break,
                _ => continue,
            }
            if depth == 0 {
                let lines = code[at..at + offset].matches('\n').count() + 1;
                found.push((name, code[..at].matches('\n').count() + 1, lines));
                break;
            }
        }
    }
    found
}

/// Whether a bracket is open at the end: the `;` of an array type ends no declaration.
fn inside_brackets(text: &str) -> bool {
    text.matches('[').count() > text.matches(']').count()
}

#[test]
fn files_and_functions_are_short() {
    let mut findings = Vec::new();
    let mut needed = BTreeSet::new();
    let mut measure = |what: String, limit: usize, lines: usize, place: &str| {
        if DISPATCH_TABLES.contains(&what.as_str()) {
            needed.insert(what);
            return;
        }
        if lines <= limit {
            return;
        }
        needed.insert(what.clone());
        match LONGER.iter().find(|(longer, _)| *longer == what) {
            Some((_, allowed)) if lines == *allowed => {}
            Some((_, allowed)) if lines < *allowed => {
                findings.push(format!("{what} has {lines} lines now: lower its number"))
            }
            _ => findings.push(format!("{what} has {lines} lines, at most {limit} ({place})")),
        }
    };
    for path in files() {
        let script = [".rs", ".ts", ".tsx", ".css", ".sh", ".mjs"].iter().any(|end| path.ends_with(end));
        let generated = path.ends_with("schema.d.ts");
        let Some(text) = read(&path).filter(|_| script && !generated) else { continue };
        measure(path.clone(), FILE_LINES_MAX, text.lines().count(), &path);
        if path.ends_with(".rs") {
            for (name, line, lines) in functions(&code_of(&text)) {
                measure(format!("{path}:{name}"), FUNCTION_LINES_MAX, lines, &format!("{path}:{line}"));
            }
        }
    }
    let unneeded = LONGER.iter().map(|(what, _)| what).chain(DISPATCH_TABLES).filter(|what| !needed.contains(**what));
    findings.extend(unneeded.map(|what| format!("{what} is short enough now, or gone: take it off the list")));
    judge("too long", &findings);
}

#[test]
fn banned_calls_are_not_made() {
    let mut findings = Vec::new();
    let mut used = BTreeSet::new();
    for path in sources("src/") {
        if path.contains("/tests/") || path.ends_with("tests.rs") {
            continue;
        }
        let code = code_of(&read(&path).unwrap());
        for (number, line) in without_tests(&code).lines().enumerate() {
            for banned in BANNED.iter().filter(|banned| line.contains(banned.call)) {
                match banned.allowed.iter().find(|allowed| path.starts_with(**allowed)) {
                    Some(allowed) => drop(used.insert((banned.call, *allowed))),
                    None => findings.push(format!("{path}:{}: {} - {}", number + 1, banned.call, banned.instead)),
                }
            }
        }
    }
    for banned in BANNED {
        let unused = banned.allowed.iter().filter(|allowed| !used.contains(&(banned.call, **allowed)));
        findings
            .extend(unused.map(|allowed| format!("{allowed} no longer calls {}: take it off the list", banned.call)));
    }
    judge("banned calls", &findings);
}

/// A library that opens TLS connections by itself would decide by itself which certificates to trust.
#[test]
fn no_library_brings_its_own_tls_client() {
    const TLS: &[&str] = &["rustls", "tokio-rustls", "native-tls", "openssl", "boring"];
    // The first two take our configuration; the third is never called.
    const KNOWN: &[&str] = &["async-nats", "tokio-rustls", "ureq"];
    let lock: toml::Table = read("Cargo.lock").unwrap().parse().unwrap();
    let mut users = Vec::new();
    for package in lock["package"].as_array().unwrap().iter().filter(|package| package.get("source").is_some()) {
        let mut dependencies = package.get("dependencies").and_then(toml::Value::as_array).into_iter().flatten();
        if dependencies.any(|name| TLS.contains(&name.as_str().unwrap().split(' ').next().unwrap())) {
            users.push(package["name"].as_str().unwrap());
        }
    }
    assert_eq!(users, KNOWN, "connect with tls::trust::tls_config, and hand the library the stream");
}

#[test]
fn every_module_says_what_it_is() {
    let all = [sources("src/"), sources("tests/")].concat();
    let headless = all.into_iter().filter(|path| !read(path).unwrap().starts_with("//! "));
    judge("without a `//!` header", &headless.collect::<Vec<_>>());
}

/// The files that a source names with `mod`, relative to the project's root. Those of `#[path]` lie beside it.
fn modules(path: &str, text: &str) -> Vec<String> {
    let (dir, file) = path.rsplit_once('/').unwrap();
    let own = match file.trim_end_matches(".rs") {
        "mod" | "main" | "lib" => dir.to_owned(),
        _ if dir == "tests" => dir.to_owned(),
        stem => format!("{dir}/{stem}"),
    };
    let mut named = None;
    let mut found = Vec::new();
    for line in text.lines().map(str::trim) {
        if let Some(path) = line.strip_prefix("#[path = \"").and_then(|rest| rest.strip_suffix("\"]")) {
            named = Some(path);
        }
        let Some(name) = line.strip_suffix(';').and_then(|line| line.rsplit_once("mod ")).map(|(_, name)| name) else {
            continue;
        };
        match named.take() {
            Some(path) => found.extend(normal(&format!("{dir}/{path}"))),
            None => found.extend([format!("{own}/{name}.rs"), format!("{own}/{name}/mod.rs")]),
        }
    }
    found
}

/// A path without `..`.
fn normal(path: &str) -> Option<String> {
    let mut parts = Vec::new();
    for part in path.split('/') {
        match part {
            ".." => drop(parts.pop()?),
            part => parts.push(part),
        }
    }
    Some(parts.join("/"))
}

/// A file that no `mod` reaches is not compiled: it looks like code and says nothing.
#[test]
fn every_source_is_part_of_the_program() {
    let all = [sources("src/"), sources("tests/")].concat();
    let is_root = |path: &&String| {
        let parts: Vec<_> = path.split('/').collect();
        matches!(
            parts[..],
            ["src", "main.rs" | "lib.rs"]
                | ["src", _, "lib.rs"]
                | ["tests", _]
                | ["tests", "tidy", "mod.rs"]
                | ["tests", "fuzz", _]
        )
    };
    let mut reached: BTreeSet<String> = BTreeSet::new();
    let mut waiting: Vec<String> = all.iter().filter(is_root).cloned().collect();
    while let Some(path) = waiting.pop() {
        let Some(text) = all.contains(&path).then(|| read(&path).unwrap()) else { continue };
        waiting.extend(modules(&path, &text).into_iter().filter(|path| !reached.contains(path)));
        reached.insert(path);
    }
    let lost = all.into_iter().filter(|path| !reached.contains(path));
    judge("no `mod` names them", &lost.collect::<Vec<_>>());
}

/// The rules depend on nothing that another node might not have.
#[test]
fn core_knows_only_itself() {
    let mut findings = Vec::new();
    for path in ["src/core/", "src/cells/"].into_iter().flat_map(sources) {
        let code = code_of(&read(&path).unwrap());
        for (number, line) in without_tests(&code).lines().enumerate() {
            if line.contains("holdfast_") && !line.contains("holdfast_limits") && !line.contains("holdfast_cells") {
                findings.push(format!("{path}:{}: {}", number + 1, line.trim()));
            }
            for foreign in ["std::fs", "std::net", "std::time", "std::thread", "std::env", "tokio", "rand", "Instant"] {
                if line.contains(&format!("{foreign}::")) || line.contains(&format!("use {foreign};")) {
                    findings.push(format!("{path}:{}: {}", number + 1, line.trim()));
                }
            }
        }
    }
    judge("core uses what another node might not have", &findings);
}

/// Within a crate, the modules that a module may not use. Cargo enforces the layers between crates.
const ABOVE: &[(&str, &[&str])] =
    &[("src/services/actions/", &["realtime"]), ("src/web/", &["cli", "server"]), ("src/server/", &["cli"])];

#[test]
fn no_room_reaches_up() {
    let mut findings = Vec::new();
    for (room, above) in ABOVE {
        for path in sources(room) {
            let code = code_of(&read(&path).unwrap());
            for (number, line) in code.lines().enumerate() {
                let reaches = above.iter().any(|other| line.contains(&format!("crate::{other}::")));
                if reaches {
                    findings.push(format!("{path}:{}: {}", number + 1, line.trim()));
                }
            }
        }
    }
    judge("a room knows what stands on it", &findings);
}

/// The top-level modules of a crate that its sources below `src/<folder>` name, by the module that names them.
fn module_graph(folder: &str) -> BTreeMap<String, BTreeSet<String>> {
    let mut graph: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for path in sources(folder).into_iter().filter(|path| !path.contains("/tests/") && !path.ends_with("tests.rs")) {
        let module = path[folder.len()..].split(['/', '.']).next().unwrap().to_owned();
        let code = code_of(&read(&path).unwrap());
        let named = without_tests(&code).split("crate::").skip(1).flat_map(|rest| {
            let list = rest.strip_prefix('{').map(|list| list.split_once('}').unwrap().0);
            let paths: Vec<&str> = list.map_or(vec![rest], |list| list.split(',').collect());
            paths.into_iter().map(|path| path.trim().chars().take_while(|c| c.is_alphanumeric() || *c == '_').collect())
        });
        graph.entry(module.clone()).or_default().extend(named.filter(|other: &String| *other != module));
    }
    graph
}

/// The crates that bundle modules of different subjects.
#[test]
fn modules_form_no_cycle() {
    for folder in ["src/base/", "src/store/", "src/services/", "src/admin/"] {
        let mut graph = module_graph(folder);
        while let Some(leaf) = graph.iter().find(|(_, used)| used.iter().all(|one| !graph.contains_key(one))) {
            let leaf = leaf.0.clone();
            graph.remove(&leaf);
        }
        assert!(graph.is_empty(), "these modules of {folder} are in or above a cycle: {graph:?}");
    }
}

/// Texts that no file may hold. They are put together here, so that this file does not hold them either.
fn check_texts(texts: &[String], allowed: &[(&str, &str)]) -> Vec<String> {
    let mut findings = Vec::new();
    for path in files() {
        let Some(content) = read(&path) else { continue };
        if !texts.iter().any(|text| content.contains(text.as_str())) {
            continue;
        }
        for (number, line) in content.lines().enumerate() {
            for text in texts.iter().filter(|text| line.contains(text.as_str())) {
                let fine = allowed.iter().any(|(file, part)| path.starts_with(file) && line.contains(part));
                if !fine {
                    findings.push(format!("{path}:{}: {text}", number + 1));
                }
            }
        }
    }
    findings
}

#[test]
fn nothing_is_left_undone() {
    let texts = [["TO", "DO"], ["FIX", "ME"], ["XX", "X:"], ["dbg", "!("], ["to", "do!("], ["unimplemented", "!("]];
    judge("left undone", &check_texts(&texts.map(|parts| parts.concat()), &[]));
}

#[test]
fn no_file_names_the_machine_it_was_written_on() {
    let texts = [["/wo", "rk/"], ["/ro", "ot/"], ["/ho", "me/"], ["/Us", "ers/"], ["C:\\", "Users"]];
    judge("paths of one machine", &check_texts(&texts.map(|parts| parts.concat()), &[]));
}

#[test]
fn no_file_names_a_package_registry() {
    let hosts = [
        ["index.cra", "tes.io"],
        ["static.cra", "tes.io"],
        ["registry.np", "mjs.org"],
        ["registry.ya", "rnpkg.com"],
        ["npmmi", "rror"],
        ["rsp", "roxy"],
        ["mirrors.us", "tc"],
        ["tuna.tsi", "nghua"],
        ["artif", "actory"],
        ["verda", "ccio"],
    ];
    judge("package registries", &check_texts(&hosts.map(|parts| parts.concat()), &[]));
}

/// Addresses in the built web client that are names, not places: nothing is fetched from them.
const NAMES_NOT_PLACES: &[&str] = &[
    "http://www.w3.org/",
    "https://www.w3.org/",
    "http://localhost",
    "https://localhost",
    // The copyright notice of the polyfills.
    "https://github.com/zloirock/core-js",
    // Examples of what people type.
    "https://chat.example.lan",
    "https://store.example.lan",
    "https://chat.store.example.lan",
    "https://portal.example.lan",
    "https://files.example.lan",
    "https://cloud.example.lan",
    "https://ci.example.lan",
    "https://a.example.lan",
    "https://b.example.lan",
    "https://endpoint/",
    "https://10.0.0.5",
    "http://127.0.0.1",
    // Texts of error messages of the libraries inside.
    "https://preactjs.com/",
    "https://react.dev/",
    "https://github.com/",
    "https://www.i18next.com",
    "https://reactjs.org/",
    "https://react.i18next.com/",
    "https://mantine.dev/",
    "http://gpu.example.lan",
];

#[test]
fn the_built_web_client_asks_nobody_else() {
    let dist = root().join("web-ui/dist");
    let mut waiting: Vec<PathBuf> = vec![dist];
    let mut findings = Vec::new();
    while let Some(dir) = waiting.pop() {
        for entry in std::fs::read_dir(dir).unwrap() {
            let path = entry.unwrap().path();
            if path.is_dir() {
                waiting.push(path);
                continue;
            }
            let Ok(text) = String::from_utf8(std::fs::read(&path).unwrap()) else { continue };
            for scheme in ["http://", "https://"] {
                for (at, _) in text.match_indices(scheme) {
                    let rest = &text[at..];
                    let host = rest[scheme.len()..].chars().next().is_some_and(char::is_alphanumeric);
                    if host && !NAMES_NOT_PLACES.iter().any(|name| rest.starts_with(name)) {
                        let shown: String = rest.chars().take(60).collect();
                        findings.push(format!("{}: {shown}", path.display()));
                    }
                }
            }
        }
    }
    judge("addresses in the built web client", &findings);
}

#[test]
fn the_changelog_tells_of_this_version() {
    let text = read("CHANGELOG.md").unwrap();
    let version = env!("CARGO_PKG_VERSION");
    let told = text.lines().any(|line| line.starts_with("## ") && line.contains(version));
    assert!(told, "CHANGELOG.md has no `## {version}`");
}

#[test]
fn both_languages_say_the_same() {
    let headings = |text: &str| -> Vec<usize> {
        let (mut code, mut levels) = (false, Vec::new());
        for line in text.lines() {
            code ^= line.trim_start().starts_with("```");
            let level = line.chars().take_while(|c| *c == '#').count();
            if !code && level > 0 {
                levels.push(level);
            }
        }
        levels
    };
    let commands = |text: &str| -> Vec<String> {
        let (mut code, mut commands) = (false, Vec::new());
        for line in text.lines().map(str::trim_start) {
            if line.starts_with("```") {
                code = !code;
            } else if code {
                // What is said about a command may be translated, and so may the names of what is to be filled in.
                let command = line.split(" #").next().unwrap().trim_end();
                let parts = command.split('<').map(|part| part.split_once('>').map_or(part, |(_, rest)| rest));
                commands.push(parts.collect::<Vec<_>>().join("<>"));
            }
        }
        commands.retain(|command| !command.is_empty() && !command.starts_with('#'));
        commands
    };
    let files = files();
    let translated: Vec<_> = files.iter().filter_map(|path| path.strip_suffix(".zh-CN.md")).collect();
    assert!(translated.len() > 30, "the Chinese pages were not found");
    for name in translated {
        let (english, chinese) = (read(&format!("{name}.md")).unwrap(), read(&format!("{name}.zh-CN.md")).unwrap());
        assert_eq!(headings(&english), headings(&chinese), "the headings of {name}");
        assert_eq!(commands(&english), commands(&chinese), "the commands of {name}");
    }
}

/// What stands in a source between this text and the next quotation mark, each time.
fn quoted_after<'a>(source: &'a str, before: &str) -> Vec<&'a str> {
    source.split(before).skip(1).filter_map(|rest| rest.split('"').next()).collect()
}

/// Every code by which the server tells that something is wrong, from the sources.
fn alarm_codes() -> Vec<String> {
    let findings = read("src/admin/overview/finding.rs").unwrap();
    let variants = findings.split_once("enum FindingCode {").unwrap().1.split_once("\n}").unwrap().0;
    let small = |c: char| if c.is_uppercase() { format!("_{}", c.to_lowercase()) } else { c.to_string() };
    let names = variants.lines().filter_map(|line| line.trim().strip_suffix(','));
    let mut codes: Vec<String> =
        names.map(|name| name.chars().map(small).collect::<String>()[1..].to_owned()).collect();
    for (path, before) in [
        ("src/backup/service/alarms.rs", "code: \""),
        ("src/admin/routes/monitoring/health.rs", ".push(\""),
        ("src/admin/doctor/mod.rs", "const NAME: &str = \""),
        ("src/admin/doctor/stopped.rs", "Check::fail(\""),
        ("src/admin/doctor/stopped.rs", "Check::warn(\""),
        ("src/replication/checkup.rs", "const NAME: &str = \""),
        ("src/replication/checkup.rs", "Check::fail(\""),
        ("src/replication/checkup.rs", " => \""),
    ] {
        let source = read(path).unwrap();
        let found = quoted_after(without_tests(&source), before);
        assert!(!found.is_empty(), "{path} has no {before}");
        codes.extend(found.into_iter().map(str::to_owned));
    }
    codes
}

#[test]
fn every_alarm_is_in_the_manual() {
    let codes = alarm_codes();
    assert!(codes.len() > 60, "the codes were not found");
    let notices = read("src/replication/notices.rs").unwrap();
    let sentences = notices.split_once("fn sentence(").unwrap().1;
    // Every second part stands between quotation marks; what is filled in stands in braces.
    let said = sentences.split('"').skip(1).step_by(2).flat_map(|text| text.split(['{', '}']).step_by(2));
    let said: Vec<&str> =
        said.map(|part| part.trim_matches([' ', ';', ':', ','])).filter(|part| part.len() > 9).collect();
    assert!(said.len() > 30, "the notices were not found");
    let mut findings = Vec::new();
    for end in ["md", "zh-CN.md"] {
        let (alarms, pair) = (read(&format!("docs/ALARMS.{end}")).unwrap(), read(&format!("docs/PAIR.{end}")).unwrap());
        let rows = codes.iter().filter(|code| !alarms.contains(&format!("\n| `{code}` |")));
        findings.extend(rows.map(|code| format!("ALARMS.{end} has no row for `{code}`")));
        let unsaid = said.iter().filter(|part| !alarms.contains(**part) && !pair.contains(**part));
        findings.extend(unsaid.map(|part| format!("neither ALARMS.{end} nor PAIR.{end} has the notice \"{part}\"")));
    }
    judge("not in the manual", &findings);
}

#[test]
fn the_scanner_sees_code_and_only_code() {
    let source =
        "fn a() { let x = \"fn b() {\"; // fn c() {\n let y = '{'; let z = r#\"}\"#; }\nfn d<'a>(x: [u8; 3]) {\n}\n";
    let found = functions(&code_of(source));
    assert_eq!(found, [("a".to_owned(), 1, 2), ("d".to_owned(), 3, 2)]);
    assert_eq!(code_of("a /* b */ 'c' d"), format!("a{}d", " ".repeat(13)));
    assert_eq!(without_tests("x\n#[cfg(test)]\nmod tests {}"), "x\n");
}
