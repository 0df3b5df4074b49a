// Files travel behind their messages, so a site may have a message without them. A site takes a content that it waits for from any upload.
import { toApiError } from "../api/errors";
import { siteVisit } from "../api/site";
import type { Message } from "../api/types";
import { look } from "../files/calls";
import * as shelf from "../files/shelf";
import { transfer } from "../files/transfer";
import type { Attachment } from "../store/state";

const ignore = () => undefined;

/** Uploads those files of a message that this site lacks. Throws if that fails, or if the page leaves the site. */
export async function reuploadFiles(message: Message, attachments: readonly Attachment[]): Promise<void> {
  const signal = siteVisit();
  for (const [index, file] of (message.files ?? []).entries()) {
    const kept = await shelf.find(attachments[index]?.key ?? "");
    if (!kept) continue;
    signal.throwIfAborted();
    await look(message, file).catch((cause) => {
      if (!["file_not_here", "file_lost_with_site"].includes(toApiError(cause).code)) throw cause;
      return transfer({ file: kept.file, id: null, signal, onBegun: ignore, onProgress: ignore });
    });
  }
}
