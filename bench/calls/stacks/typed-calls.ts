import { connectTransport, serveTransport } from "hawser/calls";
import { zmtp } from "hawser/transport/zmtp";
import { accountsIn, checked } from "../accounts.ts";
import { requestCalls } from "../generated/calls.ts";
import { HOST, type Stack } from "../stack.ts";

export const typedCalls: Stack = {
  async serve() {
    const server = await serveTransport(requestCalls, zmtp, `tcp://${HOST}:0`, {
      echo: ({ accounts }) => ({ type: "Echoed", accounts }),
      async *list(range) {
        for (const account of accountsIn(range)) yield { type: "Listed", account };
        yield { type: "Done" };
      },
    });
    return Number(new URL(server.address).port);
  },
  async connect(port) {
    const client = connectTransport(requestCalls, zmtp, `tcp://${HOST}:${port}`);
    return checked({
      echo: (accounts) => client.echo({ accounts }),
      async list(range, take) {
        for await (const answer of client.list(range)) if (answer.type === "Listed") take(answer.account);
      },
    });
  },
};
