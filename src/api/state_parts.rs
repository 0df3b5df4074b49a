//! Lets a handler that needs one service take only that one, as `State<Node>`.

/// Implements `FromRef<$state>` for the types of the named fields.
#[macro_export]
macro_rules! state_parts {
    ($state:ty: $($field:ident: $part:ty),+) => {$(
        impl axum::extract::FromRef<$state> for $part {
            fn from_ref(state: &$state) -> Self {
                state.$field.clone()
            }
        }
    )+};
}
