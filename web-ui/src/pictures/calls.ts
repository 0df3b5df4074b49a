// What pictures of people and channels ask of the server.
import { http, unwrap } from "../api/client";

const V1 = "/api/v1";

/** Whose picture: a person's or a channel's. */
export type Owner = { user_id: string } | { channel_id: string };

/** Makes an upload the picture of a person or a channel. */
export const setPicture = (of: Owner, upload: string) =>
  "user_id" in of
    ? unwrap(http.PUT(`${V1}/users/{user_id}/picture`, { params: { path: of }, body: { upload } }))
    : unwrap(http.PUT(`${V1}/channels/{channel_id}/picture`, { params: { path: of }, body: { upload } }));

export const removePicture = (of: Owner) =>
  "user_id" in of
    ? unwrap(http.DELETE(`${V1}/users/{user_id}/picture`, { params: { path: of } }))
    : unwrap(http.DELETE(`${V1}/channels/{channel_id}/picture`, { params: { path: of } }));

/** The path of a picture: another one has another path, so the browser keeps it. */
export const targetOf = (id: string, picture: string) => `${V1}/pictures/${id}/${picture}`;
