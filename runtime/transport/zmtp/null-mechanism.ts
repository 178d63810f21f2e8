import { encodeCommandMessage } from "../../../generated/zmtp-command/codec.ts";
import { decodeCommand } from "./command.ts";
import type { Mechanism, Properties, ReplyProperties } from "./mechanism.ts";
import { ZmtpError } from "./zmtp-error.ts";

/** The mechanism NULL, without credentials and encryption. Each side only says that it is ready. */
export function nullMechanism(properties: Properties, reply?: ReplyProperties): Mechanism {
  return {
    name: "NULL",
    asServer: false,
    start: () => (reply === undefined ? [encodeReady(properties)] : []),
    receive(bytes) {
      const stated = decodeReady(bytes);
      return { type: "done", commands: reply === undefined ? [] : [encodeReady(reply(stated))], properties: stated };
    },
    wipe: () => {},
  };
}

function encodeReady(properties: Properties): Uint8Array {
  return encodeCommandMessage({
    type: "Ready",
    properties: Array.from(properties, ([name, value]) => ({ name, value })),
  });
}

function decodeReady(bytes: Uint8Array): Properties {
  const command = decodeCommand(bytes);
  if (command?.type !== "Ready") throw new ZmtpError("the peer did not say READY after its greeting");
  return new Map(command.properties.map(({ name, value }) => [name.toLowerCase(), value]));
}
