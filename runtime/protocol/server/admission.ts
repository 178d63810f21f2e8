import type { ProtocolVersion } from "../../../generated/protocol/codec.ts";
import type { Capabilities, RejectionReason } from "../../../generated/protocol/messages.ts";
import { capabilityProblem } from "../shared/capability-limits.ts";
import { offerProblem } from "../shared/negotiation.ts";
import type { ServerEndpointLimits } from "./limits.ts";

/** Why a server does not create a session: the reason for the client, and the value and limit for the operator. */
export interface Refusal {
  readonly reason: RejectionReason;
  readonly problem: string;
}

/** A client that asks for a session. */
export interface SessionRequester {
  readonly capabilities: Capabilities;
  /** The version of the client's handshake. */
  readonly version: ProtocolVersion;
}

/**
 * Decides whether a session may be created besides `sessionCount` existing ones. Returns `undefined` if it may. A
 * server that speaks only version 1 does not check offers.
 */
export function refusal(
  { capabilities, version }: SessionRequester,
  sessionCount: number,
  versionMax: ProtocolVersion,
  { sessionsMax }: ServerEndpointLimits,
): Refusal | undefined {
  const problem =
    capabilityProblem(capabilities) ?? (versionMax === 1 ? undefined : offerProblem(capabilities, version));
  if (problem !== undefined) return { reason: "InvalidCapabilities", problem };
  if (sessionCount < sessionsMax) return undefined;
  return { reason: "Overloaded", problem: `there are ${sessionCount} sessions, the limit is ${sessionsMax}` };
}
