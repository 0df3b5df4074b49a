//! Runs the browser scripts of this folder against the program; the head of each says what it tries. Most get a server that is not set
//! up yet, which is restarted when they ask. `failover.mjs` and `smoke.mjs` get a pair, whose nodes are killed, started and switched over.
//! `cluster.mjs` gets three nodes. `console.mjs`, `cluster-growth.mjs` and `data-safety.mjs` start their machines themselves.

mod assistants;
mod cluster_console;
mod embed;
mod sites;
mod voice_calls;

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use crate::support::raft::Cluster;
use crate::support::server::{Options, free_port, print_log_tail};

/// How long the whole conversation may take on a busy machine.
const PATIENCE: Duration = Duration::from_secs(900);
/// How long a start or an end may take.
const START_PATIENCE: Duration = Duration::from_secs(60);

/// The server; killed when dropped.
struct Server {
    child: Child,
    data: PathBuf,
    listen: String,
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            print_log_tail(&self.data.with_extension("log"));
        }
    }
}

const PROGRAM: &str = env!("CARGO_BIN_EXE_holdfast");

fn spawn(data: &Path, listen: &str) -> Child {
    let log = File::options().create(true).append(true).open(data.with_extension("log")).unwrap();
    let mut command = Command::new(PROGRAM);
    command.arg("serve").arg("--data").arg(data).args(["--listen", listen]);
    command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log).spawn().unwrap()
}

impl Server {
    fn start(data: PathBuf) -> Self {
        let listen = format!("127.0.0.1:{}", free_port());
        let server = Self { child: spawn(&data, &listen), data, listen };
        server.url();
        server
    }

    /// Where it listens, once it does.
    fn url(&self) -> String {
        let address = self.data.join("run/address");
        wait("the server listens", || std::fs::read_to_string(&address).ok().filter(|url| url.ends_with('\n')))
            .trim()
            .to_owned()
    }

    fn restart(&mut self) {
        self.child.kill().unwrap();
        self.child.wait().unwrap();
        std::fs::remove_file(self.data.join("run/address")).unwrap();
        self.child = spawn(&self.data, &self.listen);
        self.url();
    }

    fn setup_link(&self) -> String {
        let output = Command::new(PROGRAM)
            .args(["init", "--link", "--json", "--data"])
            .arg(&self.data)
            .env("HOLDFAST_SERVER_LISTEN", &self.listen)
            .output()
            .unwrap();
        let told: serde_json::Value = serde_json::from_slice(&output.stdout).unwrap();
        told["setup_link"].as_str().unwrap().to_owned()
    }
}

fn wait<T>(what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + START_PATIENCE;
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(Instant::now() < deadline, "not within {START_PATIENCE:?}: {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// Runs a script of this folder to its end; `meanwhile` is called again and again until then.
fn run_script(name: &str, variables: &[(&str, &str)], mut meanwhile: impl FnMut()) {
    let output = tempfile::NamedTempFile::new().unwrap();
    let told = || std::fs::read_to_string(output.path()).unwrap();
    let mut script = Command::new("node")
        .arg("--test")
        .arg(format!("tests/web/{name}"))
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .envs(variables.iter().copied())
        // node's runner refuses to run inside another one's environment.
        .env_remove("NODE_TEST_CONTEXT")
        .stdin(Stdio::null())
        .stdout(output.reopen().unwrap())
        .stderr(Stdio::inherit())
        .spawn()
        .unwrap();
    let deadline = Instant::now() + PATIENCE;
    let status = loop {
        meanwhile();
        if let Some(status) = script.try_wait().unwrap() {
            break status;
        }
        if Instant::now() > deadline {
            script.kill().unwrap();
            script.wait().unwrap();
            panic!("the browsers took more than {PATIENCE:?}:\n{}", told());
        }
        std::thread::sleep(Duration::from_millis(50));
    };
    let told = told();
    // From the step that failed: a long log may be cut.
    assert!(status.success(), "{}", &told[told.find("\nnot ok").unwrap_or(0)..]);
    assert!(told.contains("# fail 0") || told.contains("ℹ fail 0"), "{told}");
    assert!(!told.contains("# skipped 1") && !told.contains("ℹ skipped 1"), "a step was skipped:\n{told}");
}

/// Runs a script against a server of its own that is not set up yet, and restarts it when the script asks for that.
fn with_a_server(script: &str, also: &[(&str, &str)]) {
    let scratch = tempfile::Builder::new().prefix("holdfast-web-").tempdir().unwrap();
    let mut server = Server::start(scratch.path().join("data"));
    let restart = scratch.path().join("restart");
    let variables = [
        ("HOLDFAST_URL", format!("https://{}", server.listen)),
        ("HOLDFAST_SETUP_LINK", server.setup_link()),
        ("HOLDFAST_RESTART_FILE", restart.display().to_string()),
    ];
    let variables: Vec<_> =
        variables.iter().map(|(name, value)| (*name, value.as_str())).chain(also.iter().copied()).collect();
    run_script(script, &variables, || {
        if restart.exists() {
            std::fs::remove_file(&restart).unwrap();
            server.restart();
        }
    });
}

#[test]
fn two_browsers_chat_in_both_languages() {
    with_a_server("chat.mjs", &[]);
}

#[test]
fn the_first_day_at_a_desk_in_english() {
    with_a_server("first-day.mjs", &[("HOLDFAST_OWNER", "en-GB 1440")]);
}

#[test]
fn the_first_day_on_a_phone_in_chinese() {
    with_a_server("first-day.mjs", &[("HOLDFAST_OWNER", "zh-CN 390")]);
}

#[test]
fn conversations_show_what_was_written_and_what_is_new() {
    with_a_server("timeline.mjs", &[]);
}

#[test]
fn the_reader_keeps_their_place_and_finds_what_is_for_them() {
    with_a_server("reading.mjs", &[]);
}

#[test]
fn pages_make_the_requests_of_the_benchmark_and_write_over_their_websocket() {
    with_a_server("requests.mjs", &[]);
}

#[test]
fn after_random_outages_a_page_shows_what_a_new_page_shows() {
    with_a_server("outages.mjs", &[]);
}

#[test]
fn the_page_says_who_is_reached_and_reads_only_what_is_on_screen() {
    with_a_server("daily.mjs", &[]);
}

#[test]
fn people_press_buttons_and_fill_in_forms() {
    with_a_server("buttons.mjs", &[]);
}

#[test]
fn people_vote_sign_up_and_close_conversations() {
    with_a_server("polls.mjs", &[]);
}

#[test]
fn custom_emoji_and_stickers_are_added_sent_and_removed() {
    with_a_server("custom-emoji.mjs", &[]);
}

#[test]
fn screenshots_are_redacted_voices_recorded_and_code_coloured() {
    with_a_server("capture.mjs", &[]);
}

#[test]
fn files_are_sent_and_looked_at() {
    with_a_server("files.mjs", &[]);
}

#[test]
fn files_have_no_address_that_is_a_key() {
    with_own_servers("file-addresses.mjs", 2);
}

#[test]
fn the_browser_forgets_a_session_however_it_ends() {
    with_own_servers("session-end.mjs", 2);
}

#[test]
fn files_are_previewed_without_a_download() {
    with_a_server("previews.mjs", &[]);
}

#[test]
fn the_search_finds_messages_people_and_channels() {
    with_a_server("search.mjs", &[]);
}

#[test]
fn keys_typed_while_a_dialog_loads_are_kept_for_it() {
    with_a_server("type-ahead.mjs", &[]);
}

#[test]
fn people_and_channels_have_pictures() {
    with_a_server("pictures.mjs", &[]);
}

#[test]
fn people_have_cards_and_say_what_they_do() {
    with_a_server("cards.mjs", &[]);
}

#[test]
fn colleagues_are_found_and_mentioned() {
    with_a_server("directory.mjs", &[]);
}

#[test]
fn people_arrange_their_conversations() {
    with_a_server("sidebar.mjs", &[]);
}

#[test]
fn several_people_have_a_conversation() {
    with_a_server("groups.mjs", &[]);
}

#[test]
fn messages_are_forwarded_and_people_added_to_groups() {
    with_a_server("forwarding.mjs", &[]);
}

#[test]
fn people_report_messages_and_keep_the_peace() {
    with_a_server("moderation.mjs", &[]);
}

#[test]
fn people_react_pin_and_save() {
    with_a_server("reactions.mjs", &[]);
}

#[test]
fn messages_are_acted_on_by_menu_keys_and_touch() {
    with_a_server("actions.mjs", &[]);
}

#[test]
fn people_schedule_and_paste_messages() {
    with_a_server("composer.mjs", &[]);
}

#[test]
fn unfinished_input_is_kept_or_asked_about() {
    with_a_server("unsaved.mjs", &[]);
}

#[test]
fn people_quote_call_and_confirm() {
    with_a_server("answers.mjs", &[]);
}

#[test]
fn people_reply_in_threads() {
    with_a_server("threads.mjs", &[]);
}

#[test]
fn notifications_reach_the_page_and_the_inbox() {
    with_a_server("inbox.mjs", &[]);
}

#[test]
fn drafts_and_threads_are_the_same_on_all_devices() {
    with_a_server("drafts.mjs", &[]);
}

#[test]
fn a_phone_in_chinese_has_room_for_it_all() {
    with_a_server("phone.mjs", &[]);
}

#[test]
fn programs_write_by_webhooks() {
    with_a_server("webhooks.mjs", &[]);
}

#[test]
fn a_phone_is_notified_and_mail_is_set_up() {
    with_a_server("phones.mjs", &[]);
}

#[test]
fn programs_hear_what_happens_and_answer_commands() {
    with_a_server("programs.mjs", &[]);
}

#[test]
fn people_sign_in_by_directory_and_with_a_second_factor() {
    with_a_server("sign-in.mjs", &[]);
}

#[test]
fn people_write_and_read_as_they_like() {
    with_a_server("writing.mjs", &[]);
}

#[test]
fn the_keyboard_alone_does_it_all_in_english() {
    with_a_server("keyboard.mjs", &[("HOLDFAST_LANGUAGE", "en")]);
}

#[test]
fn the_keyboard_alone_does_it_all_in_chinese() {
    with_a_server("keyboard.mjs", &[("HOLDFAST_LANGUAGE", "zh-CN")]);
}

/// Two paired nodes.
struct Pair {
    nodes: [Server; 2],
    active: usize,
}

/// The answer of one of the program's other commands.
fn command(data: &Path, arguments: &[&str]) -> serde_json::Value {
    let output = Command::new(PROGRAM).args(arguments).arg("--json").arg("--data").arg(data).output().unwrap();
    let (out, err) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{arguments:?}: {out}{err}");
    serde_json::from_str(&out).unwrap()
}

impl Pair {
    fn start(scratch: &Path) -> Self {
        let [first, second] = ["first", "second"].map(|name| Self::prepare(&scratch.join(name)));
        let first = Self::serve(first);
        let made = command(&first.data, &["pair", "invite"]);
        command(&second.0, &["pair", "join", "--yes", made["invitation"].as_str().unwrap()]);
        let pair = Self { nodes: [first, Self::serve(second)], active: 0 };
        pair.wait_until_protected();
        pair
    }

    /// A data directory, and the address that the node in it will have.
    fn prepare(data: &Path) -> (PathBuf, String) {
        use std::os::unix::fs::DirBuilderExt as _;
        std::fs::DirBuilder::new().mode(0o700).create(data).unwrap();
        let listen = format!("127.0.0.1:{}", free_port());
        let config = format!(
            "[server]\nlisten = \"{listen}\"\npublic_url = \"https://{listen}\"\n[pair]\nlisten = \"127.0.0.1:{}\"\n",
            free_port()
        );
        std::fs::write(data.join("holdfast.toml"), config).unwrap();
        (data.to_owned(), listen)
    }

    fn serve((data, listen): (PathBuf, String)) -> Server {
        let server = Server { child: spawn(&data, &listen), data, listen };
        server.url();
        server
    }

    fn wait_until_protected(&self) {
        let status = || command(&self.nodes[self.active].data, &["status"])["pair"]["protected"].as_bool();
        wait("both nodes have everything", || status().filter(|protected| *protected));
    }

    /// Does what the script asks for.
    fn grant(&mut self, wish: &str) {
        match wish.trim() {
            "kill" => {
                self.wait_until_protected();
                self.nodes[self.active].child.kill().unwrap();
                self.nodes[self.active].child.wait().unwrap();
                self.active = 1 - self.active;
            }
            "start" => {
                self.nodes[1 - self.active].restart();
                self.wait_until_protected();
            }
            "expose" => {
                self.nodes[1 - self.active].child.kill().unwrap();
                self.nodes[1 - self.active].child.wait().unwrap();
            }
            "force" => {
                self.nodes[self.active].child.kill().unwrap();
                self.nodes[self.active].child.wait().unwrap();
                self.active = 1 - self.active;
                self.nodes[self.active].restart();
                let data = &self.nodes[self.active].data;
                wait("the node has started", || command(data, &["status"])["pair"]["protected"].as_bool());
                command(data, &["promote", "--force", "--yes"]);
            }
            "switch" => {
                command(&self.nodes[self.active].data, &["switchover"]);
                self.active = 1 - self.active;
            }
            other => panic!("not a wish: {other}"),
        }
    }
}

/// Runs a script against a pair of its own that is not set up yet, and kills, starts or switches its nodes when the script asks.
fn with_a_pair(script: &str, also: &[(&str, &str)]) {
    let scratch = tempfile::Builder::new().prefix("holdfast-web-").tempdir().unwrap();
    let mut pair = Pair::start(scratch.path());
    let wishes = scratch.path().join("wish");
    let [first, second] = pair.nodes.each_ref().map(|node| format!("https://{}", node.listen));
    let link = pair.nodes[0].setup_link();
    let variables = [
        ("HOLDFAST_URL", first.as_str()),
        ("HOLDFAST_OTHER_URL", &second),
        ("HOLDFAST_SETUP_LINK", &link),
        ("HOLDFAST_PAIR_FILE", wishes.to_str().unwrap()),
    ];
    run_script(script, &[&variables, also].concat(), || {
        if let Ok(wish) = std::fs::read_to_string(&wishes) {
            pair.grant(&wish);
            std::fs::remove_file(&wishes).unwrap();
        }
    });
}

#[test]
fn a_failover_costs_a_page_one_request() {
    with_a_pair("catch-up.mjs", &[]);
}

#[test]
fn pages_follow_the_active_node() {
    with_a_pair("failover.mjs", &[]);
}

#[test]
fn pages_continue_on_another_node_of_a_cluster() {
    let runtime = tokio::runtime::Runtime::new().unwrap();
    let mut cluster = runtime.block_on(Cluster::start_with(vec![Options::default(); 3]));
    let scratch = tempfile::Builder::new().prefix("holdfast-web-").tempdir().unwrap();
    let orders = scratch.path().join("order");
    let urls: Vec<_> = cluster.nodes.iter().map(crate::support::server::Server::url).collect();
    let token = cluster.owner.token().to_owned();
    let variables = [
        ("HOLDFAST_URL", urls[0].as_str()),
        ("HOLDFAST_URLS", &urls.join(" ")),
        ("HOLDFAST_TOKEN", &token),
        ("HOLDFAST_CLUSTER_FILE", orders.to_str().unwrap()),
    ];
    run_script("cluster.mjs", &variables, || {
        let Ok(order) = std::fs::read_to_string(&orders) else { return };
        let (verb, index) = order.split_once(' ').unwrap();
        let node = &mut cluster.nodes[index.parse::<usize>().unwrap()];
        match verb {
            "kill" => node.kill9(),
            "pause" => node.pause(),
            "resume" => node.resume(),
            "start" => {
                runtime.block_on(node.start_again());
                runtime.block_on(cluster.protected());
            }
            other => panic!("not an order: {other}"),
        }
        std::fs::remove_file(&orders).unwrap();
    });
}

/// Runs the smoke test in a browser, unless `HOLDFAST_BROWSER` names another one, as `make test-old-browsers` does.
fn smoke_test(browser: &str) {
    let browser = std::env::var("HOLDFAST_BROWSER").unwrap_or_else(|_| browser.to_owned());
    with_a_pair("smoke.mjs", &[("HOLDFAST_BROWSER", &browser)]);
}

/// Debian 12's Qt 6 contains Chromium 102.
#[test]
fn the_smoke_test_passes_in_qt_webengine() {
    smoke_test("qt6");
}

#[test]
fn the_smoke_test_passes_in_firefox() {
    smoke_test("firefox");
}

#[test]
fn an_administrator_makes_a_pair_with_backups_in_the_browser() {
    with_own_servers("console.mjs", 5);
}

#[test]
fn one_server_is_managed_in_the_console() {
    with_a_server("single-server.mjs", &[]);
}

#[test]
fn an_import_of_people_outlives_its_tab() {
    with_own_servers("import.mjs", 2);
}

#[test]
fn history_is_imported_and_exported_in_the_console() {
    with_own_servers("history.mjs", 2);
}

#[test]
fn messages_expire_and_a_held_one_comes_back_in_an_approved_export() {
    with_own_servers("compliance.mjs", 2);
}

#[test]
fn a_standby_and_a_witness_join_from_their_setup_pages() {
    with_own_servers("setup-join.mjs", 6);
}

/// Runs a script that starts its own servers, on `ports` free ports.
fn with_own_servers(script: &str, ports: usize) {
    let scratch = tempfile::Builder::new().prefix("holdfast-web-").tempdir().unwrap();
    let ports = (0..ports).map(|_| free_port().to_string()).collect::<Vec<_>>().join(" ");
    let variables = [
        ("HOLDFAST_PROGRAM", PROGRAM),
        ("HOLDFAST_SCRATCH", scratch.path().to_str().unwrap()),
        ("HOLDFAST_PORTS", &ports),
    ];
    run_script(script, &variables, || {});
}

#[test]
fn administrators_keep_files_safe_and_the_audit_log_complete() {
    with_own_servers("data-safety.mjs", 4);
}

#[test]
fn an_owner_sees_a_second_backup_history_and_gives_it_up() {
    with_own_servers("backup-histories.mjs", 2);
}
