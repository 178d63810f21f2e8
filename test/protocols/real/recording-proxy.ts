import type { Socket } from "node:net";
import { onTestFinished } from "vitest";
import { Capture, type Conversation } from "../../dissector/capture.ts";
import { type Side, TcpProxy } from "../../support/proxy.ts";

export interface Recording {
  /** Where clients connect. */
  readonly port: number;
  readonly capture: Capture;
  readonly sent: Readonly<Record<Side, readonly Buffer[]>>;
}

/** Starts a proxy that records what passes, because capturing packets needs privileges. It stops with its test. */
export async function recordingProxy(serverPort: number): Promise<Recording> {
  const proxy = await TcpProxy.start(serverPort);
  onTestFinished(() => proxy.close());
  const [capture, conversations] = [new Capture(), new Map<Socket, Conversation>()];
  const sent: Record<Side, Buffer[]> = { client: [], server: [] };
  proxy.passes = (bytes, from, { client }) => {
    const conversation =
      conversations.get(client) ?? capture.converse({ port: client.remotePort ?? 0 }, { port: serverPort });
    conversations.set(client, conversation);
    sent[from].push(bytes);
    for (let at = 0; at < bytes.length; at += segmentBytes)
      capture.send(conversation, conversation[from], bytes.subarray(at, at + segmentBytes));
    return bytes;
  };
  return { port: proxy.port, capture, sent };
}

/** The segment size of Ethernet. */
const segmentBytes = 1448;
