/** Conversations about a client's calls: their ids, their order, their time limits and their streams. */

import { setTimeout as delay } from "node:timers/promises";
import { deadlineMs, floodBytesMax, wrappingIdsMax } from "../limits.ts";
import type { ArrivedCall, ClientStage } from "./client-stage.ts";
import { type Conversations, onlyIf } from "./conversation.ts";
import type { Message } from "./family-messages.ts";
import { Deviation } from "./inbox.ts";
import { longest, type Material } from "./material.ts";
import { idAt, idCount, inCall, type SampleFlow } from "./sample-flow.ts";

export const clientCalls: Conversations<ClientStage> = {
  call: {
    note: "the client sends the requests of a flow, and its program gets each answer",
    flows: (material) => material.flows.filter((flow) => material.isCallable(flow)),
    isForEach: true,
    async play(stage, flow, material) {
      await stage.connect();
      for (const last of flow.last.length > 0 ? flow.last : [undefined]) {
        const call = await stage.call(flow);
        await sendAll(stage, call, material);
        await answerAll(stage, call, last);
      }
    },
  },

  "reordered-answers": {
    note: "each answer reaches the call with its id",
    flows: ({ matched }) => matched,
    async play(stage, flow) {
      await stage.connect();
      const calls = [await stage.call(flow), await stage.call(flow), await stage.call(flow)];
      if (new Set(calls.map(({ id }) => id)).size < calls.length) throw new Deviation("two calls have the same id");
      for (const call of calls.toReversed()) await stage.answer(call);
    },
  },

  "late-answer": {
    note: "an answer after the timeout reaches no other call",
    flows: ({ matched }) => matched,
    async play(stage, flow) {
      await stage.connect();
      const late = await stage.timedOutCall(flow);
      const next = await stage.call(flow);
      await stage.server.send(stage.lastOf(late));
      await stage.answer(next);
    },
  },

  "late-answer-without-id": {
    note: "after a timeout, the next call without an id waits for the late answer",
    flows: ({ inOrder }) => inOrder,
    async play(stage, flow) {
      await stage.connect();
      const late = await stage.timedOutCall(flow);
      const next = stage.start(flow);
      await stage.server.expectNothing();
      await stage.server.send(stage.lastOf(late));
      const call = await stage.arrival(flow, next);
      await stage.client.expectNothing();
      await stage.answer(call);
    },
  },

  "surplus-answer": {
    note: "an answer without an id and without a call ends the connection",
    flows: ({ inOrder }) => inOrder,
    async play(stage, flow, { answers }) {
      await stage.connect();
      const call = await stage.call(flow);
      const answer = stage.lastOf(call);
      await stage.server.send(answer, answer);
      await stage.expectAnswer(call, answer);
      await stage.client.expect({ event: "message", hex: answers.hex(answer) });
      await stage.client.expect({ event: "error", code: "ERR_PEER_MESSAGE" });
      await stage.expectFailure(stage.start(flow), "ERR_DISCONNECTED", "not-applied");
    },
  },

  "push-between-answers": {
    note: "a message that answers no call reaches the program before a later answer",
    flows: ({ matched, push }) => onlyIf(push, matched),
    async play(stage, flow, { push, answers }) {
      await stage.connect();
      const [first, second] = [await stage.call(flow), await stage.call(flow)];
      await stage.server.send(stage.lastOf(first), push as Message, stage.lastOf(second));
      for (const call of [first, second]) await stage.expectAnswer(call, stage.lastOf(call));
      const before = stage.client.history.findIndex(({ call }) => call === second.call);
      const pushed = await stage.client.expect({ event: "message", hex: answers.hex(push as Message) });
      if (stage.client.history.indexOf(pushed) > before) throw new Deviation("the later answer came first");
    },
  },

  "wrapping-ids": {
    note: "ids wrap within their range, and skip those whose last answer has not come",
    flows: ({ matched }) => matched.filter((flow) => idCount(flow) <= wrappingIdsMax),
    async play(stage, flow) {
      await stage.connect();
      const [late, open] = [await stage.timedOutCall(flow), await stage.call(flow)];
      const free = new Set(Array.from({ length: idCount(flow) }, (_, position) => idAt(flow, position)));
      for (const { id } of [late, open]) free.delete(id);
      for (let count = 0; count <= idCount(flow); count++) {
        const { id } = await stage.roundTrip(flow);
        if (!free.has(id)) throw new Deviation(`a call got the id ${id}, which is not free`);
      }
      await stage.answer(open);
    },
  },

  "given-id": {
    note: "calls with the same id of the program wait for each other",
    flows: ({ matched }) => matched,
    async play(stage, example) {
      const flow = { ...example, ask: inCall(example, example.ask, idAt(example, 2)), ids: undefined };
      await stage.connect();
      const first = await stage.call(flow, { keepsId: true });
      const second = stage.start(flow, { keepsId: true });
      await stage.server.expectNothing();
      await stage.answer(first);
      await stage.answer(await stage.arrival(flow, second));
    },
  },

  cancel: {
    note: "a cancelled call tells the server, and the connection goes on",
    flows: ({ singles }) => singles.filter(({ stop }) => stop !== undefined),
    async play(stage, flow) {
      await stage.connect({ inFlightMax: 1 });
      const call = await stage.call(flow);
      await cancel(stage, call);
      await stage.roundTrip(flow);
    },
  },

  "failed-handler": {
    note: "the schema's failure ends a call with an unknown outcome",
    flows: ({ singles }) => singles.filter(({ failure }) => failure !== undefined),
    async play(stage, flow) {
      await stage.connect();
      const { call, id } = await stage.call(flow);
      await stage.server.send(inCall(flow, flow.failure as Message, id));
      await stage.expectFailure(call, "ERR_HANDLER_FAILED", "unknown");
      await stage.roundTrip(flow);
    },
  },

  "in-flight-max": {
    note: "a call above inFlightMax waits, and is not applied if it times out there",
    flows: ({ matched }) => matched,
    async play(stage, flow) {
      await stage.connect({ inFlightMax: 1 });
      const first = await stage.call(flow);
      await stage.expectFailure(stage.start(flow, { timeoutMs: deadlineMs }), "ERR_TIMEOUT", "not-applied");
      await stage.answer(first);
      await stage.server.expectNothing();
      await stage.roundTrip(flow);
    },
  },

  "waiting-max": {
    note: "a call above waitingMax is refused at once",
    flows: ({ singles }) => singles,
    async play(stage, flow) {
      await stage.connect({ inFlightMax: 1, waitingMax: 1 });
      const first = await stage.call(flow);
      const waiting = new Set([stage.start(flow), stage.start(flow)]);
      const { call } = await stage.client.expect({ event: "failed", code: "ERR_OVERLOADED", outcome: "not-applied" });
      waiting.delete(call as number);
      await stage.answer(first);
      for (const other of waiting) await stage.answer(await stage.arrival(flow, other));
    },
  },

  "left-stream": {
    note: "leaving the loop over answers cancels the call, and its later answers reach nobody",
    flows: (material) => material.downloads.filter((flow) => flow.stop !== undefined && material.isCallable(flow)),
    async play(stage, flow) {
      await stage.connect({ inFlightMax: 1 });
      const call = await stage.call(flow);
      await stage.answer(call, partialAt(call, 0));
      await stage.server.send(partialAt(call, 1));
      await cancel(stage, call);
      await stage.call(flow);
    },
  },

  "gap-in-answers": {
    note: "a gap in the counter fails the call",
    flows: (material) => material.downloads.filter((flow) => flow.plan.counting && material.isCallable(flow)),
    async play(stage, flow) {
      await stage.connect();
      const call = await stage.call(flow);
      await stage.answer(call, partialAt(call, 0));
      await stage.server.send(partialAt(call, 2));
      stage.client.tell({ action: "read", call: call.call });
      await stage.expectFailure(call.call, "ERR_INVALID_RESULT", "unknown");
      await stage.expectStop(call);
    },
  },

  "unfinished-upload": {
    note: "requests that end without their last message fail the call, and cancel it",
    flows: (material) => material.uploads.filter((flow) => material.isCallable(flow)),
    async play(stage, flow, material) {
      await stage.connect();
      const call = await stage.call(flow);
      await sendMore(stage, call, flow.more[0] as Message, 0, material);
      stage.client.tell({ action: "more", call: call.call });
      await stage.expectFailure(call.call, "ERR_INVALID_ARGUMENT");
      await stage.expectStop(call);
    },
  },

  "long-upload": {
    note: "the time limit of an upload is for each of its requests",
    flows: (material) => material.uploads.filter((flow) => !flow.plan.quiet && material.isCallable(flow)),
    async play(stage, flow, material) {
      await stage.connect();
      const call = await stage.call(flow, { timeoutMs: 4 * deadlineMs });
      for (let position = 0; position < 5; position++) {
        await delay(deadlineMs);
        await sendMore(stage, call, flow.more[0] as Message, position, material);
      }
      await stage.client.expectNothing();
    },
  },

  "slow-loop": {
    note: "the client stops reading while its program takes no answers",
    flows: ({ downloads, isTcp }) => onlyIf(isTcp, downloads),
    async play(stage, flow, { answers }) {
      await stage.connect();
      const call = await stage.call(flow);
      const answer = longest(answers, flow.partial);
      await stage.answer(call, partialAt(call, 0));
      await stage.server.flood((position) => inCall(flow, answer, call.id, position + 1));
    },
  },

  "slow-server": {
    note: "the client takes no further requests while the server does not read",
    flows: ({ uploads, isTcp }) => onlyIf(isTcp, uploads),
    async play(stage, flow, { requests }) {
      await stage.connect();
      const { call } = await stage.call(flow);
      stage.server.stream.pause();
      const hex = requests.hex(longest(requests, flow.more));
      const count = Math.ceil(floodBytesMax / (hex.length / 2));
      stage.client.tell({ action: "more", call, hex, count });
      if ((await stage.client.countAtRest(call)) === count) throw new Deviation(`it has taken all ${count} requests`);
    },
  },
};

export function partialAt({ flow, id }: ArrivedCall, position: number): Message {
  return inCall(flow, flow.partial[0] as Message, id, position);
}

async function cancel(stage: ClientStage, call: ArrivedCall): Promise<void> {
  stage.client.tell({ action: "cancel", call: call.call });
  await stage.expectFailure(call.call, "ERR_ABORTED");
  await stage.expectStop(call);
  await stage.server.send(inCall(call.flow, call.flow.stopped as Message, call.id));
}

async function sendMore(
  stage: ClientStage,
  { flow, call, id }: ArrivedCall,
  message: Message,
  position: number,
  { requests }: Material,
): Promise<void> {
  stage.client.tell({ action: "more", call, hex: requests.hex(message) });
  await stage.server.expectMessage(inCall(flow, message, id, position));
}

async function sendAll(stage: ClientStage, call: ArrivedCall, material: Material): Promise<void> {
  for (const [position, message] of requestsOf(call.flow).entries())
    await sendMore(stage, call, message, position, material);
}

/** Two further requests, if the flow has such, and the one that ends them. */
export function requestsOf({ more, end }: SampleFlow): readonly Message[] {
  return end === undefined ? [] : [...more.slice(0, 2), end];
}

async function answerAll(stage: ClientStage, call: ArrivedCall, last: Message | undefined): Promise<void> {
  const { flow, id } = call;
  const answers = [...flow.partial.slice(0, 2), ...(last === undefined ? [] : [last])];
  for (const [position, answer] of answers.entries()) {
    if (position > 0) stage.client.tell({ action: "read", call: call.call });
    await stage.answer(call, inCall(flow, answer, id, position));
  }
  if (flow.plan.partial.length === 0 || last === undefined) return;
  stage.client.tell({ action: "read", call: call.call });
  await stage.client.expect({ event: "end", call: call.call });
}
