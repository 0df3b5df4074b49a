//! The web client at two sites.

use crate::support::sites::{Site, texts};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn pages_at_two_sites_share_pictures_and_links() {
    let (first, owner, channel) = Site::first().await;
    let second = first.linked("Guangzhou").await;
    let there = second.sign_in(&owner).await;
    first.cut(&second).await;
    owner.say(&channel, "north").await;
    there.say(&channel, "south").await;
    second.dial(&first).await;
    texts(&there, &channel, 3).await;
    let (urls, tokens) =
        (format!("{} {}", first.server.url(), second.server.url()), format!("{} {}", owner.token(), there.token()));
    let variables = [("HOLDFAST_URLS", &*urls), ("HOLDFAST_TOKENS", &tokens), ("HOLDFAST_CHANNEL", &channel)];
    tokio::task::block_in_place(|| super::run_script("sites.mjs", &variables, || {}));
}

#[test]
fn pages_go_on_at_another_site_and_return() {
    super::with_own_servers("site-takeover.mjs", 9);
}

#[test]
fn an_admin_manages_sites_and_the_feed_in_the_console() {
    super::with_own_servers("sites-console.mjs", 10);
}

#[test]
fn pages_go_on_through_the_loss_and_rebuild_of_a_data_centre() {
    super::with_own_servers("disaster.mjs", 16);
}

#[test]
fn a_bookmark_opens_while_its_server_is_down() {
    super::with_own_servers("bookmark.mjs", 6);
}
