import type { SkippedCall } from "../../protocol/replicated/skipped-calls.ts";
import type { Inspection, StateJson } from "../../protocol/replicated/system-port.ts";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";

/** A skipped call, as `hawser skipped` prints it. */
export function skippedCallJson({ call, at, input }: SkippedCall, inspection: Inspection | undefined): object {
  const { sessionId, key, command, job, result, ...others } = input;
  return {
    handler: call.handler,
    index: call.index,
    at: new Date(at).toISOString(),
    ...others,
    // The list hides a live session's id, because a client could resume the session with it.
    sessionId: call.handler === "sessionEnded" ? sessionId : undefined,
    idempotencyKey: key?.name,
    tenant: key?.tenant,
    command: command && messageJson("command", command, inspection),
    job: job && messageJson("work", job, inspection),
    result: result && messageJson("workResult", result, inspection),
  };
}

/** The message as JSON, or its frame in hexadecimal if this code cannot describe it. */
function messageJson(
  family: Parameters<StateJson["frameText"]>[0],
  frame: Uint8Array,
  inspection: Inspection | undefined,
): unknown {
  try {
    if (inspection !== undefined) return JSON.parse(inspection.json().frameText(family, frame));
  } catch (error) {
    if (!(error instanceof InvalidArgumentError)) throw error;
  }
  return Buffer.from(frame).toString("hex");
}
