//! Messages with every part, through the four paths that handle parts: sites, deletion, restore and the merge of a tail.

use holdfast::core::chat::parts::MessageContent;
use holdfast::core::chat::restores::content_of;
use holdfast::core::command::{self as c, Actor, Command};
use holdfast::core::ids::ChannelId;
use holdfast::core::{merge, rows};

use super::traps::three;
use super::world::{Site, by, settle, sixteen};

/// Sends a message with a file and a confirmation request, forwards it as a transcript, and puts everything on the first. The third is a poll.
fn send_all_parts(site: &mut Site, channel: u64) {
    let (owner, mia, seq) = (site.node.crowd.founder(), by(site.user_id("mia")), 1);
    let empty = |client| c::SendMessage { channel, client_id: sixteen(client), ..c::SendMessage::default() };
    let files =
        vec![rows::File { hash: vec![7; 32].into(), name: "plan.pdf".into(), bytes: 9, ..rows::File::default() }];
    let extras = Some(rows::Extras { receipt: true, ..rows::Extras::default() });
    let sources = vec![rows::Place { channel, seq }];
    for command in [
        Command::SendMessage(c::SendMessage { body: "draft".into(), files, extras, ..empty(1) }),
        Command::EditMessage(c::EditMessage { channel, seq, version: 1, body: "final".into(), calls: None }),
        Command::SendTranscript(c::SendTranscript { message: empty(2), sources, salvaged: None }),
        Command::PinMessage(c::PinMessage { channel, seq, back: false }),
    ] {
        site.ok(owner.clone(), command);
    }
    site.ok(mia.clone(), Command::React(c::React { channel, seq, emoji: "👍".into(), back: false }));
    site.ok(owner, crate::replay::polls::create(channel, sixteen(3)));
    site.ok(mia.clone(), crate::replay::polls::vote((channel, 3), 0b101));
    site.ok(mia, Command::ConfirmMessage(c::ConfirmMessage { channel, seq }));
}

fn contents(site: &Site, channel: u64) -> Vec<MessageContent> {
    let read = |(seq, row): (u64, std::sync::Arc<rows::Message>)| {
        MessageContent::read(&site.node.view, (ChannelId(channel), seq), &row)
    };
    (1..).zip(site.messages(channel)).map(read).collect::<Result<_, _>>().unwrap()
}

/// Without what stays behind: earlier texts, and the place that a forward came from.
fn transferable(mut contents: Vec<MessageContent>) -> Vec<MessageContent> {
    for content in &mut contents {
        content.versions.clear();
        content
            .extras
            .iter_mut()
            .flat_map(|extras| &mut extras.forwarded)
            .for_each(|from| (from.channel, from.seq) = (0, 0));
    }
    contents
}

#[test]
fn every_part_is_shared_merged_deleted_and_restored() {
    let (mut sites, _, channel) = three(false);
    let mut fork = sites[0].copy(2);
    send_all_parts(&mut sites[0], channel);
    let sent = contents(&sites[0], channel);
    // Only the notice in a group has an addition.
    let MessageContent {
        files,
        extras,
        transcript: _,
        addition: _,
        emoji,
        reactions,
        receipts,
        pin,
        versions,
        votes: _,
    } = &sent[0];
    assert_eq!([files.len(), reactions.len(), receipts.len(), versions.len(), sent[2].votes.len()], [1; 5]);
    assert!(extras.is_some() && emoji.is_some() && pin.is_some() && sent[1].transcript.is_some());

    for item in merge::salvage(&fork.node.view, &sites[0].log[fork.log.len()..]).unwrap().items {
        fork.ok(Actor::system(), Command::Salvage(item));
    }
    settle(&mut sites, &[(0, 1)]);
    for other in [&fork, &sites[1]] {
        assert_eq!(transferable(contents(other, channel)), transferable(sent.clone()));
    }

    let mut messages = Vec::new();
    for (seq, row) in (1..).zip(sites[0].messages(channel)) {
        let content = Some(content_of(&sites[0].node.view, (ChannelId(channel), seq), row.id).unwrap());
        messages.push(c::RestoredMessage { seq, id: row.id, body: row.body.clone(), content });
        sites[0].ok(by(row.sender), Command::DeleteMessage(c::DeleteMessage { channel, seq, version: row.edits + 1 }));
    }
    settle(&mut sites, &[(0, 1)]);
    for site in &sites[..2] {
        assert_eq!(contents(site, channel), vec![MessageContent::default(); 3]);
    }
    sites[0].admin(Command::RestoreMessages(c::RestoreMessages { channel, messages, ..c::RestoreMessages::default() }));
    assert_eq!(contents(&sites[0], channel), sent);
}
