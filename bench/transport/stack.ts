/** A way to send messages between processes. The server returns every message to its sender. */
export interface Stack {
  /** Starts an echoing server on a free port of 127.0.0.1, and resolves with the port. */
  serve(): Promise<number>;
  /** Connects, and returns the function that sends one message. The bytes of a message never change afterwards. */
  connect(port: number, received: Receive): Promise<Send>;
  /** Processor time in microseconds of other processes that work for the server. */
  otherCpuUs?(): number;
}

export type Receive = (message: Uint8Array) => void;
export type Send = (message: Uint8Array) => void;

export type StackName = keyof typeof loaders;

/** Loads only one stack, so that the memory figures are its own. */
export function loadStack(name: StackName): Promise<Stack> {
  return loaders[name]();
}

const loaders = {
  tcp: async (): Promise<Stack> => (await import("./tcp.ts")).tcp,
  "tcp-write-each": async (): Promise<Stack> => (await import("./tcp.ts")).tcpWriteEach,
  ws: async (): Promise<Stack> => (await import("./websocket.ts")).websocket,
  zeromq: async (): Promise<Stack> => (await import("./bare-zeromq.ts")).bareZeromq,
  "hawser-zeromq": async (): Promise<Stack> =>
    (await import("./hawser.ts")).hawserStack((await import("hawser/transport/zeromq")).zeromq),
  "hawser-zmtp": async (): Promise<Stack> =>
    (await import("./hawser.ts")).hawserStack((await import("hawser/transport/zmtp")).zmtp),
  "hawser-websocket": async (): Promise<Stack> =>
    (await import("./hawser.ts")).hawserStack(
      (await import("hawser/transport/websocket/server")).webSocketServer(),
      "ws",
    ),
  "hawser-zmtp-curve": async (): Promise<Stack> =>
    (await import("./hawser.ts")).hawserStack((await import("./curve.ts")).zmtpWithCurve),
  nats: async (): Promise<Stack> => (await import("../rpc/nats.ts")).nats,
  "grpc-unary": async (): Promise<Stack> => (await import("../rpc/grpc.ts")).grpcUnary,
  "grpc-stream": async (): Promise<Stack> => (await import("../rpc/grpc.ts")).grpcStream,
  "socket.io": async (): Promise<Stack> => (await import("../rpc/socket-io.ts")).socketIo,
  "zmtp-promises": async (): Promise<Stack> => (await import("../rpc/promises.ts")).zmtpWithPromises,
  "hawser-memory": async (): Promise<Stack> => (await import("../rpc/hawser.ts")).hawserMemory,
  "hawser-lmdb": async (): Promise<Stack> => (await import("../rpc/hawser.ts")).hawserLmdb,
  "disk-flush": async (): Promise<Stack> => (await import("../rpc/disk.ts")).diskFlush,
};

/** The stacks that only transmit messages, in the order of the tables. The first one is the reference. */
export const stackNames: readonly StackName[] = [
  "tcp",
  "tcp-write-each",
  "ws",
  "zeromq",
  "hawser-zeromq",
  "hawser-zmtp",
  "hawser-websocket",
];

/** The stacks for requests and answers. The first one is the reference. */
export const rpcStackNames: readonly StackName[] = [
  "tcp",
  "ws",
  "nats",
  "grpc-unary",
  "grpc-stream",
  "socket.io",
  "zeromq",
  "hawser-zmtp",
  "zmtp-promises",
  "hawser-memory",
  "hawser-lmdb",
  "disk-flush",
];

/** Descriptions for `--help`. */
export const stackDescriptions: Readonly<Record<StackName, string>> = {
  tcp: "node:net, length prefix, one write for all messages of a turn",
  "tcp-write-each": "node:net, length prefix, one write for each message",
  ws: "WebSocket by the ws package, binary, not compressed",
  zeromq: "CLIENT and SERVER of the zeromq package, without hawser",
  "hawser-zeromq": "hawser/transport/zeromq",
  "hawser-zmtp": "hawser/transport/zmtp",
  "hawser-websocket": "hawser/transport/websocket, with the sockets of the ws package on both sides",
  "hawser-zmtp-curve": "hawser/transport/zmtp with CURVE",
  nats: "NATS request and reply by the @nats-io/transport-node package, with a broker between",
  "grpc-unary": "@grpc/grpc-js, a call for each request",
  "grpc-stream": "@grpc/grpc-js, one stream for all",
  "socket.io": "socket.io over WebSocket, with acknowledgements",
  "zmtp-promises": "no sessions: hawser's transport, with the promise and the two copies of each submit",
  "hawser-memory": "hawser complete: sessions, commands applied once, a log in memory",
  "hawser-lmdb": "hawser complete, each answer after its command was flushed to the disk",
  "disk-flush": "no service: the disk alone writes and flushes one message after the other",
};
