//! Servers that speak as their standards allow and few others do: what is stored there is seen and read again, or it is said why not.

use holdfast::backup::repository::Place as _;
use holdfast::backup::target::{Level, Report, Target};

use super::servers::{Odd, Ssh};
use super::suite::{MEBIBYTE, content, nothing_unfinished, runtime};

/// Files come back, are listed and can be removed.
pub(crate) fn keeps_files(target: &Target) {
    assert_eq!(target.list("log").unwrap(), []);
    let files = [("log/a.zst", 5), ("log/b.zst", 9 * MEBIBYTE + 1), ("log/log/c", 1)];
    for (path, length) in files {
        target.put(path, &mut &content(length, 1)[..]).unwrap();
        assert_eq!(target.size(path).unwrap(), Some(length as u64), "{path}");
    }
    let listed: Vec<_> = target.list("log").unwrap().into_iter().map(|file| (file.path, file.size)).collect();
    assert_eq!(listed, files.map(|(path, length)| (path.to_owned(), length as u64)), "{target:?}");
    for (path, length) in files {
        assert!(target.read(path, length).unwrap() == content(length, 1), "{path} came back different");
        target.remove(path).unwrap();
        assert_eq!(target.size(path).unwrap(), None, "{path}");
    }
}

pub(crate) fn codes(report: &Report, level: Level) -> Vec<&'static str> {
    report.findings.iter().filter(|finding| finding.level == level).map(|finding| finding.code).collect()
}

#[test]
fn a_webdav_server_may_write_its_paths_and_answers_as_it_likes() {
    let (runtime, odd) = (runtime(), Odd::start());
    let _entered = runtime.enter();
    for way in ["plain", "small-digits"] {
        for folder in ["anna@example.org", "anna%40example.org", "my backups", "备份"] {
            keeps_files(&Target::webdav(&odd.webdav(&format!("{way}/{folder}"))).unwrap());
        }
    }
    for way in ["plain", "other-host", "small-digits", "no-ranges", "gone-200", "half-move"] {
        keeps_files(&Target::webdav(&odd.webdav(&format!("{way}/backups"))).unwrap());
        let probe = Target::webdav(&odd.webdav(&format!("{way}/backups"))).unwrap().probe(None);
        assert_eq!(codes(&probe, Level::Good), ["write", "read", "list", "remove"], "{way}: {probe:#?}");
    }
}

#[test]
fn the_limit_of_a_proxy_is_no_full_disk_and_a_failure_no_refusal() {
    let (runtime, odd) = (runtime(), Odd::start());
    let _entered = runtime.enter();
    let small = Target::webdav(&odd.webdav("limit/backups")).unwrap();
    let probe = small.probe(None);
    assert_eq!(codes(&probe, Level::Bad), ["target_body_limit"], "{probe:#?}");
    let error = small.put("log/a", &mut &content(2 * MEBIBYTE, 2)[..]).unwrap_err();
    assert!(error.code() == "target_body_limit" && error.to_string().contains("413"), "{error}");
    let locked = Target::webdav(&odd.webdav("locked/backups")).unwrap().append_only(true).probe(None);
    assert_eq!(codes(&locked, Level::Good), ["write", "read", "list"], "{locked:#?}");
    assert_eq!(codes(&locked, Level::Warning), ["append_only_unknown"], "{locked:#?}");
}

#[test]
fn an_old_store_is_listed_to_its_end_and_one_without_an_end_is_given_up() {
    let (runtime, odd) = (runtime(), Odd::start());
    let _entered = runtime.enter();
    let names: Vec<String> = (0..8).map(|number| format!("pins/{number}")).collect();
    for way in ["old-lists", "round-lists"] {
        let target = Target::s3(&odd.bucket(way)).unwrap();
        for name in &names {
            target.put(name, &mut &b"x"[..]).unwrap();
        }
        match target.list("pins") {
            Ok(found) => assert_eq!((way, found.len()), ("old-lists", names.len())),
            Err(error) => assert!(way == "round-lists" && error.to_string().contains("begins anew"), "{error}"),
        }
    }
    // A store that gives no parts of files gives them all the same.
    keeps_files(&Target::s3(&odd.bucket("no-ranges")).unwrap());
}

#[test]
fn an_sftp_server_may_have_any_handles_and_say_little() {
    let (runtime, ssh) = (runtime(), Ssh::start_odd());
    let _entered = runtime.enter();
    let target = Target::sftp(&ssh.settings()).unwrap();
    keeps_files(&target);
    let probe = target.probe(None);
    assert_eq!(codes(&probe, Level::Good), ["write", "read", "list", "remove"], "{probe:#?}");
    nothing_unfinished(&ssh.folder.path().join("backups"));
}
