import type { Client } from "../../../client/client.ts";
import { refusedError } from "../../../protocol/client/call-errors.ts";
import { isBytes } from "../../../protocol/shared/own-bytes.ts";
import type { GatewayRoute } from "../../../server/member/gateway-listener.ts";
import { withTimeout } from "../../../shared/shell/with-timeout.ts";
import { noLeader, stopping } from "../problem.ts";

/**
 * Lets this member answer a query itself if it can, and otherwise asks through the session. Both ways reject with the same errors.
 * There is no `client` while the store takes no writes, because the gateway then cannot get a session.
 */
export function answerQuery(
  route: GatewayRoute,
  client: Client | undefined,
  query: Uint8Array,
  options: { readonly caller: string; readonly timeoutMs: number },
): Promise<Uint8Array> {
  const local = client
    ? route.queryLocally(query, client.sessionId, options.caller)
    : withTimeout(route.queryWithoutSession(query, options.caller), options.timeoutMs);
  return local.then((answer) => {
    if (isBytes(answer)) return answer;
    if (answer !== undefined) throw refusedError("query", answer);
    if (client === undefined) throw noLeader();
    return client.query(query, options);
  }, client && refuseAsStopping);
}

/** The member has failed, for example at a damaged file. It logs why, and another member can answer. */
function refuseAsStopping(): never {
  throw stopping();
}
