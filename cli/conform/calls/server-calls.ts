/** Conversations about a server's handlers: their order, their limits, their failures and their streams. */

import { deadlineMs, floodBytesMax } from "../limits.ts";
import { requestsOf } from "./client-calls.ts";
import { type Conversations, onlyIf } from "./conversation.ts";
import type { Message } from "./family-messages.ts";
import { Deviation } from "./inbox.ts";
import { longest } from "./material.ts";
import { idAt, idCount, inCall, type SampleFlow } from "./sample-flow.ts";
import type { ServerStage } from "./server-stage.ts";

export const serverCalls: Conversations<ServerStage> = {
  call: {
    note: "the handler gets the requests of a flow, and its answers get the call's id and counter",
    flows: ({ flows }) => flows,
    isForEach: true,
    async play(stage, flow) {
      await stage.serve();
      for (const last of flow.last.length > 0 ? flow.last : [undefined]) {
        const call = await stage.call(flow, idCount(flow) - 1);
        for (const [position, message] of requestsOf(flow).entries()) await stage.more(call, message, position);
        if (flow.end !== undefined) {
          stage.server.tell({ action: "read", call: call.call });
          await stage.server.expect({ event: "end", call: call.call });
        }
        const answers = [...flow.partial.slice(0, 2), ...(last === undefined ? [] : [last])];
        for (const [position, answer] of answers.entries()) await stage.answer(call, answer, position);
        // A generator is stopped after its last answer.
        if (flow.plan.partial.length > 0) stage.server.allow({ event: "aborted", call: call.call });
      }
    },
  },

  "reordered-answers": {
    note: "a slow handler does not hold up a later one",
    flows: ({ matched }) => matched,
    async play(stage, flow) {
      await stage.serve();
      const calls = [await stage.call(flow, 0), await stage.call(flow, 1), await stage.call(flow, 2)];
      for (const call of calls.toReversed()) await stage.answer(call);
    },
  },

  "in-order": {
    note: "handlers of calls without an id run one at a time",
    flows: ({ inOrder }) => inOrder,
    play: (stage, flow) => expectOneAtATime(stage, flow, {}),
  },

  "in-flight-max": {
    note: "a request above inFlightMax waits for a handler to end",
    flows: ({ matched }) => matched,
    play: (stage, flow) => expectOneAtATime(stage, flow, { inFlightMax: 1 }),
  },

  "wrapping-ids": {
    note: "an id is free again after its last answer",
    flows: ({ matched }) => matched,
    async play(stage, flow) {
      await stage.serve();
      const open = await stage.call(flow, 1);
      for (const position of [idCount(flow) - 1, 0, idCount(flow) - 1, 0]) await stage.roundTrip(flow, position);
      await stage.answer(open);
    },
  },

  "push-between-answers": {
    note: "a message to the peer keeps its place among the answers",
    flows: ({ matched, push }) => onlyIf(push, matched),
    async play(stage, flow, { push, answers }) {
      await stage.serve();
      const [first, second] = [await stage.call(flow, 0), await stage.call(flow, 1)];
      await stage.answer(first);
      stage.server.tell({ action: "push", call: second.call, hex: answers.hex(push as Message) });
      stage.server.tell({ action: "answer", call: second.call, hex: answers.hex(flow.last[0] as Message) });
      await stage.client.expectMessage(push as Message);
      await stage.client.expectMessage(inCall(flow, flow.last[0] as Message, second.id));
    },
  },

  cancel: {
    note: "a cancel is answered at once and stops the handler, and one for a call that is over is ignored",
    flows: ({ flows }) => flows.filter(({ stop }) => stop !== undefined),
    isForEach: true,
    async play(stage, flow) {
      await stage.serve();
      for (let round = 0; round < 2; round++) {
        const call = await stage.call(flow);
        const stop = inCall(flow, flow.stop as Message, call.id);
        await stage.client.send(stop);
        await stage.client.expectMessage(inCall(flow, flow.stopped as Message, call.id));
        await stage.expectAborted(call);
        await stage.client.send(stop);
      }
      await stage.client.expectNothing();
    },
  },

  "cancel-while-waiting": {
    note: "a call that is cancelled before its turn gets no handler",
    flows: ({ matched }) => matched.filter(({ stop }) => stop !== undefined),
    async play(stage, flow) {
      await stage.serve({ inFlightMax: 1 });
      const first = await stage.call(flow, 0);
      await stage.ask(flow, 1);
      await stage.client.send(inCall(flow, flow.stop as Message, idAt(flow, 1)));
      await stage.server.expectNothing();
      // The server answers the cancel when the call before it has started, or when that one has ended.
      const stopped = inCall(flow, flow.stopped as Message, idAt(flow, 1));
      const isEarly = stage.client.arrivals.items.length > 0;
      if (isEarly) await stage.client.expectMessage(stopped);
      await stage.answer(first);
      if (!isEarly) await stage.client.expectMessage(stopped);
      await stage.server.expectNothing();
    },
  },

  "failed-handler": {
    note: "a handler that throws fails only its own call",
    flows: ({ singles }) => singles.filter(({ failure }) => failure !== undefined),
    async play(stage, flow) {
      await stage.serve();
      const call = await stage.call(flow);
      stage.server.tell({ action: "fail", call: call.call });
      await stage.expectFailure(call);
      await stage.server.expect({ event: "error", code: "ERR_PEER_HANDLER" });
      await stage.roundTrip(flow);
    },
  },

  "failed-handler-without-failure": {
    note: "without a message for failures, the connection answers its other calls and then ends",
    flows: ({ matched, isTcp }) => onlyIf(isTcp, matched).filter(({ failure }) => failure === undefined),
    async play(stage, flow) {
      await stage.serve();
      const [failing, other] = [await stage.call(flow, 0), await stage.call(flow, 1)];
      stage.server.tell({ action: "fail", call: failing.call });
      await stage.server.expect({ event: "error", code: "ERR_PEER_HANDLER" });
      await stage.answer(other);
      await stage.client.expectEnd();
    },
  },

  "missing-answer-without-id": {
    note: "no answer without an id follows a missing one",
    flows: ({ inOrder }) => inOrder.filter(({ failure }) => failure === undefined),
    async play(stage, flow, { isTcp }) {
      await stage.serve();
      const { call } = await stage.call(flow);
      await stage.ask(flow);
      stage.server.tell({ action: "fail", call });
      await stage.server.expect({ event: "error", code: "ERR_PEER_HANDLER" });
      if (isTcp) await stage.client.expectEnd();
      else await stage.ask(flow);
      await stage.server.expectNothing();
    },
  },

  "hung-handler": {
    note: "a handler that takes too long is stopped, and its call fails",
    flows: ({ singles }) => singles.filter(({ failure }) => failure !== undefined),
    async play(stage, flow) {
      await stage.serve({ handlerTimeoutMs: deadlineMs });
      const call = await stage.call(flow);
      await stage.expectFailure(call);
      await stage.expectAborted(call);
      await stage.server.expect({ event: "error", code: "ERR_PEER_HANDLER" });
    },
  },

  "unfinished-answers": {
    note: "a handler that ends without its last answer fails its call",
    flows: ({ downloads }) => downloads.filter(({ failure }) => failure !== undefined),
    async play(stage, flow) {
      await stage.serve();
      const call = await stage.call(flow);
      await stage.answer(call, flow.partial[0]);
      stage.server.tell({ action: "finish", call: call.call });
      await stage.expectFailure(call);
    },
  },

  "gap-in-requests": {
    note: "a gap in the counter fails the call",
    flows: ({ uploads }) => uploads.filter(({ plan, failure }) => plan.counting && failure),
    async play(stage, flow) {
      await stage.serve();
      const call = await stage.call(flow);
      await stage.more(call, flow.more[0] as Message, 0);
      stage.server.tell({ action: "read", call: call.call });
      await stage.client.send(inCall(flow, flow.end as Message, call.id, 2));
      await stage.expectFailure(call);
      await stage.expectAborted(call);
    },
  },

  "slow-handler": {
    note: "the server stops reading while a handler takes no requests",
    flows: ({ uploads, isTcp }) => onlyIf(isTcp, uploads),
    async play(stage, flow, { requests }) {
      await stage.serve();
      const { id } = await stage.call(flow);
      const message = longest(requests, flow.more);
      await stage.client.flood((position) => inCall(flow, message, id, position));
    },
  },

  "slow-client": {
    note: "a handler yields no further answers while the client does not read",
    flows: ({ downloads, isTcp }) => onlyIf(isTcp, downloads),
    async play(stage, flow, { answers }) {
      await stage.serve();
      const { call } = await stage.call(flow);
      stage.client.stream.pause();
      const hex = answers.hex(longest(answers, flow.partial));
      const count = Math.ceil(floodBytesMax / (hex.length / 2));
      stage.server.tell({ action: "answer", call, hex, count });
      if ((await stage.server.countAtRest(call)) === count) throw new Deviation(`it has taken all ${count} answers`);
    },
  },
};

async function expectOneAtATime(stage: ServerStage, flow: SampleFlow, options: Record<string, number>): Promise<void> {
  await stage.serve(options);
  const first = await stage.call(flow, 0);
  await stage.ask(flow, 1);
  await stage.server.expectNothing();
  await stage.answer(first);
  await stage.answer(await stage.started(flow, 1));
}
