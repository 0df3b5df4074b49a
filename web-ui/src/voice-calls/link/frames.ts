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
}

export interface SendState {
  muted: boolean;
  camera: boolean;
  screen: boolean;
}

export interface Participant extends SendState {
  user_id: string;
  speaking: boolean;
  may_send: boolean;
  connected: boolean;
}

/** Whose picture each video slot carries. */
export interface Slots {
  screen: string | null;
  cameras: (string | null)[];
  /** Video is paused for lack of bandwidth. */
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
  call?: { channel_id: string; id: string };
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
  | { type: "muted" }
  | { type: "screen_replaced" };

export type ServerFrame =
  | CallFrame
  | { type: "redirect"; host: CallNode }
  | { type: "answer"; sdp: string; node: number; addresses: string[] }
  | ({ type: "route" } & Route)
  | ({ type: "error" } & Problem);

export type ClientFrame =
  | ({ type: "hello"; token: string | null; sdp: string } & Hello)
  | ({ type: "join"; device: string; rejoin: boolean } & SendState)
  | ({ type: "state" } & SendState)
  | ({ type: "view" } & View)
  | { type: "mute"; user_id: string }
  | { type: "leave" };
