//! The second factor.

use serde_json::{Value, json};

use crate::directory::company::is_in;
use crate::support::{Answer, Api, Call, Options, PASSWORD, Person, Server, Ws};

/// An app whose clock is five minutes ahead.
pub(crate) struct Phone {
    secret: String,
    pub(crate) made: Value,
}

impl Phone {
    pub(crate) async fn enrol(person: &Person) -> Self {
        let given = person.api.send(Call::new("POST", "/api/v1/me/second-factor/secret")).await.expect(200);
        let in_the_picture: Value =
            url::Url::parse(given["uri"].as_str().unwrap()).unwrap().query_pairs().into_owned().collect();
        assert_eq!(in_the_picture, json!({"secret": given["secret"], "issuer": "Tide & Sons"}));
        let mut phone = Self { secret: given["secret"].as_str().unwrap().to_owned(), made: Value::Null };
        let enrol = async |code: &str| {
            person.api.put("/me/second-factor", json!({"secret": given["secret"], "code": code})).await
        };
        enrol("12345").await.refused(403, "second_factor_wrong");
        phone.made = enrol(&phone.code(300)).await.expect(200);
        phone
    }

    fn code(&self, ahead_seconds: i64) -> String {
        let arguments = ["--totp", "--base32", "--now", &format!("now + {ahead_seconds} seconds"), &self.secret];
        String::from_utf8(std::process::Command::new("oathtool").args(arguments).output().unwrap().stdout).unwrap()
    }

    /// The code that it is about to show.
    pub(crate) fn next(&self) -> String {
        self.code(self.made["clock_offset_seconds"].as_i64().unwrap() + 30)
    }

    pub(crate) fn recovery(&self, number: usize) -> &str {
        self.made["recovery_codes"][number].as_str().unwrap()
    }
}

pub(crate) async fn with_code(api: &Api, (username, password): (&str, &str), code: &str) -> Answer {
    api.anonymous().post("/login", json!({"username": username, "password": password, "code": code})).await
}

#[tokio::test]
async fn each_code_works_once_although_the_clocks_differ() {
    let (server, owner) = Server::start_set_up(Options::plain()).await;
    let (other_device, phone) = (owner.log_in_again().await, Phone::enrol(&owner).await);
    assert!(matches!(phone.made["clock_offset_seconds"].as_i64(), Some(270 | 300)) && !is_in(&other_device).await);
    let sign_in = async |code: &str| with_code(&owner.api, ("olga.owner", PASSWORD), code).await;
    sign_in("").await.refused(401, "second_factor_required");
    let rescue = json!({"username": "olga.owner", "password": PASSWORD, "force": false});
    server.api().post("/promotion", rescue).await.refused(401, "second_factor_required");
    for code in [&phone.next(), phone.recovery(0)] {
        with_code(&owner.api, ("olga.owner", "wrong"), code).await.refused(401, "login_failed");
        let (one, two) = tokio::join!(sign_in(code), sign_in(code));
        assert_eq!((one.status.min(two.status), one.status.max(two.status)), (200, 403));
    }
    assert_eq!(owner.api.get("/me/sign-in").await.expect(200)["recovery_codes_left"], 9);
    let new = owner.api.post("/me/second-factor/recovery-codes", json!({"code": phone.recovery(1)})).await.expect(200);
    for _ in 0..10 {
        assert_ne!(sign_in(phone.recovery(2)).await.status, 200);
    }
    sign_in("123456").await.refused(429, "rate_limited");
    owner.api.delete(&format!("/users/{}/second-factor", owner.id)).await.refused(403, "forbidden");
    owner.api.post("/me/second-factor/end", json!({"code": new["recovery_codes"][0]})).await.expect(204);
    sign_in("").await.expect(200);
}

#[tokio::test]
async fn whoever_comes_to_lack_it_does_not_stay_connected() {
    let (_server, owner) = Server::start_set_up(Options::plain()).await;
    let (member, guest) = (owner.invite("member", &[]).await, owner.invite("guest", &[]).await);
    let (mut by_rule, mut by_role) = (Ws::connect(&member.api).await, Ws::connect(&guest.api).await);
    let demand = Call::new("PUT", "/api/v1/admin/second-factor").if_match(1).json(&json!({"roles": ["member"]}));
    owner.api.send(demand).await.expect(200);
    assert_eq!(by_rule.closed().await, Some(4000));
    by_role.ask(json!({"op": "ping"})).await;
    let promote =
        Call::new("PATCH", &format!("/api/v1/users/{}", guest.id)).if_match(1).json(&json!({"role": "member"}));
    owner.api.send(promote).await.expect(200);
    assert_eq!(by_role.closed().await, Some(4000));
    assert!(Ws::try_connect(&guest.api).await.is_err());
}

#[tokio::test]
async fn a_role_demands_it_and_admins_reset_it() {
    let (server, owner) = Server::start_set_up(Options::plain()).await;
    let (mut member, guest) = (owner.invite("member", &[]).await, owner.invite("guest", &[]).await);
    let demand = Call::new("PUT", "/api/v1/admin/second-factor").if_match(1).json(&json!({"roles": ["member"]}));
    assert_eq!(owner.api.send(demand).await.expect(200)["missing"], 1);
    guest.api.get("/channels").await.expect(200);
    for at_the_shell in [false, true] {
        member.api.get("/channels").await.refused(403, "second_factor_needed");
        assert!(Ws::try_connect(&member.api).await.is_err());
        Phone::enrol(&member).await;
        member.api.get("/channels").await.expect(200);
        if at_the_shell {
            server.command(&["user", "second-factor", "reset", &member.username]).run().await.expect(0);
        } else {
            owner.api.delete(&format!("/users/{}/second-factor", member.id)).await.expect(204);
        }
        assert!(!is_in(&member).await);
        member = member.log_in_again().await;
    }
}
