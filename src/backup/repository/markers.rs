//! Small signed statements in `markers/`: how a history began, and what an admin has confirmed. They are in the repository, so every
//! node and every restore sees them. Must never count one that the key of the installation's backups did not sign.

use serde::{Deserialize, Serialize};

use super::Place;
use crate::manifest::{Signer, check_signature};
use crate::target::TargetError;

pub(super) const FOLDER: &str = "markers";
const FORMAT: u32 = 1;

/// How a history with a folder of its own began.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Beginning {
    /// The history's ID.
    pub(crate) history: String,
    /// The ID of the server's last restore; 0: none.
    pub(crate) restore: u64,
    /// That restore began it. Otherwise the server's log had diverged from the backups.
    pub(crate) by_restore: bool,
    /// When its first own record was written, in Unix milliseconds.
    pub(crate) began_ms: u64,
    /// The installation's newest backup before its first.
    pub(crate) after: String,
    /// The newest backup in its past, which pruning may remove before older ones.
    pub(crate) parent: Option<Parent>,
}

/// A backup, with the folder and the generation of its history.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Parent {
    pub(crate) backup: String,
    pub(crate) folder: Option<String>,
    pub(crate) generation: u64,
}

/// An admin has given up the records that only these backups have.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Acceptance {
    /// The folder of their history; `None`: the root.
    pub(crate) folder: Option<String>,
    /// How many restores lie in their past.
    pub(crate) generation: u64,
    /// The first of them.
    pub(crate) first: String,
    /// The last of them.
    pub(crate) last: String,
    /// The count that the admin confirmed.
    pub(crate) records: u64,
    /// The generation of the server on which that was done, and a record that its own history has, or will have.
    pub(crate) by: (u64, u64),
}

/// What a marker says.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub(crate) enum Statement {
    History(Beginning),
    /// The server that this restore made replaces the original.
    Replacement {
        restore: u64,
    },
    Accepted(Acceptance),
    /// These backups of version 0.3, and those between them, were proven to be in the past of a later backup.
    Adopted {
        first: String,
        last: String,
    },
    /// An admin knows that these backups are gone.
    Vanished {
        backups: Vec<String>,
    },
    /// Identifies the disk and its clones by a backup that it once had, so that damage can be attributed to it after any pruning.
    Identity {
        name: String,
    },
    /// A node has found damage. The node that makes the next backup must avoid it.
    Damaged {
        at_ms: u64,
        text: String,
    },
    /// The damage that was found at this time is repaired, or no later backup can depend on it.
    Repaired {
        at_ms: u64,
    },
    /// The backups after this one may have the evidence of a legal hold. It says nothing of whom or what the hold is about.
    Hold {
        id: u64,
        after: String,
    },
}

impl Statement {
    pub(crate) fn identity(&self) -> Option<&str> {
        if let Self::Identity { name } = self { Some(name) } else { None }
    }
}

/// A statement about one installation's backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Marker {
    format: u32,
    pub(crate) cluster: String,
    pub(crate) statement: Statement,
    /// The Ed25519 public key, in hex.
    pub(crate) signer: String,
    /// Over this document with an empty string here, as compact JSON.
    signature: String,
}

impl Marker {
    fn unsigned_bytes(&self) -> Vec<u8> {
        serde_json::to_vec(&Self { signature: String::new(), ..self.clone() }).unwrap_or_default()
    }

    /// `None` if it is damaged, or of a later format.
    pub(super) fn read(bytes: &[u8]) -> Option<Self> {
        let marker = serde_json::from_slice::<Self>(bytes).ok().filter(|marker| marker.format == FORMAT)?;
        check_signature(&marker.signer, &marker.unsigned_bytes(), &marker.signature).is_ok().then_some(marker)
    }

    /// Signs a statement and stores it under the digest of its bytes, so that repeating it changes nothing.
    pub(crate) fn store(
        place: &dyn Place,
        (cluster, signer): (&str, &Signer),
        statement: Statement,
    ) -> Result<(), TargetError> {
        let (cluster, key) = (cluster.to_owned(), signer.public_key());
        let mut marker = Self { format: FORMAT, cluster, statement, signer: key, signature: String::new() };
        marker.signature = signer.sign(&marker.unsigned_bytes());
        let bytes = serde_json::to_vec_pretty(&marker).unwrap_or_default();
        let path = format!("{FOLDER}/{:.32}.json", blake3::hash(&bytes).to_hex().as_str());
        if place.size(&path)? != Some(bytes.len() as u64) {
            place.put(&path, &mut &bytes[..])?;
        }
        place.settle()
    }
}
