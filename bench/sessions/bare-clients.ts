import { loadStack } from "../transport/load-stack.ts";
import type { Paced } from "./pace.ts";

/** Opens connections to a bare `node:net` server that returns all bytes. */
export async function connectBare(port: number, connections: number): Promise<readonly Paced[]> {
  const { connect } = await loadStack("tcp");
  const payload = new Uint8Array(KEEP_ALIVE_BYTES);
  const clients: Paced[] = [];
  for (let left = connections; left > 0; left--) {
    let answered = 0;
    const send = await connect(port, () => {
      answered += 1;
    });
    clients.push({
      get answered() {
        return answered;
      },
      keepAlive() {
        send(payload);
      },
    });
  }
  return clients;
}

/** With the four bytes of its length, this equals the size of hawser's keep-alive. */
const KEEP_ALIVE_BYTES = 13;
