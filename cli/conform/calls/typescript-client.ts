import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { connect as connectTls } from "node:tls";
import {
  type CallClient,
  type CallClientOptions,
  type CallTypes,
  connectStream,
  connectZeromq,
  type Flow,
  RequestError,
} from "../../../runtime/calls/index.ts";
import type { AdapterAction } from "./adapter.ts";
import type { Message } from "./family-messages.ts";
import { Commands, hexIn, messageOf, type Side } from "./typescript-steering.ts";
import { zeromqPackage } from "./zeromq-package.ts";

class SteeredCall {
  readonly reads = new Commands();
  readonly more = new Commands();
  readonly abort = new AbortController();
  taken = 0;
}

/** Opens a client, and returns the function that follows the further commands. */
export async function steerClient(side: Side, first: AdapterAction): Promise<(action: AdapterAction) => void> {
  const { calls, print } = side;
  const client = await open(side, first);
  const started = new Map<number | undefined, SteeredCall>();
  print({ event: "ready" });
  return (action) => {
    const { call } = action;
    const own = started.getOrInsertComputed(call, () => new SteeredCall());
    const failed = (error: { readonly code?: string }) =>
      print({
        event: "failed",
        call,
        code: error.code,
        outcome: error instanceof RequestError ? error.outcome : undefined,
      });
    if (action.action === "call") run(side, client, action, own).catch(failed);
    if (action.action === "send")
      client.send(messageOf(calls.requests, action.hex)).then(() => print({ event: "end", call }), failed);
    if (action.action === "read") own.reads.add(action);
    if (action.action === "more") own.more.add(action);
    if (action.action === "cancel") own.abort.abort(new RequestError("ERR_ABORTED", "unknown", "it was cancelled"));
    if (action.action === "count") print({ event: "counted", call, count: own.taken });
    if (action.action === "close")
      client.close().then(
        () => print({ event: "closed" }),
        ({ code }) => print({ event: "closed", code }),
      );
  };
}

async function open(side: Side, { link, address = "", options = {} }: AdapterAction): Promise<CallClient<CallTypes>> {
  const { calls, print, cleanup } = side;
  const { ca, onConnect, ...given } = options;
  const own: CallClientOptions<CallTypes> = {
    ...given,
    onMessage: (message) => print({ event: "message", hex: hexIn(calls, calls.answers, message) }),
    onError: ({ code }) => print({ event: "error", code }),
    ...(onConnect !== undefined && {
      onConnect: (methods) => invoke(side, methods, { action: "call", hex: onConnect }),
    }),
  };
  const closing = (client: CallClient<CallTypes>) => cleanup.adopt(client, () => void client.close().catch(() => {}));
  if (link === "zeromq") {
    const dealer = new (zeromqPackage().Dealer)();
    dealer.connect(address);
    return closing(connectZeromq(calls, dealer, own));
  }
  const { hostname: host, port } = new URL(address);
  const place = { host, port: Number(port) };
  const dial = () => (ca === undefined ? connect(place) : connectTls({ ...place, ca: readFileSync(ca) }));
  return closing(connectStream(calls, dial, own));
}

async function run(side: Side, client: object, action: AdapterAction, own: SteeredCall): Promise<void> {
  const { calls, print } = side;
  const { call } = action;
  const result = invoke(side, client, action, own);
  const show = (answer: unknown) => print({ event: "answer", call, hex: hexIn(calls, calls.answers, answer) });
  if (result instanceof Promise) return show(await result);
  for await (const answer of result) {
    show(answer);
    await own.reads.next(own.abort.signal);
  }
  print({ event: "end", call });
}

function invoke(
  { calls }: Side,
  methods: object,
  { hex, keepsId, timeoutMs }: AdapterAction,
  own = new SteeredCall(),
): Promise<unknown> | AsyncIterable<unknown> {
  const request = messageOf(calls.requests, hex);
  const { method, match = "", ids, more } = calls.flows.findLast(({ ask }) => ask === request.type) as Flow;
  const { signal } = own.abort;
  async function* further(): AsyncGenerator<Message> {
    for (let next = await own.more.next(signal); next.hex !== undefined; next = await own.more.next(signal)) {
      own.taken++;
      yield messageOf(calls.requests, next.hex);
    }
  }
  const fields = ids === undefined || keepsId ? request : { ...request, [match]: undefined };
  return Reflect.get(methods, method)(fields, ...(more === undefined ? [] : [further()]), { timeoutMs, signal });
}
