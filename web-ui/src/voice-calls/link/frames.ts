// The frames of the signalling WebSocket, `/api/v1/calls/ws`.

export interface CallNode {
  node: number;
  url: string;
}

export interface Route {
  hosting: boolean;
  generation: number;
  host: CallNode | null;
  spare: CallNode | null;
  /** The user who hosts the call. Version 0.3 has no such role, and none of the frames that came with it. */
  host_user_id?: string;
}

export interface SendState {
  muted: boolean;
  camera: boolean;
  screen: boolean;
}

export interface CallId {
  channel_id: string;
  id: string;
}

export interface Participant extends SendState {
  hand?: boolean;
  poor_line?: boolean;
  user_id: string;
  speaking: boolean;
  may_send: boolean;
  connected: boolean;
}

/** Whose picture each video slot carries. */
export interface Slots {
  screen: string | null;
  cameras: (string | null)[];
  /** Video is paused or late for lack of bandwidth. */
  limited: boolean;
}

/** How much video the page shows. */
export interface View {
  cameras: number;
  screen: boolean;
}

/** Without `call` it is a test call. */
export interface Hello {
  site: number | undefined;
  call?: CallId;
}

/** An error code of the server or the page, with the values for its text. */
export interface Problem {
  code: string;
  limit?: number | undefined;
  addresses?: string[];
}

/** What a joined link receives about the call. */
export type CallFrame =
  | { type: "participants"; items: Participant[] }
  | ({ type: "slots" } & Slots)
  | { type: "muted"; kept?: boolean }
  | { type: "ordered"; accepted: boolean }
  | { type: "screen_replaced"; stopped?: boolean }
  | { type: "transfer"; call: CallId; by: string };

export type ServerFrame =
  | CallFrame
  | { type: "redirect"; host: CallNode }
  | { type: "answer"; sdp: string; node: number; addresses: string[] }
  | ({ type: "route" } & Route)
  | { type: "stalled"; stalled: boolean }
  | ({ type: "error" } & Problem);

export type ClientFrame =
  | ({ type: "hello"; token: string | null; sdp: string } & Hello)
  | ({
      type: "join";
      device: string;
      rejoin: boolean;
      keep_mute: boolean;
      waited_ms: number;
      hand: boolean;
    } & SendState)
  | ({ type: "state"; hand: boolean } & SendState)
  | ({ type: "view" } & View)
  | { type: "mute" | "stop_screen"; user_id: string }
  | { type: "mute_others" }
  | { type: "transfer"; call: CallId }
  | { type: "leave" };
