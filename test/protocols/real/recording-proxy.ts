import { onTestFinished } from "vitest";
import { piecesOf } from "../../support/decoded.ts";
import { ipv4, pcap } from "../../support/make-capture.ts";
import { type Side, TcpProxy } from "../../support/proxy.ts";

export interface Recording {
  /** Where the client connects. */
  readonly port: number;
  readonly sent: Readonly<Record<Side, readonly Buffer[]>>;
  /** A pcap file of all that has passed. */
  capture(): Buffer;
}

/** Starts a proxy that records one connection, because capturing packets needs privileges. It stops with its test. */
export async function recordingProxy(serverPort: number): Promise<Recording> {
  const proxy = await TcpProxy.start(serverPort);
  onTestFinished(() => proxy.close());
  const sent: Record<Side, Buffer[]> = { client: [], server: [] };
  const sequences = { client: 1, server: 1 };
  const packets = [
    ipv4({ sequence: 0, flags: "S" }),
    ipv4({ sequence: 0, acknowledged: 1, flags: "S", isFromServer: true }),
  ];
  proxy.passes = (bytes, from) => {
    sent[from].push(bytes);
    for (const payload of piecesOf(bytes, [segmentBytes])) {
      packets.push(ipv4({ payload, sequence: sequences[from], isFromServer: from === "server" }));
      sequences[from] += payload.length;
    }
    return bytes;
  };
  return { port: proxy.port, sent, capture: () => pcap(packets) };
}

/** The segment size of Ethernet. */
const segmentBytes = 1448;
