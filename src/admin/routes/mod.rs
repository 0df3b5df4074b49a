//! The admin routes, grouped by area.

pub(crate) mod backup;
pub(crate) mod compliance;
pub(crate) mod first_run;
pub(crate) mod monitoring;
pub(crate) mod organisation;
pub(crate) mod replication;
pub(crate) mod sites;
pub(crate) mod system;

use std::sync::LazyLock;

use utoipa_axum::router::OpenApiRouter;

use crate::AdminState;

/// The admin routes below `/api/v1` that OpenAPI describes.
pub(crate) fn router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    every_node_router::<DESCRIBED>()
        .merge(backup::router::<DESCRIBED>())
        .merge(compliance::router::<DESCRIBED>())
        .merge(first_run::router::<DESCRIBED>())
        .merge(monitoring::router::<DESCRIBED>())
        .merge(organisation::router::<DESCRIBED>())
        .merge(replication::router::<DESCRIBED>())
        .merge(sites::router::<DESCRIBED>())
        .merge(system::router::<DESCRIBED>())
}

/// The routes that a standby serves in full: those about the pair itself, and about what each node has of its own.
fn every_node_router<const DESCRIBED: bool>() -> OpenApiRouter<AdminState> {
    replication::every_node_router::<DESCRIBED>()
        .merge(monitoring::every_node_router::<DESCRIBED>())
        .merge(system::every_node_router::<DESCRIBED>())
}

/// Whether a node that is not active serves this route also where it changes something. `path` is the matched one.
pub(crate) fn is_of_every_node(path: &str) -> bool {
    static PATHS: LazyLock<Vec<String>> = LazyLock::new(|| {
        let described = every_node_router::<false>().into_openapi().paths.paths;
        described.into_keys().map(|path| format!("/api/v1{path}")).collect()
    });
    PATHS.iter().any(|known| known == path)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_standby_carries_out_what_is_about_the_pair_or_its_own_log_and_nothing_else() {
        let all = router::<false>().into_openapi().paths.paths.into_keys().map(|path| format!("/api/v1{path}"));
        let answered: Vec<String> = all.filter(|path| is_of_every_node(path)).collect();
        let own = [
            "cluster",
            "cluster/conversion",
            "cluster/copies",
            "cluster/drain",
            "cluster/invitations",
            "cluster/invitations/{invitation_id}",
            "cluster/preferred-zone",
            "cluster/recovery",
            "cluster/remove",
            "cluster/transfer",
            "cluster/upstreams",
            "cluster/zone",
            "files/check",
            "log/check",
            "pair/invitations",
            "pair/members/{number}",
            "pair/promotion",
            "pair/switchover",
        ];
        let updates = ["update", "update/accept", "update/back", "update/bundle", "update/look"];
        let own = own.into_iter().chain(updates).map(|path| format!("/api/v1/admin/{path}"));
        assert_eq!(answered, own.chain(["/api/v1/promotion".to_owned()]).collect::<Vec<_>>());
    }
}
