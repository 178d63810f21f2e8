import { expect, test, vi } from "vitest";
import { exchangeByFetch } from "../../runtime/service/http/connections/fetch-exchange.ts";
import { type Incoming, type Outlet, pieceBytes, type Reply } from "../../runtime/service/http/exchange.ts";

/** Answers a request with this body, and shows what the exchange reports. Nothing is sent anywhere. */
async function exchange(body: Reply["body"], init: RequestInit = {}) {
  const sending = {
    begin: vi.fn<(length: number, outlet: Outlet) => boolean>(() => true),
    progressed: vi.fn(),
    end: vi.fn(),
  };
  const gone = vi.fn();
  const response = await exchangeByFetch(new Request("http://localhost/", init), undefined, async (incoming) => {
    incoming.whenGone(gone);
    return { reply: { status: 200, headers: {}, body }, sending };
  });
  return { response, sending, gone };
}

/** Returns the error with which reading the body fails. */
async function readError(request: Request, arrived: Parameters<Incoming["body"]>[0] = () => {}): Promise<unknown> {
  return exchangeByFetch(request, undefined, async (incoming) => {
    await incoming.body(arrived);
    throw new Error("the body was read");
  }).catch((error: unknown) => error);
}

const long = new Uint8Array(2 * pieceBytes + 1).fill(7);

test("a body that another handler has read is a bug of the program", async () => {
  const request = new Request("http://localhost/", { method: "POST", body: "{}" });
  await request.text();
  expect(await readError(request)).toMatchObject({ status: 500, code: "ERR_INTERNAL" });
});

test("a body that breaks off is a bad request", async () => {
  const body = new ReadableStream({ pull: (controller) => controller.error(new Error("reset")) });
  const request = new Request("http://localhost/", { method: "POST", body, duplex: "half" });
  expect(await readError(request)).toMatchObject({ status: 400, code: "ERR_BAD_REQUEST" });
});

test("a caller that has left before the request is handled is noticed at once", async () => {
  expect((await exchange("", { signal: AbortSignal.abort() })).gone).toHaveBeenCalledOnce();
});

test("a long answer counts as unsent until its last piece is read", async () => {
  const { response, sending } = await exchange(long);
  expect([response.headers.get("content-length"), sending.end.mock.calls]).toEqual([`${long.length}`, []]);
  expect(Buffer.compare(new Uint8Array(await response.arrayBuffer()), long)).toBe(0);
  expect([sending.progressed.mock.calls.length, sending.end.mock.calls.length]).toEqual([2, 1]);
});

test("HEAD gets the length of a long answer, and no body", async () => {
  const { response } = await exchange(long, { method: "HEAD" });
  expect([response.headers.get("content-length"), response.body]).toEqual([`${long.length}`, null]);
});

test("an answer that is cut off fails for its reader, and ends the request", async () => {
  const { response, sending, gone } = await exchange(long);
  sending.begin.mock.lastCall?.[1].cutOff();
  await expect(response.arrayBuffer()).rejects.toThrow("does not read");
  expect(gone).toHaveBeenCalledOnce();
});

test("an event that comes after the reader has left is not counted as unsent", async () => {
  let arrive = (_: IteratorResult<string>) => {};
  const next = vi.fn(() => new Promise((resolve) => (arrive = resolve)));
  next.mockResolvedValueOnce({ value: "first" });
  const { response, sending } = await exchange({ next } as never);
  const reader = response.body?.getReader();
  await reader?.read();
  void reader?.read();
  await expect.poll(() => next.mock.calls.length, { interval: 1 }).toBe(2);
  await reader?.cancel();
  arrive({ value: "late" });
  await next.mock.results[1]?.value;
  expect(sending.begin).toHaveBeenCalledOnce();
});

test("an event that exceeds the caller's quota ends the stream, and is not sent", async () => {
  const { response, sending } = await exchange({ next: async () => ({ value: "event" }) } as never);
  sending.begin.mockImplementation((_, outlet) => {
    outlet.cutOff();
    return false;
  });
  const reader = response.body?.getReader();
  expect((await reader?.read())?.value).toHaveLength(5);
  await expect(reader?.read()).rejects.toThrow("does not read");
});
