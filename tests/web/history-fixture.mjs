// A Mattermost export with messages from 2016.
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";

/** It does not compress, so the archive takes several parts. */
export const FILE = { name: "灯塔 plan.bin", content: randomBytes(1_500_000) };
const DAY_MS = 86_400_000;
const START_MS = Date.UTC(2016, 1, 7, 4);

const record = (type, fields) => JSON.stringify({ type, [type]: fields });

/** The `later` export has a renamed channel, an edit and one more message, and lacks one. Returns the path of the zip file. */
export function writeExport(folder, { later }) {
  const channel = later ? "port" : "harbour";
  const teams = [{ name: "north", channels: [{ name: channel, roles: "channel_user channel_admin" }] }];
  const user = (username, first_name, last_name, roles = "system_user") => record("user", { username, first_name, last_name, roles, teams, email: `${username}@example.org` });
  const post = (day, message, more) => record("post", { team: "north", channel, user: "mei", create_at: START_MS + day * DAY_MS, message, ...more });
  const lines = [
    record("version", 1),
    record("team", { name: "north", display_name: "North", type: "O", allow_open_invite: true }),
    record("channel", { team: "north", name: channel, display_name: channel, type: "O" }),
    user("olivia", "Olivia", "Stone", "system_user system_admin"),
    user("mei", "梅", "王"),
    user("sam", "Sam", "Other", "system_guest"),
    user("lin", "晓雨", "林"),
    post(0, "The lighthouse plan is ready", {
      attachments: [{ path: FILE.name }, { path: "lost_draft.pdf" }],
      replies: [{ user: "olivia", message: "收到，thank you", create_at: START_MS + 60_000 }],
    }),
    post(1, "mei joined the channel", { type: "system_join_channel" }),
    ...Array.from({ length: 100 }, (_, at) => post(2 + at, `Daily note ${at}`)).slice(0, later ? 99 : 100),
    later ? post(200, "We move on Friday", { edit_at: START_MS + 201 * DAY_MS }) : post(200, "We move on Monday"),
    ...(later ? [post(202, "The last day in the old chat")] : []),
    record("direct_post", { channel_members: ["olivia", "lin"], user: "lin", create_at: START_MS, message: "Between us" }),
  ];
  mkdirSync(`${folder}/data`, { recursive: true });
  writeFileSync(`${folder}/data/${FILE.name}`, FILE.content);
  writeFileSync(`${folder}/import.jsonl`, `${lines.join("\n")}\n`);
  execFileSync("python3", ["-m", "zipfile", "-c", "export.zip", "import.jsonl", "data"], { cwd: folder });
  return `${folder}/export.zip`;
}
