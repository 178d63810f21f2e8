import { ok } from "node:assert";
import type * as reader from "../../../cli/capture/capture-reader.ts";
import type { Findings } from "../../../cli/capture/findings.ts";
import { captureLimits } from "../../../cli/capture/limits.ts";
import { frameMeasurer, lengthPrefix, WireError } from "../../../runtime/wire/index.ts";
import type { StreamFormat } from "../../../runtime/wire/stream/frame-start.ts";
import { hex, ipv4, ipv6, pcap, pcapng, transport } from "../../../test/support/make-capture.ts";
import type { Parser } from "../parser-targets.ts";

/** A length, the marker 7e, and any bytes. */
const format: StreamFormat = {
  family: "frame",
  framing: {
    prefixBytes: 1,
    marker: { offset: 1, bytes: [0x7e] },
    checkedBits: 8,
    maxSize: 100,
    measurer: (maxSize) => frameMeasurer(lengthPrefix(1), { maxSize }),
  },
  decode(frame) {
    if (frame[0] !== 0x7e) throw new WireError("ERR_WIRE_BAD_SIGNATURE", "frame.signature", 0, "is wrong");
    return { message: frame, version: undefined, isUnlisted: false };
  },
};

const payload = hex("037e0102 027e");
const segments = [
  { sequence: 9, flags: "S" },
  { sequence: 16, payload },
  { sequence: 10, payload },
  { sequence: 1, acknowledged: 22, isFromServer: true, payload },
  { sequence: 30, flags: "F", payload },
].map((sent) => ipv4(sent));
const fragments = [
  ipv4({ payload: hex("7e01020304050607") }, { hasMoreFragments: true }),
  ipv4({}, { fragmentOffset: 2, payload }),
];
const tagged = Buffer.concat([hex("020000000002 020000000001 8100 0007 86dd"), ipv6(transport({ payload }))]);

/** Checks that every file is read or refused, and that no byte of a stream is in two frames. */
const captureFile: Parser<typeof reader> = {
  name: "capture.file",
  module: "cli/capture/capture-reader.ts",
  seeds: [pcap(segments), pcapng(fragments, { isNano: true }), pcap([tagged], { linkType: 1, isBigEndian: true })],
  dictionary: ["0a0d0d0a", "d4c3b2a1", "8847", "8864", "2c", "3c", "027e"].map(hex),
  run({ CaptureReader }, input) {
    // All frames of one stream have the same object as their route.
    const ends = new Map<object | undefined, number>();
    const findings: Findings = {
      frame({ route, offset }, { bytes }) {
        if (offset === undefined) return;
        ok(offset >= (ends.get(route) ?? 0), `a frame at ${offset} begins within the one before`);
        ends.set(route, offset + 1 + bytes.length);
      },
      skipped() {},
      ignored() {},
      wantsRivals: () => true,
      guessed() {},
    };
    const selection = { ports: [], datagramFormats: () => [format], streamFormats: () => [format] };
    const capture = new CaptureReader(selection, findings, { ...captureLimits, packetsAhead: 2, connectionsMax: 4 });
    capture.push(input);
    capture.end();
  },
  isRefusal: ({ name }) => name === "CaptureError",
};

export const parsers: readonly Parser<typeof reader>[] = [captureFile];
