//! The screens of the appliance as people use them: keys go in, rows come out. The program is the real one, and so is the server that it
//! speaks of; what only root can do is done by small scripts in a folder, which write down what they were asked for.

mod console;
mod install;
mod maintenance;
mod screen;

use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use screen::Screen;

/// Up to the choice between DHCP and a fixed address. A machine with one network card is not asked for it.
fn to_network(screen: &mut Screen, (card, kind): (&str, &str)) {
    while !screen.text().contains(kind) {
        if screen.text().contains(card) {
            screen.press("\r");
            screen.sees(&[kind]);
        }
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
}

/// A machine that is none: its steps write down what they do.
struct Machine {
    place: tempfile::TempDir,
}

impl Machine {
    fn new() -> Self {
        let place = tempfile::tempdir().unwrap();
        let machine = Self { place };
        for folder in ["steps", "bin", "stick", "run"] {
            std::fs::create_dir(machine.path(folder)).unwrap();
        }
        let root = machine.place.path().to_str().unwrap();
        // A disk to install on, and one that begins like the ISO.
        let mut medium = vec![0; 40_000];
        medium[32_768..32_774].copy_from_slice(b"\x01CD001");
        medium[32_808..32_816].copy_from_slice(b"HOLDFAST");
        std::fs::write(machine.path("sdz"), medium).unwrap();
        machine.step(
            "disks",
            &format!(
                "printf '{root}/sda\\t480103981056\\tSAMSUNG MZ7\\t\\tserver\\n{root}/sdz\\t8000000000\\tStick\\tremovable\\n{root}/sdy\\t4000000000\\tSmall\\t\\n'"
            ),
        );
        let fails = format!("[ ! -e {root}/full ] || {{ echo 'no room on the disk' >&2; exit 1; }}");
        let keeps = format!("cp \"$1\" {root}/answers; cp \"${{1%/*}}/passphrase\" {root}/phrase 2>/dev/null");
        // The step makes a recovery key when the machine's own chip has the other one.
        let key = format!("[ ! -e {root}/recovery-key ] || cp {root}/recovery-key \"${{1%/*}}/\"");
        machine
            .step("write-disk", &format!("echo progress 40 Copying; {fails}; {keeps}; {key}; echo progress 100 Done"));
        machine.step("keyboard", &format!("echo $1 >>{root}/keys"));
        machine.step(
            "role",
            &format!("if [ $# = 0 ]; then cat {root}/role 2>/dev/null; else cp \"$1\" {root}/role-answers; fi"),
        );
        // These print the file `NAME.ACTION` and fail with `NAME.ACTION.error`; their answers go to `NAME.ACTION.answers`.
        for name in ["backups", "clock", "machine", "network", "server", "storage"] {
            let file = format!("[ $# = 2 ] || set -- apply \"$1\"; file={root}/{name}.${{1#--}}");
            let fails = "if [ -e $file.error ]; then cat $file.error; exit 1; fi";
            machine.step(name, &format!("{file}; cp \"$2\" $file.answers; {fails}; [ ! -e $file ] || cat $file"));
        }
        machine.step("stick", &format!("echo $1 >>{root}/sticks; echo {root}/stick"));
        for name in ["reboot", "poweroff"] {
            machine.step(name, &format!("echo {name} >>{root}/ended"));
        }
        machine
    }

    /// Writes one of the steps.
    fn step(&self, name: &str, script: &str) {
        self.script(&self.path("steps").join(name), script);
    }

    fn script(&self, path: &Path, script: &str) {
        std::fs::write(path, format!("#!/bin/sh\n{script}\n")).unwrap();
        std::fs::set_permissions(path, std::fs::Permissions::from_mode(0o755)).unwrap();
    }

    fn path(&self, name: &str) -> PathBuf {
        self.place.path().join(name)
    }

    /// Sets what a step prints.
    fn prints(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), text).unwrap();
    }

    /// What a step wrote down.
    fn said(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap_or_default()
    }

    fn env(&self) -> Vec<(String, String)> {
        let path = format!("{}:{}", self.path("bin").display(), std::env::var("PATH").unwrap());
        vec![
            ("HOLDFAST_APPLIANCE_STEPS".to_owned(), self.path("steps").display().to_string()),
            ("PATH".to_owned(), path),
            ("TZ".to_owned(), "UTC".to_owned()),
        ]
    }

    /// A serial line.
    fn line(&self, arguments: &[&str]) -> Screen {
        let run = self.path("run").display().to_string();
        Screen::open(&[arguments, &["--run", &run]].concat(), &self.env(), None)
    }

    /// The kernel's text console, whose `setfont` is a script as well.
    fn console(&self, arguments: &[&str]) -> Screen {
        let (run, root) = (self.path("run").display().to_string(), self.place.path().display().to_string());
        let (font, loaded) = (self.path("font.hex"), self.path("loaded.psf"));
        screen::font(&font);
        // Its last argument is the file; without one it is the font of the beginning.
        let keep = format!(
            "for file; do :; done; case $file in *.psf) cp $file {root}/new && mv {root}/new {};; esac",
            loaded.display()
        );
        self.script(&self.path("bin").join("setfont"), &keep);
        let font = font.display().to_string();
        let all = [arguments, &["--screen", "console", "--font", &font, "--run", &run]].concat();
        Screen::open(&all, &self.env(), Some(loaded))
    }
}
