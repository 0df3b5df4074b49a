//! Generates a Mattermost bulk export as a zip file. The same number of messages gives the same export.

use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;

use serde_json::{Value, json};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use crate::archive::Noise;
use crate::limits::{
    BENCH_TRANSFER_CHANNELS, BENCH_TRANSFER_FILE_BYTES, BENCH_TRANSFER_MESSAGES_PER_FILE, BENCH_TRANSFER_PEOPLE,
};
use crate::text::{Picker, write_text};

const TEAM: &str = "company";
/// The history starts on 1 January 2016 and spans about eight years.
const START_MS: u64 = 1_451_606_400_000;
const SPAN_MS: u64 = 250_000_000_000;
/// Each channel has every fifth person.
const DEPARTMENTS: usize = 5;

struct Generator {
    picker: Picker,
    total: u64,
    messages: u64,
    files: u64,
}

fn username(person: usize) -> String {
    format!("staff{}", person % BENCH_TRANSFER_PEOPLE)
}

fn file_path(number: u64) -> String {
    format!("20160101/{number}/报告-{number}.bin")
}

fn write_line(out: &mut impl Write, kind: &str, record: &Value) -> io::Result<()> {
    writeln!(out, r#"{{"type":"{kind}","{kind}":{record}}}"#)
}

/// Returns the number of files.
pub(super) fn write(path: &Path, messages: u64) -> io::Result<u64> {
    let mut zip = ZipWriter::new(BufWriter::new(File::create(path)?));
    let options = SimpleFileOptions::default().large_file(true);
    zip.start_file("import.jsonl", options.compression_level(Some(2)))?;
    let mut generator = Generator { picker: Picker::new(1), total: messages, messages: 0, files: 0 };
    generator.write_lines(&mut BufWriter::new(&mut zip))?;
    for number in 1..=generator.files {
        zip.start_file(format!("data/{}", file_path(number)), options.compression_method(CompressionMethod::Stored))?;
        io::copy(&mut Noise::new(number, BENCH_TRANSFER_FILE_BYTES), &mut zip)?;
    }
    zip.finish()?.into_inner()?.sync_all()?;
    Ok(generator.files)
}

fn write_organisation(out: &mut impl Write) -> io::Result<()> {
    write_line(out, "version", &json!(1))?;
    write_line(out, "team", &json!({"name": TEAM, "display_name": "Company", "type": "O", "allow_open_invite": true}))?;
    for channel in 0..BENCH_TRANSFER_CHANNELS {
        let (name, kind) = (format!("project-{channel}"), if channel % 4 == 3 { "P" } else { "O" });
        write_line(
            out,
            "channel",
            &json!({"team": TEAM, "name": name, "display_name": format!("项目 {channel}"), "type": kind}),
        )?;
    }
    for person in 0..BENCH_TRANSFER_PEOPLE {
        let joined = (person % DEPARTMENTS..BENCH_TRANSFER_CHANNELS).step_by(DEPARTMENTS);
        let channels: Value =
            joined.map(|channel| json!({"name": format!("project-{channel}"), "roles": "channel_user"})).collect();
        let (name, teams) = (username(person), json!([{"name": TEAM, "roles": "team_user", "channels": channels}]));
        write_line(
            out,
            "user",
            &json!({"username": name, "email": format!("{name}@example.test"), "roles": "system_user", "teams": teams}),
        )?;
    }
    Ok(())
}

impl Generator {
    fn write_lines(&mut self, out: &mut impl Write) -> io::Result<()> {
        write_organisation(out)?;
        while self.messages < self.total * 4 / 5 {
            // A few channels have most of the messages.
            let among = self.picker.below(BENCH_TRANSFER_CHANNELS) + 1;
            let channel = self.picker.below(among);
            let members: Vec<_> = (channel % DEPARTMENTS..BENCH_TRANSFER_PEOPLE).step_by(DEPARTMENTS).collect();
            let mut post = self.post(&members);
            (post["team"], post["channel"]) = (TEAM.into(), format!("project-{channel}").into());
            write_line(out, "post", &post)?;
        }
        for person in 0..BENCH_TRANSFER_PEOPLE {
            write_line(out, "direct_channel", &json!({"members": [username(person), username(person + 1)]}))?;
        }
        while self.messages < self.total {
            let person = self.picker.below(BENCH_TRANSFER_PEOPLE);
            let mut post = self.post(&[person, person + 1]);
            post["channel_members"] = json!([username(person), username(person + 1)]);
            write_line(out, "direct_post", &post)?;
        }
        out.flush()
    }

    /// Mattermost exports posts in the order of their random IDs, so their times are random too.
    fn post(&mut self, members: &[usize]) -> Value {
        let at_ms = START_MS + self.picker.next() % SPAN_MS;
        let mut post = self.message(members, at_ms);
        if self.picker.below(10) == 0 {
            let replies = (1 + self.picker.below(6) as u64).min(self.total - self.messages);
            post["replies"] = (1..=replies).map(|reply| self.message(members, at_ms + reply * 60_000)).collect();
        }
        post
    }

    fn message(&mut self, members: &[usize], at_ms: u64) -> Value {
        let [sender, other] = [(); 2].map(|()| username(members[self.picker.below(members.len())]));
        let mut text = if self.picker.below(20) == 0 { format!("@{other} ") } else { String::new() };
        write_text(&mut text, self.messages, 20 + self.picker.below(260));
        let mut message = json!({"user": sender, "message": text, "create_at": at_ms});
        if self.picker.below(10) == 0 {
            message["reactions"] = json!([{"user": other, "emoji_name": "+1", "create_at": at_ms + 1_000}]);
        }
        if self.messages.is_multiple_of(BENCH_TRANSFER_MESSAGES_PER_FILE) {
            self.files += 1;
            message["attachments"] = json!([{"path": file_path(self.files)}]);
        }
        self.messages += 1;
        message
    }
}
