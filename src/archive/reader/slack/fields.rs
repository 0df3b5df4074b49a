//! The fields of Slack's records that are not imported.

use crate::reader::fields::Fields;

#[rustfmt::skip]
pub(super) const USER: Fields = Fields {
    record: "user",
    redundant: &[
        "name", "real_name", "team_id", "enterprise_id", "enterprise_user", "teams", "tz_label", "tz_offset", "updated",
        "is_*", "deleted", "presence",
    ],
    dropped: &["color", "has_2fa", "two_factor_type", "who_can_share_contact_card"],
};

#[rustfmt::skip]
pub(super) const PROFILE: Fields = Fields {
    record: "user.profile",
    redundant: &[
        "real_name*", "display_name_normalized", "first_name", "last_name", "avatar_hash", "image_*", "is_custom_image",
        "team", "api_app_id", "always_active", "guest_*", "huddle_*", "status_text_canonical",
        "status_emoji_display_info",
    ],
    dropped: &[
        "display_name", "skype", "fields", "status_*", "pronouns", "start_date", "who_can_share_contact_card", "ooo_*",
    ],
};

#[rustfmt::skip]
pub(super) const CHANNEL: Fields = Fields {
    record: "channel",
    redundant: &[
        "name", "name_normalized", "is_*", "unlinked", "updated", "num_members", "context_team_id", "shared_team_ids",
        "pending_*", "internal_team_ids", "connected_*", "conversation_host_id", "parent_conversation", "priority",
        "user", "last_read", "unread_*", "locale", "topic", "purpose",
    ],
    dropped: &["previous_names", "properties", "latest"],
};

#[rustfmt::skip]
pub(super) const MESSAGE: Fields = Fields {
    record: "message",
    redundant: &[
        "type", "client_msg_id", "team", "user_team", "source_team", "user_profile", "bot_profile", "bot_id",
        "bot_link", "app_id", "username", "user", "parent_user_id", "root", "reply_*", "replies", "latest_reply",
        "new_broadcast", "upload*", "display_as_bot", "x_files", "pinned_*", "mrkdwn", "unfurl_*", "is_intro", "hidden",
        "channel", "event_ts", "trigger_id", "no_notifications", "permalink", "file", "text", "blocks", "comment",
        "item_type", "item", "inviter",
    ],
    dropped: &[
        "icons", "is_locked", "subscribed", "last_read", "unread_count", "is_starred", "saved", "metadata", "room",
        "assistant_app_thread",
    ],
};

#[rustfmt::skip]
pub(super) const FILE: Fields = Fields {
    record: "message.files",
    redundant: &[
        "created", "timestamp", "filetype", "pretty_type", "user", "user_team", "editable", "is_*",
        "external_id", "external_type", "public_url_shared", "display_as_bot", "username", "url_*", "permalink*", "edit_link", "thumb_*",
        "preview*", "lines*", "original_*", "image_*", "media_*", "has_*", "file_access", "channels", "groups", "ims",
        "shares", "comments_count", "converted_pdf", "mp4*", "hls*", "aac", "vtt", "duration_ms", "audio_wave_samples",
        "subtype", "updated", "pjpeg", "deanimate*", "skipped_shares", "source_team",
    ],
    dropped: &[
        "initial_comment", "transcription", "alt_txt", "reactions", "num_stars", "pinned_to", "plain_text", "title",
        "external_url",
    ],
};

#[rustfmt::skip]
pub(super) const REACTION: Fields = Fields {
    record: "message.reactions",
    redundant: &["url"],
    dropped: &[],
};
