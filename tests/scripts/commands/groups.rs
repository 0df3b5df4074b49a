//! Conversations of several people, and what keeps conversations decent.

use holdfast::core::command::{
    AddToGroup, AllowReplies, CloseReport, Command, DecideReport, OpenGroup, ReportMessage, SendMessage,
    SendTranscript, SetSlowMode, SuspendMember,
};
use holdfast::core::keys::Key;
use holdfast::core::rows;
use holdfast::core::view::{Direction, ViewExt};

use super::{Line, Made, body, number};
use crate::scripts::world::World;

/// `group trio mia max`: with these people.
pub(super) fn command(world: &mut World, line: &Line) -> Made<(Command, Option<String>)> {
    Ok(match line.word(0)? {
        "group" => {
            let people = line.words.iter().skip(2).map(|name| world.names.id('@', name)).collect::<Made<_>>()?;
            (Command::OpenGroup(OpenGroup { people }), Some(format!("#{}", line.word(1)?)))
        }
        // `add trio anna gus`: with the history.
        "add" => {
            let people = line.words.iter().skip(2).map(|name| world.names.id('@', name)).collect::<Made<_>>()?;
            (Command::AddToGroup(AddToGroup { channel: world.names.id('#', line.word(1)?)?, people }), None)
        }
        "transcript" => (transcript(world, line)?, None),
        // `report hall 3 reason=1 text=rude`, `decide 1 delete=true suspend=3600`, `close 1`.
        "report" => {
            let (channel, seq) = (world.names.id('#', line.word(1)?)?, number(line.word(2)?)?);
            let (reason, text) = (line.number("reason")?.unwrap_or_default(), line.text("text").unwrap_or_default());
            (Command::ReportMessage(ReportMessage { channel, seq, reason, text: body(&text) }), None)
        }
        "decide" => {
            let delete = line.flag("delete")?.unwrap_or_default();
            let suspend_seconds = line.number("suspend")?.unwrap_or_default();
            (Command::DecideReport(DecideReport { report: report(world, line)?, delete, suspend_seconds }), None)
        }
        "close" => (Command::CloseReport(CloseReport { report: report(world, line)? }), None),
        // `suspend hall mia 3600`, `slow hall 30`.
        "suspend" => {
            let (channel, user) = (world.names.id('#', line.word(1)?)?, world.names.id('@', line.word(2)?)?);
            (Command::SuspendMember(SuspendMember { channel, user, seconds: number(line.word(3)?)? }), None)
        }
        "slow" => {
            let channel = world.names.id('#', line.word(1)?)?;
            (Command::SetSlowMode(SetSlowMode { channel, seconds: number(line.word(2)?)? }), None)
        }
        // `replies news allowed=true`.
        "replies" => {
            let (channel, allowed) = (world.names.id('#', line.word(1)?)?, line.flag("allowed")?.unwrap_or_default());
            (Command::AllowReplies(AllowReplies { channel, allowed }), None)
        }
        other => return Err(format!("unknown command {other}")),
    })
}

/// `transcript hall c1 board/1 board/3-5`: the target, the client id and the sources.
fn transcript(world: &mut World, line: &Line) -> Made<Command> {
    let mut sources = Vec::new();
    for word in line.words.iter().skip(3) {
        let (name, seqs) = word.split_once('/').ok_or_else(|| format!("{word} is no place"))?;
        let (channel, (first, last)) = (world.names.id('#', name)?, seqs.split_once('-').unwrap_or((seqs, seqs)));
        sources.extend((number::<u64>(first)?..=number(last)?).map(|seq| rows::Place { channel, seq }));
    }
    let message = SendMessage {
        channel: world.names.id('#', line.word(1)?)?,
        client_id: world.names.bytes_of(line.word(2)?),
        body: line.text("body").unwrap_or_default(),
        ..SendMessage::default()
    };
    let salvaged = line.flag("salvaged")?.map(|_| rows::Transcript::default());
    Ok(Command::SendTranscript(SendTranscript { message, sources, salvaged }))
}

/// A report by its number, from 1 in the order in which they were made.
fn report(world: &World, line: &Line) -> Made<u64> {
    let at: usize = number(line.word(1)?)?;
    let all = world.view.rows::<rows::Report>(Key::Report(0)..=Key::Report(u64::MAX), Direction::Up, 100).unwrap();
    Ok(all.get(at.wrapping_sub(1)).map_or(1, |(_, row)| row.id))
}
