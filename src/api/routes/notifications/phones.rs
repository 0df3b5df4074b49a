//! Phones, and how one wants to be notified.

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use holdfast_base::blobs::BlobHash;
use holdfast_base::tokens::{TokenKind, new_token, token_hash};
use holdfast_core::chat::{Reply, forms, notices, sessions};
use holdfast_core::command::{Command, CreateSession, UpdatePhoneRules};
use holdfast_core::ids::{SessionId, UserId};
use holdfast_core::keys::Key;
use holdfast_core::refusal::RefusalCode;
use holdfast_core::rows::{self, NoticeWishes, PhoneRules, Shows};
use holdfast_core::view::{Direction, ViewExt as _};
use holdfast_services::notifications::mail;
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;

use crate::extract::{Admin, Auditor, Authed, CameBy, IfMatch, Json, Params};
use crate::routes::attachments::files::Reader;
use crate::routes::attachments::pictures::PictureParams;
use crate::routes::conversations::channels::refused;
use crate::serve_file::{Served, serve};
use crate::{ApiError, App, Problem, expect_reply};

/// A phone: a session that may only listen.
#[derive(Serialize, ToSchema)]
pub(crate) struct Phone {
    /// The session's id.
    id: String,
    user_id: String,
    username: String,
    display_name: String,
    device: String,
    created_ms: u64,
    /// It listens at this node, or at any node of a cluster.
    connected: bool,
    /// When it last did, in Unix milliseconds; null: not since the server started.
    heard_ms: Option<u64>,
}

fn phones_among<'a>(app: &App, sessions: impl Iterator<Item = &'a rows::Session>) -> Result<Vec<Phone>, ApiError> {
    let phone = |row: &rows::Session| {
        let user = app.node.projection().row::<rows::User>(Key::User(UserId(row.user)))?.unwrap_or_default();
        let (connected, heard_ms) = app.phones.heard(UserId(row.user), SessionId(row.id));
        let (id, user_id, device) = (row.id.to_string(), row.user.to_string(), row.device.clone());
        let (username, display_name) = (user.username.clone(), user.display_name.clone());
        Ok(Phone { id, user_id, username, display_name, device, created_ms: row.created_ms, connected, heard_ms })
    };
    sessions.filter(|row| row.is_phone()).map(phone).collect()
}

/// The file of the app.
#[derive(Serialize, ToSchema)]
pub(crate) struct PhoneApp {
    name: String,
    bytes: u64,
}

fn app_in(rules: &PhoneRules) -> Option<PhoneApp> {
    rules.app.as_ref().map(|file| PhoneApp { name: file.name.clone(), bytes: file.bytes })
}

/// How one is notified while no page is open.
#[derive(Serialize, ToSchema)]
pub(crate) struct OwnNotices {
    /// The organisation has turned phones on.
    phones_on: bool,
    shows: Shows,
    app: Option<PhoneApp>,
    phones: Vec<Phone>,
    /// The organisation has turned mail on.
    mail_on: bool,
    /// How long a message is unread before a mail tells of it.
    mail_after_seconds: u32,
    /// Where mail may go.
    mail_domains: Vec<String>,
    /// Where one's own would go; empty: nowhere.
    mail_address: String,
    wishes: NoticeWishes,
}

/// How one is notified while no page is open.
#[utoipa::path(get, path = "/me/notices", tag = "phones", security(("bearer" = [])),
    responses((status = 200, body = OwnNotices), (status = "4XX", body = Problem)))]
pub(crate) async fn own(State(app): State<App>, user: Authed) -> Result<axum::Json<OwnNotices>, ApiError> {
    let view = app.node.projection();
    let (rules, mail) = (notices::phone_rules(view)?, &notices::mail_rules(view)?.settings);
    Ok(axum::Json(OwnNotices {
        phones_on: rules.on,
        shows: rules.shows(),
        app: app_in(&rules),
        phones: phones_among(&app, sessions::of_user(view, user.id())?.iter().map(AsRef::as_ref))?,
        mail_on: mail.on,
        mail_after_seconds: mail.after_seconds,
        mail_domains: mail.domains.clone(),
        mail_address: mail::address_of(view, mail, &user.identity.user)?
            .map(|address| address.to_string())
            .unwrap_or_default(),
        wishes: (*notices::wishes(view, user.id())?).clone(),
    }))
}

#[derive(Deserialize)]
pub(crate) struct Wishes(#[serde(deserialize_with = "crate::extract::object")] NoticeWishes);

/// Says how one wants to be notified.
#[utoipa::path(put, path = "/me/notices", tag = "phones", request_body = NoticeWishes, security(("bearer" = [])),
    responses((status = 200, body = OwnNotices), (status = "4XX", body = Problem)))]
pub(crate) async fn wish(
    State(app): State<App>,
    user: Authed,
    Json(body): Json<Wishes>,
) -> Result<axum::Json<OwnNotices>, ApiError> {
    let Wishes(mut wishes) = body;
    let wrong = |code, expected| ApiError::from(forms::FormError { code, expected });
    if wishes.quiet_from.max(wishes.quiet_to) >= 1_440 {
        return Err(ApiError::invalid_body("a minute of the day is 0 to 1439".to_owned()));
    }
    if !wishes.time_zone.is_empty() && jiff::tz::TimeZone::get(&wishes.time_zone).is_err() {
        return Err(wrong("invalid_time_zone", "an IANA name such as Asia/Shanghai"));
    }
    wishes.mail_address =
        match mail::allowed(&notices::mail_rules(app.node.projection())?.settings, &wishes.mail_address) {
            Some(address) => address.to_string(),
            None if wishes.mail_address.trim().is_empty() => String::new(),
            None => return Err(wrong("invalid_mail_address", "an address in one of the organisation's domains")),
        };
    app.act(user.caller(), Command::SetNoticeWishes(wishes)).await?;
    app.wake_phones(Some(user.id()));
    own(State(app), user).await
}

/// A phone to be notified.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PhoneBody {
    /// What it is called among the devices.
    device: String,
}

/// What is told of a phone once.
#[derive(Serialize, ToSchema)]
pub(crate) struct PhoneMade {
    /// The session's id.
    id: String,
    /// What the app subscribes by: one for each node of a pair that has no common address. The topic in them is a secret.
    links: Vec<String>,
}

/// Makes the topic of a phone. It is ended like any session.
#[utoipa::path(post, path = "/me/phones", tag = "phones", request_body = PhoneBody, security(("bearer" = [])),
    responses((status = 201, body = PhoneMade), (status = "4XX", body = Problem)))]
pub(crate) async fn add(
    State(app): State<App>,
    user: Authed,
    CameBy(asked): CameBy,
    Json(body): Json<PhoneBody>,
) -> Result<(StatusCode, axum::Json<PhoneMade>), ApiError> {
    let topic = new_token(TokenKind::Phone).map_err(ApiError::internal)?;
    let (token_hash, device) = (token_hash(&topic).to_vec().into(), forms::device(&body.device));
    let made = app
        .act(
            user.caller(),
            Command::CreateSession(CreateSession { user: user.id().0, token_hash, device, phone: true }),
        )
        .await?;
    let id = expect_reply!(made, Reply::Session(session) => session.id.to_string())?;
    let (here, nodes) = (app.reach.for_people(asked.as_ref()).to_string(), app.face.nodes());
    let is_common = app.reach.told().is_some() && !nodes.contains(&here);
    // Every node of a cluster serves, so a phone that listened at each would ring several times.
    let mut sites = if is_common || nodes.len() < 2 || app.node.is_clustered() { vec![here] } else { nodes.to_vec() };
    sites.dedup();
    let link = |site: &String| {
        let (scheme, host) = site.split_once("://").unwrap_or_default();
        format!("ntfy://{host}/{topic}?display=Holdfast{}", if scheme == "http" { "&secure=false" } else { "" })
    };
    Ok((StatusCode::CREATED, axum::Json(PhoneMade { id, links: sites.iter().map(link).collect() })))
}

/// The file of the app.
#[utoipa::path(get, path = "/phones/app", tag = "phones", params(PictureParams), security(("bearer" = [])),
    responses((status = 200, content_type = "application/vnd.android.package-archive"), (status = "4XX", body = Problem)))]
pub(crate) async fn download(
    State(app): State<App>,
    _reader: Reader,
    Params(_params): Params<PictureParams>,
    headers: HeaderMap,
) -> Result<Response, ApiError> {
    const APK: &str = "application/vnd.android.package-archive";
    let file =
        notices::phone_rules(app.node.projection())?.app.clone().ok_or_else(|| refused(RefusalCode::FileNotFound))?;
    let hash = BlobHash(file.hash.as_ref().try_into().map_err(ApiError::internal)?);
    app.files.fetch_for_reader(hash, file.bytes).await?;
    let served = Served { hash, name: &file.name, media_type: APK, download: true };
    let file = app.files.read_with_repair((hash, file.bytes), || serve(app.files.blobs(), &served, &headers)).await?;
    // A newer one has the same address.
    Ok(axum::response::IntoResponse::into_response(([("cache-control", "no-cache")], file)))
}

/// What the organisation says of phones, and which there are.
#[derive(Serialize, ToSchema)]
pub(crate) struct Phones {
    /// For `If-Match`.
    version: u64,
    on: bool,
    shows: Shows,
    app: Option<PhoneApp>,
    items: Vec<Phone>,
}

fn all(app: &App) -> Result<axum::Json<Phones>, ApiError> {
    let (view, every) = (app.node.projection(), Key::Session(SessionId(0))..=Key::Session(SessionId(u64::MAX)));
    let (rules, sessions) =
        (notices::phone_rules(view)?, view.rows::<rows::Session>(every, Direction::Up, usize::MAX)?);
    let items = phones_among(app, sessions.iter().map(|(_, row)| &**row))?;
    Ok(axum::Json(Phones { version: rules.version, on: rules.on, shows: rules.shows(), app: app_in(&rules), items }))
}

/// What the organisation says of phones, and which there are.
#[utoipa::path(get, path = "/admin/phones", tag = "phones", security(("bearer" = [])),
    responses((status = 200, body = Phones), (status = "4XX", body = Problem)))]
pub(crate) async fn list(State(app): State<App>, _auditor: Auditor) -> Result<axum::Json<Phones>, ApiError> {
    app.look(all).await
}

/// Whether and how phones are to be notified.
#[derive(Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct PhonesBody {
    on: bool,
    shows: Shows,
    /// The id of a complete upload of one's own. Empty: no file; absent: the one that is there.
    app: Option<String>,
}

/// Says whether and how phones are notified.
#[utoipa::path(put, path = "/admin/phones", tag = "phones", request_body = PhonesBody, security(("bearer" = [])),
    params(("If-Match" = String, Header, description = "The version in quotes")),
    responses((status = 200, body = Phones), (status = "4XX", body = Problem)))]
pub(crate) async fn update(
    State(app): State<App>,
    Admin(caller): Admin,
    IfMatch(version): IfMatch,
    Json(body): Json<PhonesBody>,
) -> Result<axum::Json<Phones>, ApiError> {
    let file = match body.app {
        None => notices::phone_rules(app.node.projection())?.app.clone(),
        Some(upload) if upload.is_empty() => None,
        Some(upload) => app.files.take(caller.user(), &[upload]).await?.pop(),
    };
    if file.as_ref().is_some_and(|file| !file.name.to_lowercase().ends_with(".apk")) {
        return Err(ApiError::new(
            StatusCode::UNPROCESSABLE_ENTITY,
            "not_an_app",
            "An Android app's file name must end with .apk.",
        ));
    }
    let rules = PhoneRules { version, on: body.on, shows: body.shows.into(), app: file };
    app.change((caller, Command::UpdatePhoneRules(UpdatePhoneRules { rules })), all)
        .await
        .inspect(|_| app.wake_phones(None))
}
