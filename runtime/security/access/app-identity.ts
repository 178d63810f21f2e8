/**
 * The identity of a program's own workers and routes. Their member opens a connection to the leader as it does for its gateway, and
 * states their claims in the first frame. From then on the leader treats the connection like that of any client with a token.
 */
import { decodeAppLinkMessage, encodeAppLinkMessage } from "../../../generated/app-link/codec.ts";
import type { AppLinkMessage, Introduction } from "../../../generated/app-link/messages.ts";
import { versionsOf } from "../../protocol/replicated/machine-versions.ts";
import { guardOf } from "../../protocol/replicated/migrator.ts";
import type { StateMachine } from "../../protocol/replicated/state-machine.ts";
import { callerBytesMax, callerText } from "../../protocol/shared/caller-context.ts";
import { appOwner, type ClientIdentity } from "../../protocol/shared/client-identity.ts";
import { WireError } from "../../wire/index.ts";
import { proofs } from "./admission.ts";

/** The first frame of the app's connections. Throws if the claims do not fit the newest version of the service. */
export function encodeIntroduction(stateMachine: StateMachine, stated: unknown): Uint8Array {
  const guard = guardOf(stateMachine);
  if (guard === undefined) return encodeAppLinkMessage({ type: "Introduction", claims: [] }, 1);
  const { version, oldestVersion } = versionsOf(stateMachine);
  const newest = guard.encode(stated, version);
  const { length } = callerText(appOwner, newest);
  if (length > callerBytesMax) throw new RangeError(`the claims take ${length} bytes, the limit is ${callerBytesMax}`);
  const claims = [newest];
  for (let older = version - 1; older >= oldestVersion; older--) {
    const text = guard.claimsUpTo?.(newest, older);
    if (text !== undefined) claims.push(text);
  }
  return encodeAppLinkMessage({ type: "Introduction", claims }, 1);
}

/** Decodes a frame that only members send. Returns `undefined` for any other frame. */
export function decodeMemberFrame(frame: Uint8Array): AppLinkMessage | undefined {
  return unlessUnreadable(() => decodeAppLinkMessage(frame).message);
}

/** The client that a member has introduced. Returns `undefined` if this code can read none of the versions of its claims. */
export function appIdentity(stateMachine: StateMachine, introduction: Introduction): ClientIdentity | undefined {
  const client: ClientIdentity = { address: undefined, publicKey: undefined, isApp: true };
  const guard = guardOf(stateMachine);
  if (guard === undefined) return client;
  for (const text of introduction.claims) {
    const claims = unlessUnreadable(() => guard.decode?.(text));
    if (claims === undefined) continue;
    proofs.set(client, { claims, again: async () => ({ name: undefined, claims }) });
    return client;
  }
  return undefined;
}

function unlessUnreadable<Value>(decode: () => Value): Value | undefined {
  try {
    return decode();
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
