// The limits of forwarding and of group messages.

/** Messages that can be selected: the server's limit for a transcript. */
export const SELECTED_MAX = 100;
/** Files in a transcript: the server's limit for any message. */
export const FILES_MAX = 20;
/**
 * Recipients, and messages that are forwarded one by one. With the comments that is at most 210 sends, and the server recognises a
 * resend among a sender's last 256.
 */
export const RECIPIENTS_MAX = 10;
export const ONE_BY_ONE_MAX = 20;
/** Characters of a comment: in any script they fit into one message. */
export const COMMENT_CHARS_MAX = 4_000;
/** People in a group message. */
export const GROUP_PEOPLE_MAX = 20;
