/** The generated client, over WebSocket, which is the transport that takes a user's token. */
import { HOST, type Place, REFUSED } from "../task.ts";
import { connect } from "./generated/client.ts";
import type { Connect } from "./task.ts";

export function byWebSocket({ ports }: Place): Connect {
  return async (token) => {
    const client = await connect(`http://${HOST}:${ports[0]}`, { token });
    return {
      open: (first, count) => client.open({ first, count }),
      async transfer(idempotencyKey, from, to, amount) {
        const answer = await client.transfer({ from, to, amount }, { idempotencyKey });
        return answer.type === "Moved" ? answer.balance : REFUSED;
      },
      get: async (id) => (await client.getAccount({ id })).account,
      list: async (from, limit) => (await client.listAccounts({ from, limit })).accounts,
      close: () => client.$close(),
    };
  };
}
