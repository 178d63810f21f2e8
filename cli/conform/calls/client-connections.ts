/** Conversations about a client's connection: its versions, its end, and the next one. */

import { setTimeout as delay } from "node:timers/promises";
import { partialAt } from "./client-calls.ts";
import type { ClientStage } from "./client-stage.ts";
import { type Conversations, onlyIf } from "./conversation.ts";
import type { Message } from "./family-messages.ts";
import { idAt, inCall } from "./sample-flow.ts";

export const clientConnections: Conversations<ClientStage> = {
  "single-bytes": {
    note: "an answer may arrive in pieces",
    flows: ({ singles, isTcp }) => onlyIf(isTcp, singles),
    async play(stage, flow, { answers, link }) {
      await stage.connect();
      const call = await stage.call(flow);
      for (const byte of answers.onLink(stage.server.frameOf(stage.lastOf(call)), link)) {
        stage.server.stream.write(Uint8Array.of(byte));
        await delay(1);
      }
      await stage.expectAnswer(call, stage.lastOf(call));
    },
  },

  "close-in-mid-stream": {
    note: "the end of the connection fails a stream after its earlier answers, and later calls are not applied",
    flows: ({ downloads, isTcp }) => onlyIf(isTcp, downloads),
    async play(stage, flow) {
      await stage.connect();
      const call = await stage.call(flow);
      await stage.server.send(partialAt(call, 0), partialAt(call, 1));
      stage.server.stream.end();
      stage.client.tell({ action: "read", call: call.call, count: 2 });
      for (const position of [0, 1]) await stage.expectAnswer(call, partialAt(call, position));
      await stage.expectFailure(call.call, "ERR_DISCONNECTED", "unknown");
      await stage.expectFailure(stage.start(flow), "ERR_DISCONNECTED", "not-applied");
    },
  },

  "bad-frame": {
    note: "a bad frame ends the connection with a typed error",
    flows: ({ singles, answers, link }) => onlyIf(answers.badFrame(link), singles),
    async play(stage, flow, { answers, link }) {
      await stage.connect();
      const { call } = await stage.call(flow);
      await stage.server.sendFrames(answers.badFrame(link) as Uint8Array);
      await stage.expectFailure(call, "ERR_DISCONNECTED", "unknown");
      await stage.client.expect({ event: "error", code: "ERR_PEER_FRAME" });
    },
  },

  close: {
    note: "closing fails a sent call as unknown, and a waiting one as not applied",
    flows: ({ singles }) => singles,
    async play(stage, flow) {
      await stage.connect({ inFlightMax: 1 });
      const [sent, waiting] = [await stage.call(flow), stage.start(flow)];
      await stage.server.expectNothing();
      stage.client.tell({ action: "close" });
      await stage.expectFailure(sent.call, "ERR_CLOSED", "unknown");
      await stage.expectFailure(waiting, "ERR_CLOSED", "not-applied");
      await stage.client.expect({ event: "closed", code: undefined });
    },
  },

  reconnect: {
    note: "a sent call is never repeated on the next connection, and a waiting one is sent there",
    flows: ({ singles, isTcp }) => onlyIf(isTcp, singles),
    async play(stage, flow) {
      await stage.connect({ reconnect: true, inFlightMax: 1 });
      const [sent, waiting] = [await stage.call(flow), stage.start(flow)];
      stage.server.stream.resetAndDestroy();
      await stage.expectFailure(sent.call, "ERR_DISCONNECTED", "unknown");
      await stage.accept();
      await stage.answer(await stage.arrival(flow, waiting));
      await stage.server.expectNothing();
    },
  },

  "on-connect": {
    note: "other calls wait for the hook of each connection",
    flows: ({ matched, isTcp }) => onlyIf(isTcp, matched),
    async play(stage, flow, { requests }) {
      await stage.connect({ reconnect: true, onConnect: requests.hex(flow.ask) });
      for (let round = 0; round < 2; round++) {
        await stage.accept();
        const waiting = stage.start(flow);
        const login = await stage.arrival(flow, 0);
        await stage.server.expectNothing();
        await stage.server.send(stage.lastOf(login));
        await stage.answer(await stage.arrival(flow, waiting));
        stage.server.stream.resetAndDestroy();
      }
    },
  },

  "older-server": {
    note: "the client sends in the newest version that both sides have",
    flows: ({ old }) => old,
    async play(stage, flow, { oldest = 0, hello }) {
      stage.versions = [oldest, oldest];
      await stage.connect(hello === undefined ? { version: oldest } : {});
      const call = stage.start(flow);
      (await stage.accept()).version = oldest;
      await stage.answer(await stage.arrival(flow, call));
    },
  },

  "flow-of-newer-version": {
    note: "a call that the server's version lacks is not sent",
    flows: ({ singles, oldest, hello }) =>
      onlyIf(oldest && hello, singles).filter(({ plan }) => !plan.matching.has(oldest as number)),
    async play(stage, flow, { oldest = 0 }) {
      stage.versions = [oldest, oldest];
      await stage.connect();
      await stage.expectFailure(stage.start(flow), "ERR_UNSUPPORTED", "not-applied");
      await (await stage.accept()).expectNothing();
    },
  },

  "no-shared-version": {
    note: "no call is sent to a server that has only newer versions",
    flows: ({ singles, hello }) => onlyIf(hello, singles),
    async play(stage, flow, { newest }) {
      stage.versions = [newest + 1, newest + 1];
      await stage.connect();
      await stage.expectFailure(stage.start(flow), "ERR_UNSUPPORTED", "not-applied");
      await (await stage.accept()).expectNothing();
    },
  },

  "rolled-back-server": {
    note: "a DEALER repeats a call that an older server has refused, in that server's version",
    flows: ({ old, hello, isTcp }) => onlyIf(hello && !isTcp, old),
    async play(stage, flow, material) {
      const { oldest = 0 } = material;
      await stage.connect();
      const { call, id } = await stage.call(flow);
      stage.versions = [oldest, oldest];
      await stage.server.send(material.versionsFor(inCall(flow, flow.ask, id), oldest, oldest));
      stage.server.version = oldest;
      await stage.answer(await stage.arrival(flow, call));
    },
  },

  "refused-cancel": {
    note: "a refusal that may be meant for the cancel of an earlier call neither repeats a call nor frees its id",
    flows: ({ old, hello }) => onlyIf(hello, old).filter(({ stop }) => stop !== undefined),
    async play(stage, example, material) {
      const { oldest = 0 } = material;
      const flow = { ...example, ask: inCall(example, example.ask, idAt(example, 2)), ids: undefined };
      await stage.connect();
      const first = await stage.call(flow, { keepsId: true });
      stage.client.tell({ action: "cancel", call: first.call });
      await stage.expectFailure(first.call, "ERR_ABORTED");
      await stage.expectStop(first);
      await stage.server.send(stage.lastOf(first));
      const second = await stage.call(flow, { keepsId: true });
      await stage.server.send(material.versionsFor(flow.ask, oldest, oldest));
      await stage.expectFailure(second.call, "ERR_UNSUPPORTED", "unknown");
      await stage.expectStop(second);
      await stage.server.send(material.versionsFor(flow.ask, oldest, oldest));
      stage.start(flow, { keepsId: true });
      await stage.server.expectNothing();
    },
  },

  "uncounted-stream": {
    note: "a DEALER refuses a stream that could lose messages unnoticed",
    flows: (material) => material.flows.filter((flow) => !material.isCallable(flow)),
    async play(stage, flow) {
      await stage.connect();
      await stage.expectFailure(stage.start(flow), "ERR_UNSUPPORTED", "not-applied");
    },
  },

  "quiet-without-timeout": {
    note: "a DEALER refuses a call without a time limit",
    flows: ({ flows, isTcp }) => onlyIf(!isTcp, flows).filter(({ plan }) => plan.quiet),
    async play(stage, flow) {
      await stage.connect();
      await stage.expectFailure(stage.start(flow, { timeoutMs: undefined }), "ERR_UNSUPPORTED", "not-applied");
    },
  },

  "confirmed-message": {
    note: "closing succeeds when the server has confirmed a message without an answer",
    flows: ({ flows, oneWay, isTcp }) => onlyIf(oneWay && isTcp, flows),
    async play(stage, _flow, { oneWay, hello }) {
      await sendAndClose(stage, oneWay as Message);
      if (hello === undefined) {
        await stage.server.expectEnd();
        await stage.client.expectNothing();
        stage.server.stream.end();
      }
      await stage.client.expect({ event: "closed", code: undefined });
    },
  },

  "unconfirmed-message": {
    note: "closing fails when a message without an answer may be lost",
    flows: ({ flows, oneWay }) => onlyIf(oneWay, flows),
    async play(stage, _flow, { oneWay, isTcp }) {
      await sendAndClose(stage, oneWay as Message, () => (stage.versions = undefined));
      if (isTcp) stage.server.stream.resetAndDestroy();
      await stage.client.expect({ event: "closed", code: "ERR_PEER_LOST" });
    },
  },

  "message-after-call": {
    note: "an answer does not confirm a message that has left after its request",
    flows: ({ singles, oneWay, isTcp }) => onlyIf(oneWay && isTcp, singles),
    async play(stage, flow, { oneWay }) {
      await stage.connect();
      const call = await stage.call(flow);
      const sent = stage.tell("send", oneWay as Message);
      await stage.server.expectMessage(oneWay as Message);
      await stage.client.expect({ event: "end", call: sent });
      stage.versions = undefined;
      await stage.answer(call);
      stage.client.tell({ action: "close" });
      stage.server.stream.resetAndDestroy();
      await stage.client.expect({ event: "closed", code: "ERR_PEER_LOST" });
    },
  },
};

async function sendAndClose(stage: ClientStage, message: Message, beforeClose?: () => void): Promise<void> {
  await stage.connect();
  const call = stage.tell("send", message);
  await (await stage.accept()).expectMessage(message);
  await stage.client.expect({ event: "end", call });
  beforeClose?.();
  stage.client.tell({ action: "close" });
}
