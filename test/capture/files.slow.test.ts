import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { encodeFragmentMessage } from "../../generated/packet-headers/codec.ts";
import { decoded, numbersOf, piecesOf, publish } from "../support/decoded.ts";
import {
  blocks,
  hex,
  interfaceBlock,
  ipv4,
  ipv6,
  packetBlock,
  pcap,
  pcapng,
  section,
  transport,
} from "../support/make-capture.ts";
import { shippedCodecs } from "../support/shipped-codecs.ts";

const mqtt = await shippedCodecs("mqtt");
const datagram = (number: number) => ipv4({ payload: publish(number) });
const three = [1, 2, 3].map(datagram);

describe.each([pcap, pcapng])("%o", (file) => {
  test.each([
    [{}, "123456000"],
    [{ isBigEndian: true }, "123456000"],
    [{ isNano: true }, "123456789"],
    [{ isBigEndian: true, isNano: true }, "123456789"],
  ])("a line has the time and the addresses: %j", async (options, fraction) => {
    const { lines, notes, exitCode } = await decoded(mqtt, file([datagram(1)], options));
    const message = { type: "Publish", duplicate: false, qos: 1, retain: false, topicName: "a", packetIdentifier: 1 };
    const route = { transport: "udp", from: "192.0.2.1:50000", to: "192.0.2.2:1883" };
    const time = `2026-01-01T00:00:00.${fraction}Z`;
    expect(lines).toEqual([{ time, packet: 1, ...route, family: "packet", message: { ...message, payload: "" } }]);
    expect([notes, exitCode]).toEqual([[], 0]);
  });

  test("the chunks and gzip make no difference", async () => {
    const whole = await decoded(mqtt, file(three));
    for (const bytes of [file(three), gzipSync(file(three))])
      for (const size of [1, 3, 1000]) expect(await decoded(mqtt, piecesOf(bytes, [size]))).toEqual(whole);
  });

  test("a file that is cut anywhere gives its whole packets, and says so", async () => {
    const bytes = file(three);
    const ends = [0, 1, 2].map((count) => file(three.slice(0, count)).length);
    for (let size = ends[0] ?? 0; size < bytes.length; size++) {
      const result = await decoded(mqtt, bytes.subarray(0, size));
      expect(result.lines).toHaveLength(ends.findLastIndex((end) => end <= size));
      expect(result.notes.join().includes(`cut off at byte ${size}`)).toBe(!ends.includes(size));
    }
  });

  test("files that were joined by cat are read one after the other", async () => {
    const joined = Buffer.concat([
      file([datagram(1)]),
      pcap([datagram(2)], { isBigEndian: true }),
      pcapng([datagram(3)]),
    ]);
    expect(numbersOf(await decoded(mqtt, joined))).toEqual([1, 2, 3]);
  });

  test("any damage gives notes, and never an exception", async () => {
    const segments = [0, 7, 21, 14].map((sequence) => ipv4({ sequence, acknowledged: 1, payload: publish(1) }));
    const fragment = ipv4({ payload: publish(1, 9) }, { hasMoreFragments: true });
    const bytes = file([...segments, fragment, ipv6(transport({ payload: publish(2) }))]);
    const change = fc.tuple(fc.integer({ min: 4, max: bytes.length - 1 }), fc.nat(255));
    await fc.assert(
      fc.property(fc.array(change, { minLength: 1, maxLength: 12 }), async (changes) => {
        const damaged = Buffer.from(bytes);
        for (const [at, byte] of changes) damaged[at] = byte;
        const { exitCode, notes } = await decoded(mqtt, damaged);
        expect(exitCode === 0 || notes.length > 0).toBe(true);
      }),
      { numRuns: 1000 },
    );
  });
});

test("a cut file of gzip gives what it has, and says so", async () => {
  const result = await decoded(mqtt, gzipSync(pcap(three)).subarray(0, -8));
  expect(numbersOf(result)).toEqual([1, 2, 3]);
  expect(result.notes[0]).toBe("input: gzip cannot decompress the rest: unexpected end of file");
});

test("another packer is named", async () => {
  await expect(decoded(mqtt, hex("28b52ffd 0000"))).rejects.toThrow("compressed with zstd; decompress it first");
  await expect(decoded(mqtt, Buffer.from("BZh91AY&SY"))).rejects.toThrow("compressed with bzip2");
});

test.each(["a1b2cd34 00020004", "736e6f6f 70000000"])("a capture that begins with %s is named", async (start) => {
  await expect(decoded(mqtt, hex(start))).rejects.toThrow("editcap -F pcapng converts it");
});

test("blocks that Wireshark numbers like packets count", async () => {
  const others = hex("ad0b0000 10000000 01020304 10000000 09000000 10000000 01020304 10000000");
  const bytes = Buffer.concat([pcapng([]), others, blocks([packetBlock(datagram(1), 0n)])]);
  expect((await decoded(mqtt, bytes)).lines).toMatchObject([{ packet: 3 }]);
});

test("a capture without any frame says so", async () => {
  const { notes, exitCode } = await decoded(mqtt, pcap(three), { port: ["53"] });
  expect([notes, exitCode]).toEqual([["left out 3 packets: other ports", "no packet had a frame"], 1]);
});

test("a huge length is refused before its bytes are collected", async () => {
  const bytes = pcap(three);
  bytes.writeUInt32LE(0xffff_fff0, pcap(three.slice(0, 1)).length + 8);
  const result = await decoded(mqtt, bytes);
  expect(numbersOf(result)).toEqual([1]);
  expect(result.notes[0]).toMatch(/damaged at byte 75, after packet 1: a packet has 4294967296 bytes/);
});

test("each interface of pcapng has its link and its clock, and other blocks are passed over", async () => {
  const clock = [
    { code: 2, value: Buffer.from("lo0") },
    { code: 9, value: 0x80 | 10 },
    { code: 14, value: 60n },
  ];
  const [first, second, third] = three as [Uint8Array, Uint8Array, Uint8Array];
  const bytes = Buffer.concat([
    blocks([section, interfaceBlock(101), interfaceBlock(0, clock)]),
    hex("05000000 10000000 01020304 10000000"),
    blocks([
      packetBlock(Buffer.concat([hex("02000000"), first]), 1536n, 1),
      packetBlock(second, 7n),
      { type: "SimplePacket", originalLength: third.length, rest: Buffer.concat([third, hex("00")]) },
    ]),
  ]);
  const { lines, notes } = await decoded(mqtt, bytes);
  expect(notes).toEqual([]);
  expect(lines.map(({ time }) => time)).toEqual([
    "1970-01-01T00:01:01.500000000Z",
    "1970-01-01T00:00:00.000007000Z",
    undefined,
  ]);
});

test("each section of pcapng has interfaces of its own", async () => {
  const ethernet = Buffer.concat([hex("020000000002 020000000001 0800"), datagram(2)]);
  const joined = Buffer.concat([pcapng([datagram(1)]), pcapng([ethernet], { linkType: 1, isNano: true })]);
  const { lines, notes } = await decoded(mqtt, joined);
  expect(notes).toEqual([]);
  expect(lines.map(({ time }) => time)).toEqual(["2026-01-01T00:00:00.123456000Z", "2026-01-01T00:00:00.123456789Z"]);
});

const macs = "020000000002 020000000001";
test.each([
  ["Ethernet", 1, `${macs} 0800`],
  ["two VLAN tags", 1, `${macs} 88a8 0007 8100 0008 0800`],
  ["PPPoE", 1, `${macs} 8864 110000010025 0021`],
  ["two MPLS labels", 1, `${macs} 8847 00010040 00011140`],
  ["Linux cooked", 113, "0000 0001 0006 0200000000010000 0800"],
  ["Linux cooked, version 2", 276, "0800 0000 00000001 0001 00 06 0200000000010000"],
  ["loopback", 0, "02000000"],
  ["loopback of OpenBSD", 108, "00000002"],
  ["raw IPv4", 228, ""],
])("%s, with padding behind the packet", async (_, linkType, header) => {
  const packet = Buffer.concat([hex(header), ipv4({ sequence: 1, payload: publish(1) }), Buffer.alloc(6)]);
  const result = await decoded(mqtt, pcap([packet], { linkType }));
  expect([numbersOf(result), result.notes]).toEqual([[1], []]);
});

test("IPv6 with an extension header, a tunnel, and a length that the network card fills in", async () => {
  const extended = Buffer.concat([hex("11 00 010400000000"), transport({ payload: publish(1) }).payload]);
  const packets = [
    ipv6({ protocol: 0, payload: extended }),
    ipv4({}, { protocol: 41, payload: ipv6(transport({ payload: publish(2) })) }),
    ipv4({ sequence: 1, payload: publish(3) }, { totalLength: 0 }),
  ];
  const { lines, notes } = await decoded(mqtt, pcap(packets));
  expect(notes).toEqual([]);
  expect(lines.map(({ from }) => from)).toEqual(["[2001:db8::1]:50000", "[2001:db8::1]:50000", "192.0.2.1:50000"]);
});

describe("IP fragments", () => {
  const pieces = piecesOf(transport({ payload: publish(1, 100) }).payload, [48]);
  const parts = pieces.map((payload, index) => ({ payload, fragmentOffset: index * 6, hasMoreFragments: index < 2 }));
  const of4 = parts.map((part) => ipv4({}, part));
  const of6 = parts.map((part) => {
    const header = { type: "Fragment", protocol: 17, unused: 0, flags: 0, identification: 7 } as const;
    return ipv6({ protocol: 44, payload: encodeFragmentMessage({ ...header, ...part }) });
  });
  const picked = (packets: readonly Uint8Array[], order: readonly number[]) =>
    order.flatMap((index) => packets[index] ?? []);

  test.each([[[0, 1, 2]], [[2, 1, 0]], [[1, 1, 2, 0]]])("are joined in the order %j", async (order) => {
    const result = await decoded(mqtt, pcap([...picked(of4, order), ...picked(of6, order)]));
    expect([numbersOf(result), result.notes]).toEqual([[1, 1], []]);
  });

  test("wait 30 seconds for each other, and no longer", async () => {
    expect(numbersOf(await decoded(mqtt, pcap(of4, { secondsApart: 14 })))).toEqual([1]);
    const { lines, notes } = await decoded(mqtt, pcap(of4, { secondsApart: 16 }));
    expect([lines, notes[0]]).toEqual([
      [],
      expect.stringMatching(/^packet 1, udp .*:1883: skipped a datagram: .* IP fragments/),
    ]);
  });

  test.each([
    ["only the first", pcap(picked(of4, [0]))],
    ["all but the first", pcap(picked(of6, [1, 2]))],
    ["all, cut by a snap length", pcap(of4, { snapLength: 50 })],
  ])("of which the capture has %s are a problem", async (_, file) => {
    const { notes, exitCode } = await decoded(mqtt, Buffer.concat([file, pcap([datagram(2)])]), { port: ["1883"] });
    expect([notes, exitCode]).toEqual([[expect.stringContaining("skipped a datagram"), "1 message, 1 problem"], 1]);
  });

  test("of another port, or that come twice, are no problem", async () => {
    const other = pcap([...picked(of4, [0]), ipv4({ payload: publish(2), serverPort: 53 })]);
    expect((await decoded(mqtt, other, { port: ["53"] })).exitCode).toBe(0);
    expect((await decoded(mqtt, pcap(picked(of4, [0, 1, 2, 2])))).exitCode).toBe(0);
  });
});

test("what is left out is counted by its reason", async () => {
  const other = ipv4({ payload: publish(9), serverPort: 53 });
  const packets = [other, other, ipv4({}, { protocol: 1 }), hex("45"), datagram(1)];
  const result = await decoded(mqtt, Buffer.concat([pcap(packets), pcap([hex("00")], { linkType: 127 })]), {
    port: ["1883"],
  });
  expect([numbersOf(result), result.exitCode]).toEqual([[1], 0]);
  const once = ["ICMP", "damaged headers", "link type 127"].map((reason) => `left out 1 packet: ${reason}`);
  expect(result.notes).toEqual(["left out 2 packets: other ports", ...once]);
});

test("a datagram can have several frames, and one that the capture has cut is skipped", async () => {
  const packets = [Buffer.concat([publish(1), publish(2)]), publish(3, 50)].map((payload) => ipv4({ payload }));
  const result = await decoded(mqtt, pcap(packets, { snapLength: 60 }));
  expect(numbersOf(result)).toEqual([1, 2]);
  expect(result.notes[0]).toMatch(
    /^packet 2, udp .*: skipped a datagram of 57 bytes: the capture has only the first 32$/,
  );
});
