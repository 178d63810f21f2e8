import type { Transport } from "hawser/client";
import type { Stack } from "./stack.ts";

/** One of hawser's transports, used like hawser's clients and servers use it. `scheme`: how its addresses begin. */
export function hawserStack(transport: Transport, scheme = "tcp"): Stack {
  return {
    async serve() {
      const listener = await transport.listen(`${scheme}://127.0.0.1:0`, {
        connected() {},
        received: (routingId, frame) => listener.send(routingId, frame),
        lost() {},
        failed(error) {
          throw error;
        },
      });
      return Number(/\d+$/.exec(listener.address)?.[0]);
    },
    async connect(port, received) {
      const connection = transport.connect(`${scheme}://127.0.0.1:${port}`, {
        received,
        lost(reason) {
          throw new Error(`the connection to port ${port} was lost: ${reason}`);
        },
      });
      return (message) => connection.send(message);
    },
  };
}
