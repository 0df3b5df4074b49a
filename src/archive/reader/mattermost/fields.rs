//! The fields of Mattermost's records that are not imported, as `import_types.go` names them.

use crate::reader::fields::Fields;

#[rustfmt::skip]
pub(super) const USER: Fields = Fields {
    record: "user",
    redundant: &["display_name"],
    dropped: &[
        "nickname", "auth_service", "auth_data", "password", "theme", "notify_props", "custom_status",
        "feature_enabled_*", "formatting", "show_unread_*", "military_time", "link_previews", "message_display",
        "collapse_*", "colorize_usernames", "channel_display_mode", "tutorial_step", "email_interval", "name_format",
        "send_on_ctrl_enter", "code_block_ctrl_enter", "show_join_leave", "sync_drafts", "limit_visible_dms_gms",
        "owner", "description",
    ],
};

#[rustfmt::skip]
pub(super) const TEAM_SEAT: Fields = Fields {
    record: "user.teams",
    redundant: &["name"],
    dropped: &["theme"],
};

#[rustfmt::skip]
pub(super) const SEAT: Fields = Fields {
    record: "membership",
    redundant: &[
        "mention_count*", "urgend_mention_count", "urgent_mention_count", "msg_count*", "scheme_user", "scheme_guest",
        "scheme_admin", "roles",
    ],
    dropped: &[],
};

#[rustfmt::skip]
pub(super) const NOTIFY: Fields = Fields {
    record: "membership.notify_props",
    redundant: &[],
    dropped: &["mobile*", "push*", "email", "ignore_channel_mentions", "channel_auto_follow_threads", "desktop_*"],
};

#[rustfmt::skip]
pub(super) const CHANNEL: Fields = Fields {
    record: "channel",
    redundant: &["name"],
    dropped: &["scheme"],
};

#[rustfmt::skip]
pub(super) const POST: Fields = Fields {
    record: "post",
    redundant: &["team", "channel", "channel_members", "replies"],
    dropped: &["thread_followers"],
};

#[rustfmt::skip]
pub(super) const PROPS: Fields = Fields {
    record: "post.props",
    redundant: &[
        "from_*", "webhook_display_name", "use_user_icon", "disable_group_highlight", "mentionHighlightDisabled",
        "channel_mentions",
    ],
    dropped: &["override_icon_*", "previewed_post", "remove_link_preview"],
};

#[rustfmt::skip]
pub(super) const REACTION: Fields = Fields {
    record: "post.reactions",
    redundant: &[],
    dropped: &["create_at"],
};

#[rustfmt::skip]
pub(super) const ATTACHMENT: Fields = Fields {
    record: "post.attachments",
    redundant: &[],
    dropped: &[],
};
