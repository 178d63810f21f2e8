import { ByteQueue } from "../../../wire/stream/byte-queue.ts";
import { type Answered, type Incoming, isComplete, type Peer, pieceBytes, type Sending } from "../exchange.ts";
import { Problem } from "../problem.ts";

/** Answers a standard `Request`. */
export async function exchangeByFetch(
  request: Request,
  peer: Peer | undefined,
  answer: (incoming: Incoming) => Promise<Answered>,
): Promise<Response> {
  const url = new URL(request.url);
  let cancelled = (): void => {};
  const { reply, sending } = await answer({
    method: request.method,
    target: url.pathname + url.search,
    headers: { host: url.host, ...Object.fromEntries(request.headers) },
    peer: { address: peer?.address, isEncrypted: peer?.isEncrypted ?? url.protocol === "https:" },
    body: (arrived) => bodyOf(request, arrived),
    whenGone(gone) {
      // Servers report a disconnect through the request's signal, or by cancelling the body of the response.
      cancelled = gone;
      if (request.signal.aborted) gone();
      else request.signal.addEventListener("abort", gone, { once: true });
    },
  });
  const { status, headers, body } = reply;
  if (!isComplete(body)) {
    const first = await body.next();
    return new Response(streamOf(first.value ?? "", body, sending, cancelled), { status, headers });
  }
  const byteLength = body === undefined ? 0 : Buffer.byteLength(body);
  const isHead = request.method === "HEAD";
  const withLength = () => ({ status, headers: { ...headers, "content-length": `${byteLength}` } });
  // Only a stream reveals when the server has sent the answer. A short answer costs less than a stream would, so it is
  // left to the server.
  if (body !== undefined && byteLength > pieceBytes && !isHead)
    return new Response(streamOf(body, undefined, sending, cancelled), withLength());
  sending.end(byteLength);
  return body !== undefined && isHead ? new Response(null, withLength()) : new Response(body, { status, headers });
}

async function bodyOf(request: Request, arrived: (byteLength: number) => void): Promise<Uint8Array> {
  if (request.bodyUsed) {
    throw new Problem(
      500,
      "ERR_INTERNAL",
      "another handler has read the body; the program must give the API a fresh request",
    );
  }
  const body = new ByteQueue();
  try {
    // A cancelled body makes some servers close the connection before the answer.
    for await (const piece of request.body?.values({ preventCancel: true }) ?? []) {
      arrived(piece.length);
      body.collect(piece);
    }
  } catch (error) {
    throw error instanceof Problem ? error : new Problem(400, "ERR_BAD_REQUEST", "the body was cut short");
  }
  return body.view();
}

/** Yields `first` and then the `events`, piece by piece as they are read. */
function streamOf(
  first: string | Uint8Array,
  events: AsyncIterator<string | Uint8Array> | undefined,
  sending: Sending,
  gone: () => void,
): ReadableStream<Uint8Array> {
  type Controller = ReadableStreamDefaultController<Uint8Array>;
  let rest: Uint8Array = NOTHING;
  let isOver = false;
  const cancel = (): void => {
    isOver = true;
    rest = NOTHING;
    sending.end();
    gone();
  };
  const begin = (part: string | Uint8Array, controller: Controller): void => {
    rest = typeof part === "string" ? Buffer.from(part) : part;
    sending.begin(rest.length, {
      cutOff() {
        cancel();
        controller.error(new Error("the caller does not read its answers"));
      },
    });
  };
  const pull = async (controller: Controller): Promise<void> => {
    if (rest.length === 0) {
      sending.end();
      const next = await events?.next();
      if (isOver) return;
      if (next === undefined || next.done) return controller.close();
      begin(next.value, controller);
      if (isOver) return;
    }
    controller.enqueue(rest.subarray(0, pieceBytes));
    rest = rest.length > pieceBytes ? rest.subarray(pieceBytes) : NOTHING;
    // Short events, such as heartbeats, must not count as progress of a caller's other answers.
    if (rest.length > 0) return sending.progressed();
    if (events !== undefined) return;
    sending.end();
    controller.close();
  };
  // `bind` is used because a closure would keep `first` for as long as the stream lasts.
  return new ReadableStream({ start: begin.bind(undefined, first), pull, cancel }, { highWaterMark: 0 });
}

const NOTHING = new Uint8Array(0);
