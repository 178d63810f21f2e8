import type { SessionId } from "../../../../generated/protocol/messages.ts";
import type { LiveSession } from "../live-session.ts";
import type { ServerEndpointOptions } from "../server-events.ts";
import type { DeliveryParts } from "./job-delivery.ts";

/** The parts of the endpoint that the job dispatcher uses. */
export interface JobParts extends DeliveryParts {
  /** @internal */
  readonly options: Pick<ServerEndpointOptions, "newSessionId" | "stateMachine">;
  readonly entryUnixMs: () => number;
  readonly sessionOf: (sessionId: SessionId) => LiveSession | undefined;
}
