//! Looking through folders where a server lists one at a time.

use futures_util::{StreamExt, stream};

use super::Stored;

/// All files under a folder, in no order. `look` gives the files and the folders in one; so many are asked for at once.
pub(super) async fn files_under<E, F>(
    prefix: &str,
    at_once: usize,
    look: impl Fn(String) -> F,
) -> Result<Vec<Stored>, E>
where
    F: Future<Output = Result<(Vec<Stored>, Vec<String>), E>>,
{
    let (mut found, mut folders) = (Vec::new(), vec![prefix.to_owned()]);
    while !folders.is_empty() {
        let mut reading = stream::iter(folders.drain(..).map(&look)).buffer_unordered(at_once);
        let mut deeper = Vec::new();
        while let Some(one) = reading.next().await {
            let (files, below) = one?;
            found.extend(files);
            deeper.extend(below);
        }
        drop(reading);
        folders = deeper;
    }
    Ok(found)
}
