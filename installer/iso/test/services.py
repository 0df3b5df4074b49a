"""Real NTP, NFS and SMB servers on the test's bridge: chrony, NFS-Ganesha and Samba. HOLDFAST_CHRONYD names chronyd."""

import os
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from lab import BRIDGE

ADDRESS = f"{BRIDGE}1"
SMB_USER = "nobody"
SMB_PASSWORD = "a comma, a blank and a $ign"


@contextmanager
def running(folder: Path, name: str, *command: str | Path) -> Iterator[None]:
    """A program that runs meanwhile."""
    with (folder / f"{name}.log").open("wb") as log:
        # It also ends if the test is killed. A session of its own: smbd signals its whole process group.
        guarded = ["setpriv", "--pdeathsig", "KILL", *command]
        process = subprocess.Popen(guarded, stdin=subprocess.PIPE, stdout=log, stderr=log, start_new_session=True)
        try:
            yield
        finally:
            process.kill()
            process.wait()


def smb_config(folder: Path) -> Path:
    """A share `backups` of the folder `smb`, with its one user."""
    state = folder / "samba"
    state.mkdir()
    places = "".join(f"{key} = {state}\n" for key in ("private dir", "lock directory", "state directory", "cache directory", "pid directory"))
    config = folder / "smb.conf"
    config.write_text(
        f"[global]\n{places}ncalrpc dir = {state}/rpc\nlog file = {state}/log\nserver role = standalone server\nload printers = no\n"
        f"[backups]\npath = {folder}/smb\nread only = no\nforce user = root\n"
    )
    typed = f"{SMB_PASSWORD}\n" * 2
    subprocess.run(["smbpasswd", "-c", config, "-s", "-a", SMB_USER], input=typed, text=True, check=True, capture_output=True)
    return config


def nfs_config(folder: Path) -> Path:
    """An export `/backups` of the folder `nfs`, which maps root to nobody as file servers do."""
    config = folder / "ganesha.conf"
    config.write_text(
        "NFS_CORE_PARAM { Protocols = 4; Enable_NLM = false; Enable_RQUOTA = false; Enable_UDP = false; }\n"
        f'NFSV4 {{ Graceless = true; Only_Numeric_Owners = true; RecoveryRoot = "{folder}/ganesha"; }}\n'
        f'EXPORT {{ Export_Id = 1; Path = "{folder}/nfs"; Pseudo = /backups; Access_Type = RW; Squash = Root_Squash; FSAL {{ Name = VFS; }} }}\n'
    )
    return config


@contextmanager
def services(folder: Path) -> Iterator[None]:
    """All three. What machines write to the shares lies in `nfs` and `smb` below the folder."""
    for share in ("nfs", "smb"):
        (folder / share).mkdir(parents=True)
    os.chown(folder / "nfs", 700, 700)
    # -x: it never sets this computer's clock.
    chrony = ["-x", "-d", "-u", "root", "local stratum 3", "allow", "cmdport 0", "bindcmdaddress /", f"pidfile {folder}/chrony.pid"]
    with ExitStack() as stack:
        stack.enter_context(running(folder, "chrony", os.environ["HOLDFAST_CHRONYD"], *chrony))
        stack.enter_context(running(folder, "smbd", "smbd", "--foreground", "--no-process-group", "--configfile", smb_config(folder)))
        ganesha = ["-F", "-L", "STDOUT", "-p", f"{folder}/ganesha.pid", "-f", str(nfs_config(folder))]
        stack.enter_context(running(folder, "ganesha", "ganesha.nfsd", *ganesha))
        yield
