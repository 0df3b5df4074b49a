//! A bounded list of changes for one consumer. After an overflow the consumer has to check everything.

use parking_lot::Mutex;

/// Holds fewer than `MAX` items.
#[derive(Debug)]
pub struct ChangeList<T, const MAX: usize>(Mutex<Vec<T>>);

impl<T, const MAX: usize> Default for ChangeList<T, MAX> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T, const MAX: usize> ChangeList<T, MAX> {
    /// Appends changes.
    pub fn note(&self, changes: impl IntoIterator<Item = T>) {
        let mut list = self.0.lock();
        let space = MAX - list.len();
        list.extend(changes.into_iter().take(space));
    }

    /// Empties the list; `None`: it was full, so some changes are missing.
    pub fn take(&self) -> Option<Vec<T>> {
        let list = std::mem::take(&mut *self.0.lock());
        (list.len() < MAX).then_some(list)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_overflow_is_reported_once() {
        let list = ChangeList::<u8, 3>::default();
        list.note([1, 2]);
        assert_eq!(list.take(), Some(vec![1, 2]));
        list.note([3, 4, 5, 6]);
        list.note([7]);
        assert_eq!([list.take(), list.take()], [None, Some(Vec::new())]);
    }
}
