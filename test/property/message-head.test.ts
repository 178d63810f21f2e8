import * as fc from "fast-check";
import { expect, test } from "vitest";
import { clientMessage, serverMessage } from "../../generated/protocol/arbitraries.ts";
import { encodeClientMessage, encodeServerMessage } from "../../generated/protocol/codec.ts";
import { limits } from "../../runtime/limits.ts";
import { answerHeadOf, requestHeadOf } from "../../runtime/protocol/shared/message-head.ts";
import { tries } from "../support/effort.ts";

/** `schema/message-head.yaml` repeats a part of `schema/messages.yaml`. These tests compare the two. */
const requestHead = (frame: Uint8Array) => requestHeadOf(frame.subarray(0, limits.frameHeadBytes));

test("the beginning of a client's frame names every request of version 1, and nothing else", async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(clientMessage(1), (message) => {
      seen.add(message.type);
      const head = requestHead(encodeClientMessage(message, 1));
      if (message.type === "ClientRequest") expect(head).toEqual({ type: message.type, requestId: message.requestId });
      else if (message.type === "Query") expect(head).toEqual({ type: message.type });
      else expect(head).toBeUndefined();
    }),
    { numRuns: tries(100) },
  );
  expect([...seen]).toEqual(expect.arrayContaining(["ClientRequest", "Query", "KeepAlive"]));
});

test("the beginning of a server's frame names every answer with a result of version 1, and nothing else", async () => {
  const seen = new Set<string>();
  await fc.assert(
    fc.property(serverMessage(1), (message) => {
      seen.add(message.type);
      const head = answerHeadOf(encodeServerMessage(message, 1));
      const { type } = message;
      if (type === "ClientResponse") expect(head).toEqual({ type, requestId: message.requestId });
      else if (type === "QueryResponse") expect(head).toEqual({ type, correlationId: message.correlationId });
      else expect(head).toBeUndefined();
    }),
    { numRuns: tries(100) },
  );
  expect([...seen]).toEqual(expect.arrayContaining(["ClientResponse", "QueryResponse", "ServerRequest"]));
});

test("a frame of version 2 is none of them", async () => {
  await fc.assert(
    fc.property(clientMessage(2), serverMessage(2), (request, answer) => {
      expect(requestHead(encodeClientMessage(request, 2))).toBeUndefined();
      expect(answerHeadOf(encodeServerMessage(answer, 2))).toBeUndefined();
    }),
  );
});
