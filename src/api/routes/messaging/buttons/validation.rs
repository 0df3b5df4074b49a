//! Checks the buttons that a bot defines, and the values that a user enters. Each error names the button or field.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use axum::http::StatusCode;
use holdfast_core::chat::buttons::{Button, DATA_KEY, FormField, FormFieldType, MessageActions};
use holdfast_core::chat::{bots, forms};
use holdfast_core::machine::has_fourth_rules;
use holdfast_core::refusal::RefusalCode;
use serde_json::{Map, Value};

use crate::extract::Authed;
use crate::limits::{
    BUTTON_USERS_MAX, BUTTONS_MAX, FORM_FIELDS_MAX, FORM_OPTIONS_MAX, FORM_VALUE_CHARS_MAX, MESSAGE_DATA_BYTES_MAX,
};
use crate::routes::conversations::channels::refused;
use crate::{ApiError, App};

pub(crate) fn invalid_actions(detail: &str) -> ApiError {
    ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_actions", "The buttons are not valid.")
        .with_detail(detail)
        .with_field("actions")
}

/// Checks buttons, and returns a message's `data` with them.
pub(crate) fn to_data(app: &App, user: &Authed, actions: &MessageActions, data: &str) -> Result<String, ApiError> {
    if !has_fourth_rules(app.node.projection())? {
        return Err(refused(RefusalCode::UpgradePending));
    }
    if !bots::is_bot(app.node.projection(), user.id())? {
        return Err(invalid_actions("Only a bot can send buttons."));
    }
    check_actions(actions).map_err(|detail| invalid_actions(&detail))?;
    let mut object: Map<String, Value> = serde_json::from_str(data).unwrap_or_default();
    object.insert(DATA_KEY.to_owned(), serde_json::json!(actions));
    Some(Value::Object(object).to_string())
        .filter(|data| data.len() <= MESSAGE_DATA_BYTES_MAX)
        .ok_or_else(|| invalid_actions("`actions` and `data` together must be at most 4 KiB."))
}

fn check_actions(actions: &MessageActions) -> Result<(), String> {
    if actions.user_ids.as_ref().is_some_and(|users| !(1..=BUTTON_USERS_MAX).contains(&users.len())) {
        return Err(format!("`user_ids` must have 1 to {BUTTON_USERS_MAX} users. Omit it to allow every member."));
    }
    check_list("buttons", actions.buttons.iter().map(|button| (&button.id, &button.label)), 0..=BUTTONS_MAX)?;
    for button in &actions.buttons {
        let fields = button.fields.iter().map(|field| (&field.id, &field.label));
        check_list(&format!("fields of `{}`", button.id), fields, 0..=FORM_FIELDS_MAX)?;
        for field in &button.fields {
            let options = field.options.iter().map(|option| (option, option));
            if field.kind == FormFieldType::Select {
                check_list(&format!("options of `{}`", field.id), options, 1..=FORM_OPTIONS_MAX)?;
            } else if !field.options.is_empty() {
                return Err(format!("`{}` has options, so its type must be `select`.", field.id));
            }
        }
    }
    Ok(())
}

/// Checks a list of IDs with their labels.
fn check_list<'a>(
    name: &str,
    items: impl ExactSizeIterator<Item = (&'a String, &'a String)>,
    count: RangeInclusive<usize>,
) -> Result<(), String> {
    if !count.contains(&items.len()) {
        return Err(format!("There must be {} to {} {name}.", count.start(), count.end()));
    }
    let mut ids = BTreeSet::new();
    for ((id, label), number) in items.zip(1..) {
        if let Err(error) = forms::poll_option(id).and(forms::poll_option(label)) {
            return Err(format!("Each text in item {number} of the {name} must have {}.", error.expected));
        }
        if !ids.insert(id) {
            return Err(format!("`{id}` appears twice in the {name}."));
        }
    }
    Ok(())
}

/// The values for the bot: one for every field of the form.
pub(super) fn form_values(
    button: &Button,
    mut typed: BTreeMap<String, String>,
) -> Result<BTreeMap<String, String>, ApiError> {
    let invalid = |id: &str, problem: &str| {
        ApiError::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid_form_value", "A value does not fit its field.")
            .with_detail(format!("`{id:.60}` {problem}."))
            .with_field("values")
    };
    let mut values = BTreeMap::new();
    for field in &button.fields {
        let text = typed.remove(&field.id).unwrap_or_default();
        if text.chars().count() > FORM_VALUE_CHARS_MAX {
            return Err(invalid(&field.id, &format!("must have at most {FORM_VALUE_CHARS_MAX} characters")));
        }
        values.insert(field.id.clone(), form_value(field, text.trim()).map_err(|problem| invalid(&field.id, problem))?);
    }
    typed.keys().next().map_or(Ok(values), |id| Err(invalid(id, "is not a field of this button")))
}

fn form_value(field: &FormField, text: &str) -> Result<String, &'static str> {
    if text.is_empty() {
        return if field.required { Err("is required") } else { Ok(String::new()) };
    }
    match field.kind {
        FormFieldType::Text if text.contains(['\n', '\r']) => Err("must be on one line"),
        FormFieldType::Text | FormFieldType::Multiline => Ok(text.replace("\r\n", "\n")),
        FormFieldType::Number => {
            Some(half_width(text)).filter(|text| is_decimal(text)).ok_or("must be a number such as 2.5")
        }
        FormFieldType::Date => Some(half_width(text))
            .filter(|text| text.parse::<jiff::civil::Date>().is_ok_and(|date| date.to_string() == *text))
            .ok_or("must be a date as YYYY-MM-DD"),
        FormFieldType::Select => {
            field.options.iter().find(|option| option.trim() == text).cloned().ok_or("must be one of its options")
        }
    }
}

/// Digits and signs as a Chinese input method types them, in ASCII.
fn half_width(text: &str) -> String {
    let narrow = |c| match c {
        '。' => '.',
        '－'..='９' => char::from((u32::from(c) - 0xfee0) as u8),
        other => other,
    };
    text.chars().map(narrow).collect()
}

fn is_decimal(text: &str) -> bool {
    let mut parts = text.strip_prefix('-').unwrap_or(text).splitn(2, '.');
    parts.all(|part| !part.is_empty() && part.bytes().all(|byte| byte.is_ascii_digit()))
}
