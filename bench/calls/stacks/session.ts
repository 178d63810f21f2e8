import { connect } from "hawser/client";
import { startServer } from "hawser/server";
import { memoryEngine } from "hawser/server/memory";
import { echo as withoutState } from "../../echo.ts";
import { checked } from "../accounts.ts";
import {
  decodeRequestMessage,
  decodeResponseMessage,
  encodeRequestMessage,
  encodeResponseMessage,
} from "../generated/codec.ts";
import { HOST, type Stack } from "../stack.ts";

/** The log is in memory, because no rival writes to a disk. The session pairs the answers, so the id is unused. */
export function session(method: "query" | "submit"): Stack {
  return {
    async serve() {
      const stateMachine = { ...withoutState, apply: echo, query: echo };
      const member = { memberId: "a", address: `tcp://${HOST}:0`, engine: memoryEngine() };
      const server = await startServer({ ...member, stateMachine });
      return Number(new URL(server.address).port);
    },
    async connect(port) {
      const client = await connect({ members: { a: `tcp://${HOST}:${port}` } });
      return checked({
        async echo(accounts) {
          const bytes = await client[method](encodeRequestMessage({ type: "Echo", id: 0, accounts }));
          const answer = decodeResponseMessage(bytes);
          if (answer.type !== "Echoed") throw new Error(`the answer is ${answer.type}`);
          return answer;
        },
      });
    },
  };
}

function echo(bytes: Uint8Array): Uint8Array {
  const request = decodeRequestMessage(bytes);
  if (request.type !== "Echo") throw new Error(`the request is ${request.type}`);
  return encodeResponseMessage({ type: "Echoed", id: 0, accounts: request.accounts });
}
