//! The OpenAPI document, with what the types of the handlers do not say: the media type of errors, and the limits that the server checks. They
//! come from `limits`, so that the description never says another number than the rules.

use holdfast_services::realtime::LiveEvent;
use utoipa::Number;
use utoipa::openapi::path::{Operation, Parameter, ParameterBuilder, ParameterIn, PathItem};
use utoipa::openapi::schema::{ArrayItems, Object, ObjectBuilder, Schema, SchemaFormat, Type};
use utoipa::openapi::security::{HttpAuthScheme, HttpBuilder, SecurityScheme};
use utoipa::openapi::{OpenApi, RefOr, Required};
use utoipa::{PartialSchema as _, ToSchema as _};

use crate::limits;

/// A decimal number of 64 bits, as ids are written.
const ID: &str = "^[0-9]{1,20}$";

/// What a field of a request may hold.
enum Bound {
    /// Characters.
    Chars(usize, usize),
    /// A number.
    Between(u64, u64),
    /// Items of a list.
    Items(usize),
    /// A text of this form.
    Form(&'static str),
    /// A UUID.
    Uuid,
}

/// The bound of a field, by its name: the same name means the same thing in every request.
fn bound_of(schema: &str, field: &str) -> Option<Bound> {
    Some(match field {
        // What somebody has already is not judged by today's rules, and a file's password is not ours.
        "username" | "password" if matches!(schema, "Login" | "CertificateBody") => return None,
        "username" => Bound::Chars(2, limits::USERNAME_CHARS_MAX),
        "password" | "new_password" => Bound::Chars(limits::PASSWORD_CHARS_MIN, limits::PASSWORD_CHARS_MAX),
        "display_name" => Bound::Chars(1, limits::DISPLAY_NAME_CHARS_MAX),
        "name" if matches!(schema, "ChannelCreate" | "ChannelUpdate") => {
            Bound::Chars(1, limits::CHANNEL_NAME_CHARS_MAX)
        }
        "topic" => Bound::Chars(0, limits::TOPIC_CHARS_MAX),
        "organisation" => Bound::Chars(1, limits::ORGANISATION_CHARS_MAX),
        // Empty for a person: that of the organisation.
        "time_zone" if schema.starts_with("Notice") || schema.contains("Card") => {
            Bound::Chars(0, limits::TIME_ZONE_CHARS_MAX)
        }
        "time_zone" => Bound::Chars(1, limits::TIME_ZONE_CHARS_MAX),
        "locale" => Bound::Form("^(en|zh-CN)?$"),
        "default_locale" => Bound::Form("^(en|zh-CN)$"),
        "body" if schema == "DraftBody" => Bound::Chars(0, limits::MESSAGE_BYTES_MAX),
        // In bytes, so no text with more characters is taken.
        "body" => Bound::Chars(1, limits::MESSAGE_BYTES_MAX),
        "client_id" => Bound::Uuid,
        "expires_in_seconds" => Bound::Between(limits::INVITE_SECONDS_MIN, limits::INVITE_SECONDS_MAX),
        "uses_max" => Bound::Between(1, limits::INVITE_USES_MAX.into()),
        "session_days" => Bound::Between(1, limits::SESSION_DAYS_MAX.into()),
        "member_ids" => Bound::Items(limits::CHANNEL_FIRST_MEMBERS_MAX),
        "channel_ids" if schema == "InviteCreate" => Bound::Items(limits::INVITE_CHANNELS_MAX),
        "channel_ids" if schema == "PeopleImport" => Bound::Items(limits::IMPORT_CHANNELS_MAX),
        _ if field.ends_with("_id") => Bound::Form(ID),
        _ => return None,
    })
}

/// Completes the description.
fn complete(api: &mut OpenApi) {
    let of_other = api.paths.paths.iter_mut().filter(|(path, _)| path.starts_with("/api/v1/admin/"));
    for get in of_other.filter_map(|(_, item)| item.get.as_mut()) {
        get.parameters.get_or_insert_default().push(node());
    }
    let mut requests = Vec::new();
    for operation in api.paths.paths.values_mut().flat_map(operations) {
        name_media_types(operation);
        operation.parameters.iter_mut().flatten().for_each(bound_parameter);
        let contents = operation.request_body.iter().flat_map(|body| body.content.values());
        requests.extend(contents.filter_map(|content| match &content.schema {
            Some(RefOr::Ref(reference)) => reference.ref_location.rsplit('/').next().map(str::to_owned),
            _ => None,
        }));
    }
    let Some(components) = &mut api.components else { return };
    for name in requests {
        let Some(RefOr::T(Schema::Object(schema))) = components.schemas.get_mut(&name) else { continue };
        for (field, property) in &mut schema.properties {
            if let (Some(bound), RefOr::T(property)) = (bound_of(&name, field), property) {
                apply(&bound, property);
            }
        }
    }
}

/// What every route takes that tells of a node: see `holdfast_api::peer_forwarding`.
fn node() -> Parameter {
    let number = ObjectBuilder::new().schema_type(Type::Integer).minimum(Some(1_u32)).build();
    ParameterBuilder::new()
        .name("node")
        .parameter_in(ParameterIn::Query)
        .required(Required::False)
        .description(Some("The data node of the pair or cluster that is to answer; absent: the one that is asked"))
        .schema(Some(Schema::Object(number)))
        .build()
}

fn operations(item: &mut PathItem) -> impl Iterator<Item = &mut Operation> {
    [&mut item.get, &mut item.post, &mut item.put, &mut item.patch, &mut item.delete].into_iter().flatten()
}

/// Errors are sent as RFC 9457 says, and clients choose how to read an answer by its media type.
fn name_media_types(operation: &mut Operation) {
    for (status, response) in &mut operation.responses.responses {
        let RefOr::T(response) = response else { continue };
        if status.starts_with(['4', '5'])
            && let Some(content) = response.content.swap_remove("application/json")
        {
            response.content.insert("application/problem+json".to_owned(), content);
        }
    }
}

fn bound_parameter(parameter: &mut Parameter) {
    let bound = match parameter.name.as_str() {
        "limit" => Bound::Between(1, limits::PAGE_ITEMS_MAX as u64),
        // Letters, as the server makes them.
        "request_id" => return,
        "If-Match" => Bound::Form("^\"?[0-9]{1,20}\"?$"),
        name if name.ends_with("_id") => Bound::Form(ID),
        _ => return,
    };
    if let Some(RefOr::T(schema)) = &mut parameter.schema {
        apply(&bound, schema);
    }
}

fn apply(bound: &Bound, schema: &mut Schema) {
    let number = |value: u64| Some(Number::UInt(usize::try_from(value).unwrap_or(usize::MAX)));
    match (bound, schema) {
        (Bound::Items(most), Schema::Array(array)) => {
            array.max_items = Some(*most);
            if let ArrayItems::RefOrSchema(items) = &mut array.items
                && let RefOr::T(Schema::Object(item)) = &mut **items
            {
                item.pattern = Some(ID.to_owned());
            }
        }
        (bound, Schema::Object(object)) => {
            let object: &mut Object = object;
            match bound {
                Bound::Chars(least, most) => (object.min_length, object.max_length) = (Some(*least), Some(*most)),
                Bound::Between(least, most) => (object.minimum, object.maximum) = (number(*least), number(*most)),
                Bound::Form(pattern) => object.pattern = Some((*pattern).to_owned()),
                Bound::Uuid => object.format = Some(SchemaFormat::Custom("uuid".to_owned())),
                Bound::Items(_) => {}
            }
        }
        _ => {}
    }
}

/// The API's description, from its handlers. The server hands out the copy that `make fix` writes and a test compares, so that it
/// does not build the description at run time.
#[must_use]
pub fn openapi() -> utoipa::openapi::OpenApi {
    let routes = holdfast_api::routes::openapi().merge_from(crate::routes::router::<true>().into_openapi());
    let mut api = OpenApi::default().nest("/api/v1", routes);
    api.info = utoipa::openapi::InfoBuilder::new()
        .title("Holdfast")
        .version("v1")
        .description(Some(
            "Ids are strings of decimal digits. Times are Unix milliseconds. Errors are RFC 9457 problem+json with a \
             stable code. Unknown fields are refused. The WebSocket is described in docs/API.md.",
        ))
        .license(Some(utoipa::openapi::License::new("Apache-2.0")))
        .build();
    for (path, item) in &mut api.paths.paths {
        name_operations(path, item);
    }
    let scheme = HttpBuilder::new().scheme(HttpAuthScheme::Bearer).build();
    let mut live = vec![(LiveEvent::name().into_owned(), LiveEvent::schema())];
    LiveEvent::schemas(&mut live);
    let components = api.components.get_or_insert_default();
    components.schemas.extend(live);
    components.add_security_scheme("bearer", SecurityScheme::Http(scheme));
    complete(&mut api);
    api
}

/// Gives each operation an id of its own, from its method and path: handlers of different records share names.
fn name_operations(path: &str, item: &mut utoipa::openapi::PathItem) {
    let words = path.trim_start_matches("/api/v1/").replace(['{', '}'], "").replace(['/', '.'], "_");
    let operations = [
        ("get", &mut item.get),
        ("post", &mut item.post),
        ("put", &mut item.put),
        ("patch", &mut item.patch),
        ("delete", &mut item.delete),
    ];
    for (method, operation) in operations {
        if let Some(operation) = operation {
            operation.operation_id = Some(format!("{method}_{words}"));
        }
    }
}
