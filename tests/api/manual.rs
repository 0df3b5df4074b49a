//! The manual inside the program: in the browser's language, for everybody, with nothing from elsewhere.

use crate::support::{Call, Options, Server};

#[tokio::test]
async fn the_manual_is_there_in_the_browsers_language() {
    let mut server = Server::start(Options::plain()).await;
    let api = server.api();
    let ask =
        async |path: &str, languages: &str| api.send(Call::new("GET", path).header("accept-language", languages)).await;
    for (path, languages, to) in [
        ("/manual", "zh-CN,zh;q=0.9,en;q=0.8", "/manual/zh-CN/"),
        ("/manual/", "fr, en;q=0.5", "/manual/en/"),
        ("/manual/alarms.html", "zh", "/manual/zh-CN/alarms.html"),
        ("/manual/en", "zh", "/manual/en/"),
    ] {
        let answer = ask(path, languages).await;
        assert_eq!((answer.status, answer.header("location")), (302, to), "{path}");
    }
    for (path, part) in [
        ("/manual/en/", "<html lang=\"en\">"),
        ("/manual/zh-CN/", "<html lang=\"zh-CN\">"),
        ("/manual/zh-CN/alarms.html", "id=\"disk_full\""),
        ("/manual/zh-CN/operations.html", "id=\"reset-a-password\""),
    ] {
        let page = ask(path, "").await;
        assert_eq!((page.status, page.header("content-type")), (200, "text/html; charset=utf-8"), "{path}");
        assert!(page.header("content-security-policy").starts_with("default-src 'none'"), "{path}");
        assert!(page.text().contains(part), "{path} has no {part}");
    }
    assert_eq!(ask("/manual/manual.css", "").await.header("content-type"), "text/css; charset=utf-8");
    for path in ["/manual/nothing.html", "/manual/en/nothing.html", "/manual/en/nothing/", "/manual/de/"] {
        assert_eq!(ask(path, "").await.status, 404, "{path}");
    }
    // What only begins like it is a page of the client.
    assert!(ask("/manuals", "").await.text().contains("id=\"root\""));
    server.stop().await;
}
