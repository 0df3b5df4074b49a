//! One row of each kind, with every field set.

use super::row::{IndexEntry, IndexPage, IndexProgress};
use crate::ids::ChannelId;
use crate::keys::Key;
use crate::rows::FileUsage;
use crate::samples::Sample;

pub(crate) fn rows() -> Vec<Sample> {
    let page = || IndexPage { entries: vec![IndexEntry { rank: 300, id: 11, detail: 7 }], floor: 200 }.into();
    let progress = IndexProgress { last_key: Key::Thread(ChannelId(11)).encode().to_vec(), rows: 300 };
    vec![
        ("index_progress", Key::IndexProgress, progress.into()),
        ("channel_threads", Key::ChannelThreads(8, 300), page()),
        ("followed_threads", Key::FollowedThreads(9, 300), page()),
        ("unread_threads", Key::UnreadThreads(9, 300), page()),
        ("thread_readers", Key::ThreadReaders(11, 300), page()),
        ("channel_mentions", Key::ChannelMentions(8, 300), page()),
        ("user_mentions", Key::UserMentions(9, 300), page()),
        ("desk_cases", Key::DeskCases(9, 300), page()),
        ("files_by_size", Key::FilesBySize(0, 300), page()),
        ("file_uses", Key::FileUses(0, 300), page()),
        ("reply_files", Key::ReplyFiles(8, 300), page()),
        ("total_file_usage", Key::TotalFileUsage(8), FileUsage { files: 3, bytes: 300 }.into()),
    ]
}
