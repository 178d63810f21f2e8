import { connect } from "node:net";
import { userInfo } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { MessageReader, messageStream } from "../../../runtime/wire/index.ts";
import { freePort } from "../../support/child-server.ts";
import { shippedCodecs } from "../../support/shipped-codecs.ts";
import { endOf } from "./decoding-proxy.ts";
import { lacks, startServer } from "./programs.ts";

const bytes = (text: string) => new TextEncoder().encode(text);
const store = { type: "Store", flags: 5, expiration: 0, key: "a", value: bytes("1") };

/** Each request with a part of its answer. */
const turns: readonly (readonly [object, object])[] = [
  [
    { ...store, opcode: 1 },
    { type: "Done", status: "Ok" },
  ],
  [
    { ...store, opcode: 2 },
    { type: "Done", status: "KeyExists" },
  ],
  [
    { type: "Touch", opcode: 28, expiration: 60, key: "a" },
    { type: "Done", opcode: 28, status: "Ok", flags: 5 },
  ],
  [
    { type: "Touch", opcode: 28, expiration: 60, key: "b" },
    { type: "Done", opcode: 28, status: "KeyNotFound" },
  ],
  [
    { type: "Touch", opcode: 29, expiration: 60, key: "a" },
    { type: "Get", flags: 5, value: bytes("1") },
  ],
  [
    { type: "Append", opcode: 14, key: "a", value: bytes("0") },
    { type: "Done", status: "Ok" },
  ],
  [
    { type: "Count", opcode: 5, delta: 2n, initial: 0n, expiration: 0, key: "a" },
    { type: "Count", counter: 12n },
  ],
  [
    { type: "Get", opcode: 12, key: "a" },
    { type: "GetWithKey", key: "a", value: bytes("12") },
  ],
  [
    { type: "Delete", opcode: 4, key: "a" },
    { type: "Done", status: "Ok" },
  ],
  [
    { type: "Get", opcode: 0, key: "a" },
    { type: "Get", status: "KeyNotFound" },
  ],
  [
    { type: "Stat", key: "reset" },
    { type: "Stat", status: "Ok", key: "" },
  ],
  [{ type: "SaslListMechanisms" }, { type: "Sasl", status: "UnknownCommand" }],
  [
    { type: "Flush", opcode: 8 },
    { type: "Done", status: "Ok" },
  ],
  [{ type: "NoOp" }, { type: "Done", opcode: 10 }],
  [{ type: "Version" }, { type: "Version", version: expect.stringMatching(/^1\./) }],
  [
    { type: "Quit", opcode: 7 },
    { type: "Done", opcode: 7 },
  ],
];

test.skipIf(lacks("memcached"))("a reader takes memcached's answers, also those to Touch", async () => {
  const port = await freePort();
  const args = ["-l", "127.0.0.1", "-p", String(port), "-u", userInfo().username, "-vv"];
  const server = await startServer("memcached", args, /server listening/);
  onTestFinished(async () => void (await server.stop()));
  const codecs = await shippedCodecs("memcached");
  const [request, response] = [codecs.named("request"), codecs.named("response")];
  const socket = connect(port, "127.0.0.1");
  const answers = new MessageReader(
    socket,
    messageStream(endOf(response), (frame) => response.decode(frame).message),
  );
  for (const [opaque, [message, answer]] of turns.entries()) {
    socket.write(request.encode({ vbucketId: 0, opaque, cas: 0n, ...message }, undefined));
    expect(await answers.read()).toMatchObject({ opaque, ...answer });
  }
  expect(await answers.read()).toBeUndefined();
});
