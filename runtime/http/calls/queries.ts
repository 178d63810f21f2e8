import type { Client } from "../../client/client.ts";
import { refusedError } from "../../protocol/client/call-errors.ts";
import { isBytes } from "../../protocol/shared/own-bytes.ts";
import type { GatewayRoute } from "../../server/member/gateway-listener.ts";
import { withTimeout } from "../../shell/with-timeout.ts";
import { noLeader, stopping } from "../problem.ts";

/** Lets this member answer a query itself if it can, and otherwise asks through the session. Both ways reject with the same errors. */
export function answerQuery(
  route: GatewayRoute,
  client: Client,
  query: Uint8Array,
  options: { readonly caller: string; readonly timeoutMs: number },
): Promise<Uint8Array> {
  return route.queryLocally(query, client.sessionId, options.caller).then((answer) => {
    if (answer === undefined) return client.query(query, options);
    if (isBytes(answer)) return answer;
    throw refusedError("query", answer);
  }, refuseAsStopping);
}

/** The member has failed, for example at a damaged file. It logs why, and another member can answer. */
function refuseAsStopping(): never {
  throw stopping();
}

/** Answers a query while the store takes no writes, so that the gateway cannot get a session. */
export async function answerWithoutSession(
  route: GatewayRoute,
  query: Uint8Array,
  options: { readonly caller: string; readonly timeoutMs: number },
): Promise<Uint8Array> {
  const answer = await withTimeout(route.queryWithoutSession(query, options.caller), options.timeoutMs);
  if (answer === undefined) throw noLeader();
  if (isBytes(answer)) return answer;
  throw refusedError("query", answer);
}
