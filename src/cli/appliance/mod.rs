//! `holdfast appliance`: what people see on a machine that was started from the ISO.

mod screens;

use std::path::PathBuf;

use clap::{Args, Subcommand};

use super::{CliError, Global};
use crate::cli::appliance::screens::{Language, Machine, Screen, Steps, Terminal, Ui, install, run_console};

/// `holdfast appliance …`
#[derive(Clone, Debug, Args)]
#[command(after_help = "\
The installation medium runs `install` on the screen and the serial line; the
installed machine runs `console`. Both also work in an 80x24 terminal.

Steps that need root are run by programs in the directory named by
HOLDFAST_APPLIANCE_STEPS [default: /usr/lib/holdfast/appliance]:
  disks               one per line: name, bytes, model, removable, contents
  write-disk ANSWERS  installs; prints lines such as: progress 40 Copying
  keyboard NAME       changes the keyboard layout
  network ANSWERS     changes the network settings
  role                prints the role the machine could not assume yet, and why
  role ANSWERS        replaces that role
  stick mount         mounts a USB drive and prints its mount point
  stick release       syncs and unmounts the USB drive
  reboot, poweroff    restart and power off
  backups, clock, machine, server, storage
                      each takes ACTION ANSWERS; see the top of its file

To show Chinese on the kernel's text console, `setfont` loads a font for each
page. The font is a .hex file in GNU Unifont format, such as
/usr/share/unifont/unifont.hex from Debian's unifont package, or a gzipped
.hex.gz file. Without a font, the text console shows English.

Examples:
  holdfast appliance install
  holdfast appliance console --language zh-CN")]
pub struct ApplianceArgs {
    #[command(subcommand)]
    command: ApplianceCommand,
}

#[derive(Clone, Debug, Subcommand)]
enum ApplianceCommand {
    /// Ask for the installation settings, then install
    Install(ScreenArgs),
    /// Show this server's address and status, with maintenance menus
    Console(ScreenArgs),
}

/// Of the screen, not of the machine.
#[derive(Clone, Debug, Args)]
struct ScreenArgs {
    /// The initial language: en or zh-CN
    #[arg(long, value_name = "LANGUAGE", env = "LANG", default_value = "en")]
    language: String,
    /// The terminal type [default: detected]
    #[arg(long, value_enum)]
    screen: Option<Screen>,
    /// The font for the text console [default: console-font.hex or .hex.gz in /usr/share/holdfast]
    #[arg(long, value_name = "FILE")]
    font: Option<PathBuf>,
    /// An in-memory directory for answers and passphrases
    #[arg(long, value_name = "DIR", default_value = "/run/holdfast-appliance")]
    run: PathBuf,
}

/// Runs it until the person leaves.
pub(crate) fn run(global: &Global, args: &ApplianceArgs) -> Result<(), CliError> {
    let (ApplianceCommand::Install(screen) | ApplianceCommand::Console(screen)) = &args.command;
    holdfast_base::ops::durable_file::create_private_dir(&screen.run)
        .map_err(|error| CliError::failed(format!("{} cannot be made: {error}", screen.run.display())))?;
    let kind = screen.screen.unwrap_or_else(Screen::found);
    let terminal = Terminal::open(kind, &screen.font(), &screen.run).map_err(CliError::failed)?;
    let mut ui = Ui::new(terminal, Language::of(&screen.language));
    let steps = Steps::found();
    let machine = Machine { data: &global.data, steps: &steps, run: &screen.run };
    match &args.command {
        ApplianceCommand::Install(_) => install(&mut ui, &machine),
        ApplianceCommand::Console(_) => run_console(&mut ui, &machine),
    }
}

impl ScreenArgs {
    /// The font that was named, else the one that is there.
    fn font(&self) -> PathBuf {
        let plain = PathBuf::from("/usr/share/holdfast/console-font.hex");
        let packed = plain.with_extension("hex.gz");
        self.font.clone().unwrap_or_else(|| if packed.exists() { packed } else { plain })
    }
}
