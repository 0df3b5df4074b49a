//! What the program calls itself: its version, and the commit it was built from.

use std::fmt;
use std::ops::Deref;
use std::sync::{LazyLock, OnceLock};

use serde::{Serialize, Serializer};

/// The first 12 hex digits of the commit that this program was built from; use it like a `&'static str`.
///
/// The program gives it at its start, so that a new commit compiles the program's few lines again and not the whole library.
/// Zeros in a test that calls the library alone, and in a program built from a copy that does not know its commit.
pub static BUILD: Build = Build(OnceLock::new());

/// The type of [`BUILD`].
#[derive(Debug)]
pub struct Build(OnceLock<&'static str>);

impl Build {
    /// Says once what the program was built from.
    pub fn set(&self, commit: &'static str) {
        let _ = self.0.set(commit);
    }

    /// The digits.
    #[must_use]
    pub fn as_str(&self) -> &'static str {
        self.0.get().copied().unwrap_or("000000000000")
    }
}

impl Deref for Build {
    type Target = str;

    fn deref(&self) -> &str {
        self.as_str()
    }
}

impl fmt::Display for Build {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl Serialize for Build {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.as_str())
    }
}

/// What `--version` shows behind the name: `0.1.0 (0123456789ab)`.
pub fn shown() -> &'static str {
    static SHOWN: LazyLock<String> = LazyLock::new(|| format!("{} ({BUILD})", env!("CARGO_PKG_VERSION")));
    &SHOWN
}
