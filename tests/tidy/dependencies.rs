//! Dependencies: each has a reason, is used, and has a licence under which the binary can be shipped.

use std::collections::BTreeSet;
use std::process::Command;

use serde_json::Value;

use super::{judge, read, root, sources};

/// Permissive licences, by their SPDX identifiers.
const LICENCES: &[&str] = &[
    "0BSD",
    "Apache-2.0",
    "BSD-2-Clause",
    "BSD-3-Clause",
    "BSL-1.0",
    "CC0-1.0",
    "ISC",
    "MIT",
    "MIT-0",
    "PSF-2.0",
    "Unicode-3.0",
    "Unlicense",
    "Zlib",
];

/// Dependencies that no source names: they only choose features of a dependency of `self_update`.
const FOR_FEATURES: &[&str] = &["ureq", "zipsign-api"];

/// The packages that the build uses, ours included.
fn packages() -> Vec<Value> {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["metadata", "--locked", "--format-version", "1", "--filter-platform", "x86_64-unknown-linux-gnu"]);
    let output = cargo.current_dir(root()).output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let metadata: Value = serde_json::from_slice(&output.stdout).unwrap();
    metadata["packages"].as_array().unwrap().clone()
}

/// The lines of the table `[workspace.dependencies]` that name another project's crate.
fn declared() -> Vec<String> {
    let manifest = read("Cargo.toml").unwrap();
    let table = manifest.split_once("[workspace.dependencies]").unwrap().1.split("\n[").next().unwrap();
    let lines =
        table.lines().filter(|line| line.contains('=') && !line.starts_with('#') && !line.contains("path = \"src/"));
    lines.map(str::to_owned).collect()
}

#[test]
fn every_dependency_has_a_reason() {
    let mut lines = declared();
    assert!(lines.len() > 30, "the dependencies were not found");
    lines.retain(|line| line.rsplit_once('#').is_none_or(|(_, reason)| reason.trim().len() < 10));
    judge("dependencies without a reason", &lines);
}

#[test]
fn every_dependency_is_used() {
    let (mut findings, mut used) = (Vec::new(), BTreeSet::new());
    for package in packages().iter().filter(|package| package["source"].is_null()) {
        let name = package["name"].as_str().unwrap();
        let paths = match name.strip_prefix("holdfast-") {
            Some("tidy") => sources("tests/tidy/"),
            Some(member) => sources(&format!("src/{member}/")),
            None => [
                "build.rs",
                "tests/",
                "src/cli/",
                "src/server/",
                "src/web/",
                "src/main.rs",
                "src/lib.rs",
                "src/all_limits.rs",
            ]
            .map(sources)
            .concat(),
        };
        let code: String =
            paths.iter().filter(|path| !path.starts_with("tests/fuzz/")).filter_map(|path| read(path)).collect();
        for dependency in package["dependencies"].as_array().unwrap() {
            let dependency = dependency["name"].as_str().unwrap();
            let library = dependency.replace("md-5", "md5").replace('-', "_");
            let named = code.contains(&format!("{library}::")) || code.contains(&format!("use {library}"));
            if !named && !FOR_FEATURES.contains(&dependency) {
                findings.push(format!("{name} does not use {dependency}"));
            }
            used.insert(dependency.to_owned());
        }
    }
    findings.extend(declared().into_iter().filter(|line| !used.contains(line.split(' ').next().unwrap())));
    judge("unused dependencies", &findings);
}

/// Whether an SPDX expression can be met with [`LICENCES`] alone.
fn is_allowed(expression: &str) -> bool {
    if let Some((before, after)) = expression.split_once(')') {
        let (before, inner) = before.rsplit_once('(').unwrap();
        return is_allowed(&format!("{before}{}{after}", if is_allowed(inner) { LICENCES[0] } else { "none" }));
    }
    let known = |licence: &str| LICENCES.contains(&licence.split(" WITH ").next().unwrap().trim());
    expression.replace('/', " OR ").split(" OR ").any(|all| all.split(" AND ").all(known))
}

#[test]
fn every_dependency_has_an_allowed_licence() {
    let crates = packages().into_iter().map(|package| (package["name"].to_string(), package["license"].clone()));
    let lock: Value = serde_json::from_str(&read("web-ui/package-lock.json").unwrap()).unwrap();
    let shipped = lock["packages"].as_object().unwrap().iter().filter(|(_, package)| package["dev"].is_null());
    let all: Vec<_> = crates.chain(shipped.map(|(path, package)| (path.clone(), package["license"].clone()))).collect();
    assert!(all.len() > 400, "the dependencies were not found");
    let refused = all.iter().filter(|(_, licence)| !licence.as_str().is_some_and(is_allowed));
    judge(
        "licences that are not on the list",
        &refused.map(|(name, licence)| format!("{name}: {licence}")).collect::<Vec<_>>(),
    );
}

#[test]
fn licence_expressions_are_evaluated() {
    for allowed in ["MIT/Apache-2.0", "GPL-3.0 OR MIT", "(GPL-2.0 OR MIT) AND Zlib", "Apache-2.0 WITH LLVM-exception"] {
        assert!(is_allowed(allowed), "{allowed}");
    }
    for refused in ["GPL-3.0", "MIT AND GPL-3.0", "(MIT OR Zlib) AND AGPL-3.0", ""] {
        assert!(!is_allowed(refused), "{refused}");
    }
}
