//! Previews of documents and long images over the API, also of files that an earlier release has processed.

use std::path::PathBuf;

use serde_json::{Value, json};

use crate::support::files::{address, send_file};
use crate::support::{Answer, Call, Options, Person, Server, until};

const ORDERS: &[u8] = include_bytes!("../fixtures/media/office/orders.xls");
const LOCKED: &[u8] = include_bytes!("../fixtures/media/office/locked.docx");
const SCAN: &[u8] = include_bytes!("../fixtures/media/office/fax.tiff");

async fn get(person: &Person, message: &Value, rest: &str) -> Answer {
    let file = address(message["channel_id"].as_str().unwrap(), message);
    person.api.send(Call::new("GET", &format!("{file}{rest}"))).await
}

/// A file that the server derives from a message's first file.
fn derived(server: &Server, message: &Value, extension: &str) -> PathBuf {
    let id = message["files"][0]["id"].as_str().unwrap();
    server.data().join("previews").join(&id[..2]).join(format!("{id}.{extension}"))
}

/// A PNG of 600 by 2,400 pixels: red where its top is shown, blue below.
fn long_image() -> Vec<u8> {
    let image =
        image::RgbImage::from_fn(600, 2_400, |_, y| image::Rgb(if y < 750 { [255, 0, 0] } else { [0, 0, 255] }));
    let mut file = std::io::Cursor::new(Vec::new());
    image.write_to(&mut file, image::ImageFormat::Png).unwrap();
    file.into_inner()
}

#[tokio::test]
async fn a_preview_is_for_those_who_may_download_the_file() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let member = owner.invite("member", &[]).await;
    let channel = owner.channel("private", &[&member]).await;
    let text = send_file(&owner, &channel, "list.txt", b"a,b\n").await;
    let thread = owner.thread(&channel, 1).await;
    let table = send_file(&owner, &thread, "list.csv", b"a,b\n").await;
    // The second time it comes from the cache.
    for _ in 0..2 {
        let shown = get(&member, &text, "/preview").await.expect(200);
        assert_eq!(shown, json!({"kind": "text", "text": "a,b\n", "encoding": "UTF-8", "truncated": false}));
        let shown = get(&member, &table, "/preview").await.expect(200);
        assert_eq!(shown["sheets"][0]["rows"][0]["cells"], json!(["a", "b"]), "the same content under another name");
    }
    let locked = send_file(&owner, &channel, "salaries.docx", LOCKED).await;
    get(&member, &locked, "/preview").await.refused(422, "preview_encrypted");

    owner.api.delete(&format!("/channels/{channel}/members/{}", member.id)).await.expect(204);
    for message in [&text, &table] {
        get(&member, message, "/preview").await.refused(404, "channel_not_found");
        let place = format!("/channels/{}/messages/1", message["channel_id"].as_str().unwrap());
        owner.api.delete_version(&place, 1).await.expect(200);
        get(&owner, message, "/preview").await.refused(404, "file_not_found");
    }
    let cached = ["other", "table"].map(|extension| derived(&server, &text, extension));
    assert!(cached.iter().all(|path| path.exists()));
    owner.api.post("/admin/files/removal", json!({"ids": []})).await.expect(200);
    assert!(!cached.iter().any(|path| path.exists()), "a purged file leaves no preview behind");
    server.stop().await;
}

#[tokio::test]
async fn files_that_an_earlier_release_has_processed_are_read_again() {
    let (mut server, owner) = Server::start_set_up(Options::plain()).await;
    let channel = owner.channel("private", &[]).await;
    let orders = send_file(&owner, &channel, "orders.xls", ORDERS).await;
    let scan = send_file(&owner, &channel, "scan.tiff", SCAN).await;
    let long = send_file(&owner, &channel, "long.png", &long_image()).await;
    server.stop().await;
    // What release 0.1.0 recorded of them. Its search index has another format, and is rebuilt.
    std::fs::remove_dir_all(server.data().join("search")).unwrap();
    for (message, media_type, size) in
        [(&orders, "application/msword", None), (&scan, "image/tiff", None), (&long, "image/png", Some([600, 2_400]))]
    {
        let known =
            json!({"media_type": media_type, "size": size, "placeholder": [], "previews": [], "has_text": false});
        std::fs::write(derived(&server, message, "json"), known.to_string()).unwrap();
    }
    server.start_again().await;
    let owner = Person { api: server.api().with_token(owner.token()), ..owner.clone() };

    until("the spreadsheet is found by a cell", async || {
        let found = owner.api.get("/search?q=Discount").await.expect(200);
        (found["items"][0]["message"]["id"] == orders["id"]).then_some(())
    })
    .await;
    assert_eq!(get(&owner, &orders, "/preview").await.expect(200)["sheets"][0]["name"], "订单");
    let decoded = |answer: Answer| image::load_from_memory(&answer.body).unwrap().into_rgb8();
    assert_eq!(decoded(get(&owner, &scan, "?preview=1600").await).dimensions(), (48, 32));
    assert_eq!(decoded(get(&owner, &scan, "?top=true").await).dimensions(), (48, 32));
    let top = decoded(get(&owner, &long, "?top=true").await);
    assert_eq!(top.dimensions(), (600, 750));
    assert!(top.get_pixel(300, 749).0[0] > 240);
    server.stop().await;
}
