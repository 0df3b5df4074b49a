// Names a message's ID beside its seq, so that the server refuses a seq from a history that was replaced.
import { toApiError } from "./errors";

export const idQuery = (id: string | undefined): { message_id?: string } => (id ? { message_id: id } : {});

const ID_FIELDS = ["quote_id", "id"];

/** Sends a body that names quoted or forwarded messages. A node of release 0.2.0 refuses their IDs, and gets it again without. */
export async function sendWithIds<Body, Result>(body: Body, send: (body: Body) => Promise<Result>): Promise<Result> {
  try {
    return await send(body);
  } catch (cause) {
    const { code, message } = toApiError(cause);
    if (code !== "invalid_body" || !ID_FIELDS.some((field) => message.includes(`unknown field \`${field}\``)))
      throw cause;
    return send(JSON.parse(JSON.stringify(body, (key, value) => (ID_FIELDS.includes(key) ? undefined : value))));
  }
}
