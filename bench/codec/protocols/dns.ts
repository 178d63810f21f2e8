import dnsPacket, { type Packet } from "dns-packet";
import { decodeMessageMessage, encodeMessageMessage } from "../generated/dns/codec.ts";
import type { Message, ResourceRecord } from "../generated/dns/messages.ts";
import type { Contest, Protocol } from "./contest.ts";

const flags = { opcode: 0, aa: false, tc: false, rd: true, ad: false, cd: false, rcode: "NoError" } as const;
const question = { name: "www.example.com", recordType: "A", recordClass: 1 } as const;

const noRecords = { answers: [], authorities: [], additionals: [] } as const;

export const dns: Protocol = {
  name: "DNS",
  package: "dns-packet",
  contests: [
    contest(
      "query",
      { ...flags, type: "Message", id: 7, qr: false, ra: false, questions: [question], ...noRecords },
      { type: "query", id: 7, flags: dnsPacket.RECURSION_DESIRED, questions: [{ type: "A", name: question.name }] },
    ),
    contest(
      "answer with an alias and 4 addresses",
      {
        ...flags,
        type: "Message",
        id: 7,
        qr: true,
        ra: true,
        questions: [question],
        ...noRecords,
        answers: [
          { name: "www.example.com", recordType: "CNAME", recordClass: 1, ttl: 300, data: "example.com" },
          ...[1, 2, 3, 4].map(
            (last): ResourceRecord => ({
              name: "example.com",
              recordType: "A",
              recordClass: 1,
              ttl: 60,
              data: `192.0.2.${last}`,
            }),
          ),
        ],
      },
      {
        type: "response",
        id: 7,
        flags: dnsPacket.RECURSION_DESIRED | dnsPacket.RECURSION_AVAILABLE,
        questions: [{ type: "A", name: question.name }],
        answers: [
          { type: "CNAME", name: "www.example.com", ttl: 300, data: "example.com" },
          ...[1, 2, 3, 4].map((last) => ({
            type: "A" as const,
            name: "example.com",
            ttl: 60,
            data: `192.0.2.${last}`,
          })),
        ],
      },
    ),
  ],
};

function contest(name: string, message: Message, packet: Packet): Contest {
  return {
    name,
    hawser: { message, encode: encodeMessageMessage, decode: decodeMessageMessage },
    rival: {
      message: packet,
      encode: (own: Packet) => dnsPacket.encode(own),
      decode: (frame) => dnsPacket.decode(frame),
    },
    differentBytes: true, // The package repeats names, and hawser points to the first.
  };
}
