import type { Incoming, Peer, Reply } from "./exchange.ts";
import { Problem } from "./problem.ts";

/** Answers a standard `Request`. */
export async function exchangeByFetch(
  request: Request,
  peer: Peer | undefined,
  answer: (incoming: Incoming) => Promise<Reply>,
): Promise<Response> {
  const url = new URL(request.url);
  let cancelled = (): void => {};
  const { status, headers, body } = await answer({
    method: request.method,
    target: url.pathname + url.search,
    headers: { host: url.host, ...Object.fromEntries(request.headers) },
    peer: { address: peer?.address, isEncrypted: peer?.isEncrypted ?? url.protocol === "https:" },
    body: (arrived) => bodyOf(request, arrived),
    whenGone(gone) {
      // Servers report a caller's end by the request's signal, or by cancelling the body of the response.
      cancelled = gone;
      if (request.signal.aborted) gone();
      else request.signal.addEventListener("abort", gone, { once: true });
    },
  });
  const isWhole = typeof body !== "object" || ArrayBuffer.isView(body);
  return new Response(isWhole ? (body ?? null) : streamOf(body, cancelled), { status, headers });
}

async function bodyOf(request: Request, arrived: (byteLength: number) => void): Promise<Uint8Array> {
  if (request.bodyUsed) {
    throw new Problem(
      500,
      "ERR_INTERNAL",
      "another handler has read the body; the program must give the API a fresh request",
    );
  }
  const pieces: Uint8Array[] = [];
  try {
    // A cancelled body makes some servers close the connection before the answer.
    for await (const piece of request.body?.values({ preventCancel: true }) ?? []) {
      arrived(piece.length);
      pieces.push(piece);
    }
  } catch (error) {
    throw error instanceof Problem ? error : new Problem(400, "ERR_BAD_REQUEST", "the body was cut short");
  }
  return Buffer.concat(pieces);
}

function streamOf(texts: AsyncIterableIterator<string>, cancel: () => void): ReadableStream<Uint8Array> {
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    const next = await texts.next();
    if (next.done) controller.close();
    else controller.enqueue(Buffer.from(next.value));
  };
  return new ReadableStream({ pull, cancel }, { highWaterMark: 0 });
}
