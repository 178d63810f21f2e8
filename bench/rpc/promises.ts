import { zmtp } from "hawser/transport/zmtp";
import { hawserStack } from "../transport/hawser.ts";
import type { Receive, Stack } from "../transport/stack.ts";

const transport = hawserStack(zmtp);

/**
 * No service, only what `client.submit` promises its caller: a promise for each request, a copy of the request so that the
 * caller may reuse its bytes, and a copy of the answer that the caller owns. It shows how much of a command this interface needs.
 */
export const zmtpWithPromises: Stack = {
  serve: transport.serve,
  async connect(port, received) {
    /** Answers arrive in the order of their requests. The place in this ring follows from a count of 16 bits. */
    const waiting = new Array<Receive | undefined>(0x10000).fill(undefined);
    let requests = 0;
    let answers = 0;
    const send = await transport.connect(port, (answer) => {
      const place = answers++ & 0xffff;
      waiting[place]?.(new Uint8Array(answer));
      waiting[place] = undefined;
    });
    const wait = (resolve: Receive): void => {
      waiting[requests++ & 0xffff] = resolve;
    };
    return (request) => {
      void new Promise(wait).then(received);
      send(new Uint8Array(request));
    };
  },
};
