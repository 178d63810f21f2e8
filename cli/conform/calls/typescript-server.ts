import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import {
  type CallServer,
  type CallServerOptions,
  type CallTypes,
  type FlowContext,
  type RefusalOptions,
  serveStream,
  serveZeromq,
} from "../../../runtime/calls/index.ts";
import type { AdapterAction } from "./adapter.ts";
import type { Message } from "./family-messages.ts";
import { Commands, hexIn, messageOf, type Side } from "./typescript-steering.ts";
import { zeromqPackage } from "./zeromq-package.ts";

class SteeredHandler {
  readonly commands = new Commands();
  yielded = 0;
}

type Context = FlowContext<CallTypes>;

/** Starts a server, and returns the function that follows the further commands. */
export async function steerServer(side: Side, first: AdapterAction): Promise<(action: AdapterAction) => void> {
  const { print } = side;
  const running: SteeredHandler[] = [];
  const { address, close } = await listen(side, first, handlersOf(side, running));
  print({ event: "ready", address });
  return (action) => {
    const { call = 0 } = action;
    if (action.action === "close") void close().then(() => print({ event: "closed" }));
    else if (action.action === "count") print({ event: "counted", call, count: running[call]?.yielded ?? 0 });
    else running[call]?.commands.add(action);
  };
}

/** A handler for each flow, and under any other name one for a message without an answer. */
function handlersOf(side: Side, running: SteeredHandler[]): object {
  const streaming = (request: Message, ...rest: unknown[]) => follow(side, running, request, rest);
  const single = async (request: Message, ...rest: unknown[]) => (await streaming(request, ...rest).next()).value;
  const ofFlows = new Map(side.calls.flows.map(({ method, partial }) => [method, partial ? streaming : single]));
  return new Proxy({}, { get: (_, name) => ofFlows.get(String(name)) ?? single });
}

async function* follow(
  { calls, print }: Side,
  running: SteeredHandler[],
  request: Message,
  rest: readonly unknown[],
): AsyncGenerator<Message> {
  const { peer, signal, version } = rest.at(-1) as Context;
  const more = rest.length > 1 ? (rest[0] as AsyncIterable<Message>)[Symbol.asyncIterator]() : undefined;
  const own = new SteeredHandler();
  const call = running.push(own) - 1;
  print({ event: "request", call, hex: hexIn(calls, calls.requests, request), version });
  let isAborted = true;
  try {
    for (;;) {
      const { action, hex } = await own.commands.next(signal);
      isAborted = action !== "fail" && action !== "finish";
      if (action === "fail") throw new Error("the handler was told to fail");
      if (action === "finish") return;
      if (action === "leave") peer.end();
      if (action === "push") await peer.send(messageOf(calls.answers, hex));
      if (action === "read") {
        const { value } = (await more?.next()) ?? {};
        print(value ? { event: "more", call, hex: hexIn(calls, calls.requests, value) } : { event: "end", call });
      }
      if (action !== "answer") continue;
      own.yielded++;
      yield messageOf(calls.answers, hex);
    }
  } finally {
    if (isAborted) print({ event: "aborted", call });
  }
}

async function listen(
  { calls, print, cleanup }: Side,
  { link, options = {} }: AdapterAction,
  handlers: object,
): Promise<{ readonly address: string; close(): Promise<unknown> }> {
  const { cert, key = "", onConnect, ...given } = options;
  const own: CallServerOptions & RefusalOptions<CallTypes> = {
    ...given,
    onError: ({ code }) => print({ event: "error", code }),
    ...(onConnect !== undefined && { onConnect: ({ peer }) => peer.send(messageOf(calls.answers, onConnect)) }),
  };
  if (link === "zeromq") {
    const router = new (zeromqPackage().Router)();
    await router.bind(`tcp://${HOST}:0`);
    cleanup.defer(() => router.closed || router.close());
    return { address: router.lastEndpoint as string, close: serveZeromq(calls, router, handlers, own).close };
  }
  const served: CallServer[] = [];
  const accept = (socket: Socket) => {
    cleanup.defer(() => socket.destroy());
    served.push(serveStream(calls, socket, handlers, own));
  };
  const listener =
    cert === undefined
      ? createServer(accept)
      : createTlsServer({ cert: readFileSync(cert), key: readFileSync(key) }, accept);
  cleanup.defer(() => listener.close());
  await once(listener.listen(0, HOST), "listening");
  const close = () => {
    listener.close();
    return Promise.all(served.map((one) => one.close()));
  };
  return { address: `tcp://${HOST}:${(listener.address() as AddressInfo).port}`, close };
}

const HOST = "127.0.0.1";
