//! The paths that a target accepts.

/// Whether this is a path as we build them: relative, of plain names, nothing that leads out.
#[must_use]
pub fn is_safe_path(path: &str) -> bool {
    let plain = |name: &str| {
        !name.is_empty()
            && !name.starts_with('.')
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte))
    };
    path.len() <= 256 && path.split('/').all(plain)
}
