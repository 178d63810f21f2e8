/** Conversations about a server's connections: their versions, their bad frames and their ends. */

import { hexOf } from "../../../codegen/interpret/value.ts";
import { type Conversations, onlyIf } from "./conversation.ts";
import type { Message } from "./family-messages.ts";
import { Deviation } from "./inbox.ts";
import { idAt, inCall } from "./sample-flow.ts";
import type { ServerStage } from "./server-stage.ts";

export const serverConnections: Conversations<ServerStage> = {
  "older-client": {
    note: "the server answers in the version of the request",
    flows: ({ old }) => old,
    async play(stage, flow, { oldest }) {
      await stage.serve();
      stage.client.version = oldest;
      await stage.roundTrip(flow);
    },
  },

  "newer-client": {
    note: "a frame of an unknown version gets the server's versions, with its own version and id",
    flows: ({ singles, hello }) => onlyIf(hello, singles),
    async play(stage, flow, material) {
      const { answers, calls, newest } = material;
      await stage.serve();
      const ask = inCall(flow, flow.ask, idAt(flow, 1));
      const versions = material.versionsFor(ask, calls.versions[0] as number, newest);
      const [request, answer] = [stage.client.frameOf(ask), answers.codec.encode(versions, newest)];
      const [{ start, end } = { start: 0, end: 0 }] = calls.negotiation?.repeated ?? [];
      for (const frame of [request, answer]) frame.fill(UNKNOWN_VERSION_BYTE, start, end);
      await stage.client.sendFrames(request);
      const found = hexOf(await stage.client.nextFrame(versions.type));
      if (found !== hexOf(answer)) throw new Deviation(`expected the frame ${hexOf(answer)}, got ${found}`);
      await stage.roundTrip(flow);
    },
  },

  "bad-frame": {
    note: "a bad frame ends only its connection, after the answers to earlier requests",
    flows: ({ singles, requests, link }) => onlyIf(requests.badFrame(link), singles),
    async play(stage, flow, { requests, link, isTcp }) {
      await stage.serve();
      const call = await stage.call(flow);
      await stage.client.sendFrames(requests.badFrame(link) as Uint8Array);
      await stage.server.expect({ event: "error", code: "ERR_PEER_FRAME" });
      await stage.answer(call);
      if (isTcp) await stage.client.expectEnd();
      await stage.dial();
      await stage.roundTrip(flow);
    },
  },

  "half-close": {
    note: "a client that has ended its side still gets its answers",
    flows: ({ singles, isTcp }) => onlyIf(isTcp, singles),
    async play(stage, flow) {
      await stage.serve();
      const call = await stage.call(flow);
      stage.client.stream.end();
      await stage.client.expectNothing();
      await stage.answer(call);
      if (!(await stage.client.expectEnd())) throw new Deviation("the server has reset the connection");
    },
  },

  "close-in-mid-upload": {
    note: "the end of the connection does not complete an upload",
    flows: ({ uploads, isTcp }) => onlyIf(isTcp, uploads),
    async play(stage, flow) {
      await stage.serve();
      const call = await stage.call(flow);
      await stage.more(call, flow.more[0] as Message, 0);
      stage.server.tell({ action: "read", call: call.call });
      stage.client.stream.end();
      await stage.expectAborted(call);
    },
  },

  "close-in-mid-stream": {
    note: "a lost connection stops its handlers",
    flows: ({ downloads, isTcp }) => onlyIf(isTcp, downloads),
    async play(stage, flow) {
      await stage.serve();
      const call = await stage.call(flow);
      await stage.answer(call, flow.partial[0]);
      stage.client.stream.resetAndDestroy();
      await stage.expectAborted(call);
    },
  },

  receipt: {
    note: "the server confirms a message without an answer only after its handler",
    flows: ({ flows, oneWay, hello, isTcp }) => onlyIf(oneWay && (hello || isTcp), flows),
    async play(stage, _flow, { oneWay, hello }) {
      await stage.serve();
      await stage.client.send(oneWay as Message);
      const call = await stage.handlerOf(oneWay as Message);
      if (hello === undefined) stage.client.stream.end();
      else await stage.client.send(hello);
      await stage.client.expectNothing();
      stage.server.tell({ action: "finish", call });
      if (hello !== undefined) await stage.expectVersions();
      else if (!(await stage.client.expectEnd())) throw new Deviation("the server has reset the connection");
    },
  },

  "dropped-message": {
    note: "the server does not confirm a message that it has dropped",
    flows: ({ singles, oneWay, isTcp }) => onlyIf(oneWay && isTcp, singles),
    async play(stage, flow, { oneWay, hello, push, answers }) {
      await stage.serve();
      const call = await stage.call(flow);
      stage.server.tell({ action: "leave", call: call.call });
      // The push shows that the handler has ended the connection.
      if (push === undefined) await stage.server.expectNothing();
      else {
        stage.server.tell({ action: "push", call: call.call, hex: answers.hex(push) });
        await stage.client.expectMessage(push);
      }
      await stage.client.send(oneWay as Message, ...(hello === undefined ? [] : [hello]));
      await stage.client.expectNothing();
      await stage.answer(call);
      if (hello === undefined) stage.client.stream.end();
      const isOrderly = await stage.client.expectEnd();
      if (isOrderly && hello === undefined) throw new Deviation("the server has ended the connection in order");
    },
  },

  "on-connect": {
    note: "the hook of a new connection can greet before any answer",
    flows: ({ singles, push }) => onlyIf(push, singles),
    async play(stage, flow, { push, answers, hello, oldest, isTcp }) {
      await stage.serve({ onConnect: answers.hex(push as Message) });
      // Before a peer's first message, the server knows only that it has the oldest version.
      const isFirst = hello === undefined && isTcp;
      if (!isFirst) await stage.ask(flow);
      stage.client.version = isFirst ? oldest : undefined;
      await stage.client.expectMessage(push as Message);
      stage.client.version = undefined;
      await stage.answer(await (isFirst ? stage.call(flow) : stage.started(flow)));
    },
  },

  stop: {
    note: "a server that stops still answers its running calls",
    flows: ({ singles }) => singles,
    async play(stage, flow, { isTcp }) {
      await stage.serve();
      const call = await stage.call(flow);
      stage.server.tell({ action: "close" });
      await stage.server.expectNothing();
      await stage.answer(call);
      if (isTcp) stage.client.stream.end();
      await stage.server.expect({ event: "closed" });
    },
  },

  "stop-with-subscription": {
    note: "a server that stops does not wait for a quiet call",
    flows: ({ downloads }) => downloads.filter(({ plan, failure }) => plan.quiet && failure),
    async play(stage, flow, { isTcp }) {
      await stage.serve({ closeTimeoutMs: 600_000 });
      const call = await stage.call(flow);
      stage.server.tell({ action: "close" });
      await stage.expectFailure(call);
      await stage.expectAborted(call);
      if (isTcp) stage.client.stream.end();
      await stage.server.expect({ event: "closed" });
    },
  },
};

const UNKNOWN_VERSION_BYTE = 0x7e;
