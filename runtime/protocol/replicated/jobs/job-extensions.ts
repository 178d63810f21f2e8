import type { FinishWork } from "../../../../generated/protocol/messages.ts";
import { decodeExtensionMessage } from "../../../../generated/work-extension/codec.ts";
import type { Extend, ExtensionMessage } from "../../../../generated/work-extension/messages.ts";
import { WireError } from "../../../wire/index.ts";
import { extensionWorkId } from "../../shared/job-notices.ts";

/** The request to extend a timeout that a report carries; `undefined` for any other report. */
export function extensionIn({ workId, outcome }: Pick<FinishWork, "workId" | "outcome">): Extend | undefined {
  if (workId !== extensionWorkId || outcome.type !== "Done") return undefined;
  const message = extensionMessageIn(outcome.result);
  return message?.type === "Extend" ? message : undefined;
}

/** Decodes a request to extend a timeout, or hawser's answer to a worker; `undefined` for other bytes. */
export function extensionMessageIn(bytes: Uint8Array): ExtensionMessage | undefined {
  try {
    return decodeExtensionMessage(bytes).message;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
