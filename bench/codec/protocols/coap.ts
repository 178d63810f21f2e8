import { generate, type Packet, parse } from "coap-packet";
import { decodeMessageMessage, encodeMessageMessage } from "../generated/coap/codec.ts";
import type { Message } from "../generated/coap/messages.ts";
import type { Contest, Protocol } from "./contest.ts";

const token = Buffer.of(0x4a, 0x4b);
const payload = Buffer.from("21.5");

export const coap: Protocol = {
  name: "CoAP",
  package: "coap-packet",
  contests: [
    contest(
      "GET",
      {
        type: "Message",
        messageType: "Confirmable",
        code: "0.01",
        messageId: 7,
        token,
        options: [
          { number: 11, value: Buffer.from("sensors") },
          { number: 11, value: Buffer.from("temperature") },
        ],
      },
      {
        confirmable: true,
        code: "0.01",
        messageId: 7,
        token,
        options: [
          { name: "Uri-Path", value: Buffer.from("sensors") },
          { name: "Uri-Path", value: Buffer.from("temperature") },
        ],
      },
    ),
    contest(
      "response",
      {
        type: "Message",
        messageType: "Acknowledgement",
        code: "2.05",
        messageId: 7,
        token,
        options: [{ number: 12, value: Buffer.of(0) }],
        payload,
      },
      {
        ack: true,
        code: "2.05",
        messageId: 7,
        token,
        options: [{ name: "Content-Format", value: Buffer.of(0) }],
        payload,
      },
    ),
  ],
};

function contest(name: string, message: Message, packet: Packet): Contest {
  return {
    name,
    hawser: { message, encode: encodeMessageMessage, decode: decodeMessageMessage },
    rival: { message: packet, encode: (own: Packet) => generate(own), decode: (frame) => parse(frame) },
  };
}
