//! A restore on a spare machine changes nothing of the original.

use super::*;

/// A restore that gave no answer, and has backed up after it erased a person.
async fn spare_that_erases(office: &Office, person: &Person) -> (Server, Person) {
    let data = office.place.path().join("spare");
    restore(&office.folder(), &data).run().await.expect(0);
    let spare = Server::start(options().data(&data)).await;
    let tester = office.sign_in(&spare).await;
    let request =
        run(&spare, &format!("--json retention erase {} --delete-messages --reason Test", person.username)).await;
    let request: Value = serde_json::from_str(&request).unwrap();
    run(&spare, &format!("retention approve {}", request["id"].as_str().unwrap())).await;
    tester.until_texts(&office.channel, &["first"]).await;
    back_up_on(&tester.api, "disk", false).await;
    (spare, tester)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_spare_that_gives_no_answer_backs_up_beside_the_original_and_changes_nothing_of_it() {
    let office = Office::open().await;
    let anna = office.owner.invite("member", &[&office.channel]).await;
    anna.say(&office.channel, "Anna's").await;
    let shared = office.back_up(false).await;
    let (spare, tester) = spare_that_erases(&office, &anna).await;
    tester.say(&office.channel, "test").await;
    office.say("production").await;
    let both = moment().await;
    office.back_up(false).await;
    back_up_on(&tester.api, "disk", true).await;
    run(&spare, "backup prune disk").await;
    assert!(tester.finding("restore_unconfirmed").await.is_some());
    drop(spare);

    assert!(office.keeps(&shared).await);
    for more in [&[][..], &["--to-time", &both]] {
        assert_eq!(office.restored(more).await.unwrap(), ["first", "Anna's", "production"], "{more:?}");
    }
    let copy = office.history("restored_copy").await;
    assert_eq!((office.alarms().await, &copy["backups"]), (vec!["backup_other_history".to_owned()], &json!(1)));
    assert_eq!(office.restored(&["--history", copy["id"].as_str().unwrap()]).await.unwrap(), ["first", "test"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_spare_is_told_from_the_first() {
    let office = Office::open().await;
    for name in ["one", "two"] {
        office.say(name).await;
        office.back_up(true).await;
        let (last, data) = (office.back_up(true).await, office.place.path().join(name));
        restore(&office.folder(), &data).run().await.expect(0);
        let spare = Server::start(options().data(&data)).await;
        run(&spare, "backup set --keep-hourly 0").await;
        for _ in 0..2 {
            office.sign_in(&spare).await.say(&office.channel, "test").await;
            run(&spare, "backup now").await;
        }
        assert!(office.sign_in(&spare).await.finding("restore_unconfirmed").await.is_some(), "{name}");
        run(&spare, "backup now --full").await;
        run(&spare, "backup prune disk").await;
        assert!(office.folder().join(format!("manifests/{last}.json")).exists(), "{name}");
        drop(spare);
        for _ in 0..20 {
            office.say("production").await;
        }
        office.back_up(false).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_erasure_of_a_spare_does_not_reach_a_later_replacement_of_the_original() {
    let mut office = Office::open().await;
    let anna = office.owner.invite("member", &[&office.channel]).await;
    anna.say(&office.channel, "Anna's").await;
    office.back_up(false).await;
    let original = office.history("current").await;
    drop(spare_that_erases(&office, &anna).await);
    office.go_back(&["--history", original["id"].as_str().unwrap(), "--replace-original"]).await;
    office.back_up(false).await;
    assert_eq!(office.restored(&[]).await.unwrap(), ["first", "Anna's"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_later_erasure_on_a_running_spare_does_not_reach_the_restored_original() {
    let mut office = Office::open().await;
    let anna = office.owner.invite("member", &[&office.channel]).await;
    let other = office.owner.invite("member", &[]).await;
    anna.say(&office.channel, "Anna's").await;
    let last = office.back_up(false).await;
    let data = office.place.path().join("spare");
    restore(&office.folder(), &data).run().await.expect(0);
    let spare = Server::start(options().data(&data)).await;
    let tester = office.sign_in(&spare).await;
    crate::api::discovery::erase(&tester, &other.id, true).await;
    back_up_on(&tester.api, "disk", false).await;
    office.go_back(&["--replace-original", "--backup", &last]).await;
    crate::api::discovery::erase(&tester, &anna.id, true).await;
    back_up_on(&tester.api, "disk", false).await;
    office.back_up(false).await;
    let erasures = run(&office.server, "--json retention erasures").await;
    assert!(erasures.contains(&other.id) && !erasures.contains(&anna.id), "{erasures}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_running_spare_gets_a_later_hold_of_the_original() {
    let office = Office::open().await;
    office.back_up(false).await;
    let data = office.place.path().join("spare");
    restore(&office.folder(), &data).run().await.expect(0);
    let spare = Server::start(options().data(&data)).await;
    let tester = office.sign_in(&spare).await;
    back_up_on(&tester.api, "disk", false).await;
    run(&office.server, &format!("hold place Case --channel {}", office.channel)).await;
    let has_hold = async || {
        // The server looks more often at targets whose status is being read.
        tester.api.get("/admin/backups").await.expect(200);
        run(&spare, "hold").await.contains("Case").then_some(())
    };
    until("the spare has the hold", has_hold).await;
}
