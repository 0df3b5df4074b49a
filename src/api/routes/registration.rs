//! Registers handlers with a router, or their descriptions with the OpenAPI document, with little generic code per handler.

use std::sync::Arc;

use axum::extract::Request;
use axum::handler::Handler;
use axum::response::Response;
use axum::routing::MethodFilter;
use futures_util::future::BoxFuture;
use utoipa::__dev::{SchemaReferences, Tags};
use utoipa::openapi::HttpMethod;
use utoipa_axum::router::UtoipaMethodRouter;

/// The handlers of one path, or their OpenAPI description where the caller's `DESCRIBED` is true. The server never builds the
/// description, so the linker drops that code.
#[macro_export]
macro_rules! routes {
    ($($file:ident::$handler:ident),+) => {{
        use $crate::routes::registration::{BoxedHandler, add_description, add_handler};
        let mut routes = utoipa_axum::router::UtoipaMethodRouter::default();
        $(utoipa_axum::paste! {
            if DESCRIBED {
                add_description::<$file::[<__path_ $handler>], _>(&mut routes);
            } else {
                let path = <$file::[<__path_ $handler>] as utoipa::Path>::path();
                let methods = <$file::[<__path_ $handler>] as utoipa::Path>::methods();
                add_handler(&mut routes, path, &methods, BoxedHandler::new($file::$handler));
            }
        })+
        routes
    }};
}

type ResponseFuture = BoxFuture<'static, Response>;

/// A handler whose type is erased, so that axum's service wrappers are compiled once per state and not once per handler.
#[derive(Clone)]
pub struct BoxedHandler<S>(Arc<dyn Fn(Request, S) -> ResponseFuture + Send + Sync>);

impl<S> BoxedHandler<S> {
    /// Wraps an async function. axum boxes its future already, so a request needs no further allocation.
    pub fn new<T>(handler: impl Handler<T, S, Future = ResponseFuture>) -> Self {
        Self(Arc::new(move |request, state| handler.clone().call(request, state)))
    }
}

impl<S: Clone + 'static> Handler<(), S> for BoxedHandler<S> {
    type Future = ResponseFuture;

    fn call(self, request: Request, state: S) -> ResponseFuture {
        (self.0)(request, state)
    }
}

/// Adds a handler for these methods of a path.
pub fn add_handler<S: Clone + Send + Sync + 'static>(
    (_, paths, router): &mut UtoipaMethodRouter<S>,
    path: String,
    methods: &[HttpMethod],
    handler: BoxedHandler<S>,
) {
    paths.paths.entry(path).or_default();
    let filters = methods.iter().map(utoipa_axum::PathItemExt::to_method_filter);
    *router = std::mem::take(router).on(filters.reduce(MethodFilter::or).expect("a handler has a method"), handler);
}

/// Adds the operation and the schemas that `#[utoipa::path]` generated as `P`.
pub fn add_description<P: utoipa::Path + Tags<'static> + SchemaReferences, S>(
    (schemas, paths, _): &mut UtoipaMethodRouter<S>,
) {
    P::schemas(schemas);
    let mut operation = P::operation();
    for tag in P::tags() {
        operation.tags.get_or_insert_default().push(tag.to_owned());
    }
    paths.add_path_operation(P::path(), P::methods(), operation);
}
