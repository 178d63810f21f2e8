import { connect } from "hawser/client";
import { webSocket } from "hawser/transport/websocket";

/** What a client in some runtime has seen. Every value can be sent as JSON. */
export interface Story {
  /** Lines of the journal that the client has written, with the positions that it was told. */
  readonly written: readonly (readonly [line: string, position: number])[];
  /** The answer to a line that the journal refuses. */
  readonly refusal: string;
  /** Whether the session survived the crashes of the server, and a restart of the client. */
  readonly isSameSession: boolean;
}

/** Uses a journal from any runtime, until its server has crashed `crashes` times. */
export async function writeThroughCrashes(address: string, name: string, crashes: number): Promise<Story> {
  let session: Uint8Array = new Uint8Array();
  const options = {
    members: { "node-1": address },
    transport: webSocket(),
    // On a busy machine the server is down for most of the time between two kills.
    connectTimeoutMs: 600_000,
    requestTimeoutMs: 60_000,
    saveSession(token: Uint8Array) {
      session = token;
    },
  };
  const client = await connect(options);
  const { sessionId } = client;
  const submit = async (text: string) => decoder.decode(await client.submit(encoder.encode(text)));
  const refusal = await submit("refuse").catch(({ code }) => String(code));

  let returns = 0;
  const watching = (async () => {
    for await (const { type } of client.status()) if (type === "connected") returns += 1;
  })();
  const written: [string, number][] = [];
  const write = async (writer: number) => {
    // The first status tells of the present connection.
    for (let count = 0; returns <= crashes; count++) {
      const line = `${name}.${writer}.${count} ${"é😀".repeat(count % 5)}`;
      await client.capacity();
      written.push([line, Number(await submit(line))]);
    }
  };
  await Promise.all(Array.from({ length: 8 }, (_, writer) => write(writer)));

  await client.disconnect();
  const successor = await connect({ ...options, session });
  const isSameSession = successor.sessionId === sessionId && client.sessionId === sessionId;
  await successor.close();
  await client.close();
  await watching;
  return { written, refusal, isSameSession };
}

const encoder = new TextEncoder();
const decoder = new TextDecoder();
