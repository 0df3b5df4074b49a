//! One row of each kind and one command of each action, with every field set, for the tests that pin their bytes.

use super::commands::{
    Action, AiUse, AllowAi, Answer, AssignCase, Dismiss, ReadCases, SaveAssistant, SetKeywords, UpdateCase,
};
use super::row::{
    AiSettings, AiUsage, Assistant, Automatic, AwayReply, Case, Desk, Hours, KeywordReplies, KeywordRule, ModelServer,
    NamedChannel, Question, Source,
};
use crate::command::Command;
use crate::ids::{ChannelId, UserId};
use crate::keys::Key;
use crate::rows::{LastSent, Reference, Secret, Value};

const NAMED: NamedChannel = NamedChannel { channel: 7, sponsor: 8 };

fn settings() -> AiSettings {
    let server = Some(ModelServer {
        url: "http://m.lan/v1".into(),
        key: Secret::text("k"),
        model: "m".into(),
        context_tokens: 512,
        extra: "{}".into(),
        timeout_seconds: 9,
    });
    AiSettings {
        version: 1,
        enabled: true,
        chat: server.clone(),
        embeddings: server,
        embedded: vec![NAMED],
        concurrency: 2,
        daily_quota: 3,
        mcp_enabled: true,
        query_expansion: false,
    }
}

fn hours() -> Vec<Hours> {
    vec![Hours { days: vec![1], from_minute: 2, to_minute: 3 }]
}

fn rules() -> Vec<KeywordRule> {
    vec![KeywordRule { keywords: vec!["vpn".into()], reply: "r".into(), hours: hours(), pause_seconds: 4 }]
}

fn assistant() -> Assistant {
    let desk = Some(Desk { staff_channel: 5, greeting: "g".into(), hours: hours(), rules: rules(), assistant: 6 });
    Assistant {
        id: 9,
        version: 1,
        instructions: "i".into(),
        model: "m".into(),
        knowledge: vec![NAMED],
        guests: true,
        users: vec![2],
        desk,
    }
}

fn automatic() -> Automatic {
    let sources = vec![Source { stream: 1, id: 2, seq: 3, edited_ms: 4, number: 5, file: Some(6) }];
    Automatic { kind: 3, question: 9, model: "m".into(), end: 2, code: "c".into(), sources, links: vec!["l".into()] }
}

pub(crate) fn rows() -> Vec<(&'static str, Key, Value)> {
    let (user, channel, reference) = (UserId(9), ChannelId(7), || Reference { id: 7 }.into());
    let question = Question {
        id: 9,
        kind: 1,
        asker: 2,
        responder: 3,
        channel: 4,
        stream: 5,
        seq: 6,
        reply_stream: 7,
        asked_ms: 8,
    };
    vec![
        ("ai_settings", Key::AiSettings, settings().into()),
        ("assistant", Key::Assistant(user), assistant().into()),
        ("closed_to_ai", Key::ClosedToAi(channel), reference()),
        (
            "keyword_replies",
            Key::KeywordReplies(channel),
            KeywordReplies { version: 1, sender: 2, rules: rules() }.into(),
        ),
        ("away_reply", Key::AwayReply(user), AwayReply { text: "t".into(), status_ms: 1 }.into()),
        ("last_reply", Key::LastReply(channel, 1), LastSent { at_ms: 1 }.into()),
        ("question", Key::Question(1, 9), question.into()),
        ("newest_question", Key::NewestQuestion, reference()),
        ("ai_usage", Key::AiUsage(user), AiUsage { day: 1, requests: 2 }.into()),
        (
            "case",
            Key::Case(channel),
            Case { desk: 9, visitor: 3, state: 2, assignee: 4, since_ms: 5, unhelpful: 1 }.into(),
        ),
        ("queued_case", Key::QueuedCase(9, channel), reference()),
    ]
}

/// A command of each action.
#[must_use]
pub fn commands() -> Vec<(&'static str, Command)> {
    let used = AiUse {
        kind: 1,
        user: 2,
        channel: 3,
        sources: 4,
        source_streams: vec![5],
        model: "m".into(),
        prompt_tokens: 6,
        completion_tokens: 7,
        end: 3,
        code: "c".into(),
    };
    let answer = Answer {
        stream: 1,
        body: "b".into(),
        automatic: automatic(),
        usage: Some(used.clone()),
        rule: 2,
        pause_seconds: 3,
        hand_over: true,
        offer: String::new(),
    };
    let save = SaveAssistant { assistant: assistant(), username: "u".into(), display_name: "U".into(), disabled: true };
    let actions = [
        ("assistant_settings", Action::UpdateSettings(settings())),
        ("assistant_save", Action::Save(save)),
        ("assistant_allow_ai", Action::AllowAi(AllowAi { channel: 1, allowed: true })),
        ("assistant_keywords", Action::SetKeywords(SetKeywords { channel: 1, version: 2, rules: rules() })),
        ("assistant_away", Action::SetAway("t".into())),
        ("assistant_answer", Action::Answer(answer)),
        ("assistant_dismiss", Action::Dismiss(Dismiss { questions: vec![1] })),
        ("assistant_use", Action::RecordUse(used)),
        ("assistant_open_case", Action::OpenCase(1)),
        ("assistant_update_case", Action::UpdateCase(UpdateCase { channel: 1, action: 2 })),
        ("assistant_offer", Action::Answer(Answer { offer: "o".into(), ..Answer::default() })),
        ("assistant_assign_case", Action::AssignCase(AssignCase { channel: 1, assignee: 2 })),
        ("assistant_read_cases", Action::ReadCases(ReadCases { desk: 1, visitor: 2, message: 3 })),
    ];
    actions.map(|(name, action)| (name, action.into())).into()
}
