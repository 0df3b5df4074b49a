//! The state of a node that changes while a job reads it.

use std::cell::RefCell;
use std::ops::RangeInclusive;

use holdfast::core::keys::Key;
use holdfast::core::rows::Value;
use holdfast::core::sites::Read;
use holdfast::core::view::{Direction, View};

use super::node::Node;

pub(crate) struct Live<'a, T, F>(&'a RefCell<T>, F);

impl<T, F: Fn(&T) -> &Node> View for Live<'_, T, F> {
    fn get(&self, key: &Key) -> Read<Option<Value>> {
        self.1(&self.0.borrow()).view.get(key)
    }

    fn scan(&self, range: RangeInclusive<Key>, direction: Direction, limit: usize) -> Read<Vec<(Key, Value)>> {
        self.1(&self.0.borrow()).view.scan(range, direction, limit)
    }
}

pub(crate) fn live<T, F: Fn(&T) -> &Node>(cell: &RefCell<T>, node: F) -> Live<'_, T, F> {
    Live(cell, node)
}
