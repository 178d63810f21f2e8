import * as fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { type CaptureLimits, captureLimits } from "../../cli/capture/limits.ts";
import { FamilyCodecs } from "../../cli/frames/family-codecs.ts";
import { frameOnLine, type Line } from "../../runtime/wire/index.ts";
import { decoded, numbersOf, piecesOf, publish } from "../support/decoded.ts";
import { dataSchema, lines } from "../support/line-schemas.ts";
import { type FileOptions, hex, ipv4, pcap, type Sent } from "../support/make-capture.ts";
import { shippedCodecs } from "../support/shipped-codecs.ts";

const mqtt = await shippedCodecs("mqtt");
const capture = (segments: readonly Sent[], options?: FileOptions) =>
  pcap(
    segments.map((sent) => ipv4(sent)),
    options,
  );
const read = (segments: readonly Sent[]) => decoded(mqtt, capture(segments));
const serverSyn: Sent = { sequence: 0, acknowledged: 100, flags: "S", isFromServer: true };
const syn: Sent = { sequence: 99, flags: "S" };

/** Segments that follow one another. */
function segments(payloads: readonly Uint8Array[], first = 100, more: Sent = {}): Sent[] {
  let sequence = first;
  return payloads.map((payload) => {
    sequence += payload.length;
    return { ...more, sequence: sequence - payload.length, payload };
  });
}

test("segments that are cut, repeated, overlapping and out of order give the same messages", async () => {
  const anyStream = fc.record({
    payloadSizes: fc.array(fc.nat(300), { minLength: 1, maxLength: 8 }),
    cuts: fc.array(fc.array(fc.integer({ min: 20, max: 400 }), { minLength: 1 }), { minLength: 1, maxLength: 2 }),
    first: fc.constantFrom(1, 2 ** 31 - 50, 2 ** 32 - 50, 2 ** 32),
    hasSyn: fc.boolean(),
    order: fc.iterator(fc.nat(1000), { minLength: Number.POSITIVE_INFINITY }),
  });
  await fc.assert(
    fc.property(anyStream, async ({ payloadSizes, cuts, first, hasSyn, order }) => {
      const bytes = Buffer.concat(payloadSizes.map((size, index) => publish(index + 1, size)));
      const all = [
        ...(hasSyn ? [{ sequence: first - 1, flags: "S" }] : []),
        ...cuts.flatMap((sizes) => segments(piecesOf(bytes, sizes), first)),
        { sequence: first + bytes.length, flags: "F" },
        { isFromServer: true, sequence: 1, acknowledged: first + bytes.length },
      ];
      const shuffled = all.map((sent) => ({ sent, rank: order.next().value ?? 0 })).sort((a, b) => a.rank - b.rank);
      const result = await read(shuffled.map(({ sent }) => sent));
      expect([numbersOf(result), result.exitCode]).toEqual([payloadSizes.map((_, index) => index + 1), 0]);
    }),
    { numRuns: 300 },
  );
});

test("a message has the packet that completes it, also byte by byte", async () => {
  const { lines } = await read([syn, ...segments(piecesOf(Buffer.concat([publish(1), publish(2)]), [1]))]);
  expect(lines).toMatchObject([
    { packet: 8, offset: 0 },
    { packet: 15, offset: 7 },
  ]);
});

test("the byte of a keep-alive changes nothing", async () => {
  const [start, end] = segments(piecesOf(publish(1), [5])) as [Sent, Sent];
  const result = await read([
    syn,
    { sequence: 99, payload: hex("00") },
    start,
    { sequence: 104, payload: hex("00") },
    end,
  ]);
  expect([result.lines[0]?.message["topicName"], result.exitCode]).toEqual(["a", 0]);
});

test("data still counts after a reset that has overtaken it, and the text of a reset does not", async () => {
  const reset = { sequence: 107, flags: "R", payload: Buffer.from("no such socket") };
  const result = await read([syn, reset, ...segments([publish(1)])]);
  expect([numbersOf(result), result.notes]).toEqual([[1], []]);
});

describe("a lost segment", () => {
  test("within a frame costs only this frame, wherever the next one begins", async () => {
    const all = segments(piecesOf(Buffer.concat([publish(1), publish(2, 100), publish(3)]), [40]));
    const result = await read([syn, ...all.toSpliced(1, 1)]);
    expect(numbersOf(result)).toEqual([1, 3]);
    expect(result.notes[0]).toMatch(
      /byte 40: 40 bytes are missing, because the capture lacks a segment; skipped their frame of 107/,
    );
  });

  test("with the start of a frame costs the bytes up to the next segment that begins with one", async () => {
    const all = segments([publish(1), ...piecesOf(publish(2, 100), [40]), publish(3)]);
    const result = await read([syn, ...all.toSpliced(1, 1)]);
    expect(numbersOf(result)).toEqual([1, 3]);
    expect(result.notes.slice(0, 2).join()).toMatch(
      /40 bytes are missing.*byte 47: skipped 67 bytes: they follow missing bytes/,
    );
  });

  test("holds nothing up once the receiver has acknowledged it", async () => {
    const answer = { isFromServer: true, sequence: 1, acknowledged: 121, payload: publish(4) };
    const all = segments([publish(1), publish(2), publish(3)]).toSpliced(1, 1);
    expect(numbersOf(await read([syn, ...all, answer]))).toEqual([1, 3, 4]);
  });

  test("before the end of the stream is reported", async () => {
    const { notes } = await read([syn, ...segments([publish(1)]), { sequence: 114, flags: "F" }]);
    expect(notes[0]).toMatch(/byte 7: 7 bytes are missing/);
  });

  test("that nothing follows is reported if the receiver has acknowledged it, unless it can be the FIN", async () => {
    const upTo = (acknowledged: number) =>
      read([syn, ...segments([publish(1)]), { isFromServer: true, sequence: 1, acknowledged }]);
    expect(await upTo(114)).toMatchObject({
      exitCode: 1,
      notes: [expect.stringMatching(/byte 7: 7 bytes are missing/), "1 message, 1 problem"],
    });
    expect(await upTo(108)).toMatchObject({ exitCode: 0 });
  });

  test("is waited for as long as it may be sent again", async () => {
    const [first, ...others] = segments(Array.from({ length: 1000 }, (_, index) => publish(index + 1)));
    const result = await read([syn, ...others, first as Sent]);
    expect([result.lines.length, result.notes]).toEqual([1000, []]);
  });
});

test("packets that the capture has cut cost their frames", async () => {
  const result = await decoded(mqtt, capture([syn, ...segments([publish(1, 100), publish(2)])], { snapLength: 64 }));
  expect(numbersOf(result)).toEqual([2]);
  expect(result.notes[0]).toMatch(/87 bytes are missing, because the capture has only the start of the packet/);
});

test("a capture that begins within a frame goes on at the next one, although its bytes look like a long frame", async () => {
  const result = await read(segments([hex("30 ff 7f 0102"), publish(1), publish(2)]));
  expect(numbersOf(result)).toEqual([1, 2]);
  expect(result.notes[0]).toMatch(/byte 0: skipped 5 bytes: the capture begins after the connection did/);
});

test("a frame that is no message is shown with the reason, and the next one is read", async () => {
  const result = await read([syn, ...segments([Buffer.concat([hex("4002 0000"), publish(1)])])]);
  expect([numbersOf(result), result.exitCode]).toEqual([[1], 1]);
  expect(result.notes[0]).toMatch(/skipped a frame of 4 bytes .*Puback.packetIdentifier is 0.*\n {2}40020000$/);
});

test.each([
  ["with another SYN", [{ sequence: 49, flags: "S" }, ...segments([publish(2)], 50)]],
  ["with the same SYN after the end", [{ sequence: 107, flags: "F" }, syn, ...segments([publish(2)])]],
  ["with the same SYN after a reset", [{ sequence: 107, flags: "R" }, syn, ...segments([publish(2)])]],
  ["without a SYN after the end", [{ sequence: 107, flags: "F" }, ...segments([publish(2)], 5000)]],
  ["without a SYN, far away", segments([publish(2)], 2 ** 31 + 5000)],
])("ports are used again %s", async (_, later) => {
  const result = await read([syn, ...segments([publish(1)]), ...later]);
  expect([numbersOf(result), result.notes]).toEqual([[1, 2], []]);
});

describe("families", () => {
  const modbus = shippedCodecs("modbus-tcp");
  // A request and its response have the same bytes.
  const payload = hex("0001 0000 0006 01 06 0001 0003");
  const talk = (ports: Sent) => [
    { ...ports, sequence: 100, payload },
    { ...ports, sequence: 7, payload, isFromServer: true },
  ];
  const familiesOf = async (all: readonly Sent[], options: Parameters<typeof decoded>[2]) =>
    (await decoded(await modbus, capture(all), options)).lines.map(({ family }) => family);
  const both = { client: ["request"], server: ["response"] };
  const high = { clientPort: 1000, serverPort: 5020 };

  test("the client is the side with the SYN, or without the given port, or with the higher port", async () => {
    expect(await familiesOf([{ ...high, ...syn }, ...talk(high)], both)).toEqual(["request", "response"]);
    expect(await familiesOf(talk(high), { ...both, port: ["5020"] })).toEqual(["request", "response"]);
    expect(await familiesOf(talk({ serverPort: 502 }), {})).toEqual(["request", "response"]);
    expect(await familiesOf(talk({ serverPort: 502 }), { server: ["response"] })).toEqual(["response"]);
  });

  test("a connection of PostgreSQL changes its family, and opens with a lone byte", async () => {
    const fromClient = segments([hex("00000008 04d2162f"), hex("0000000d 00030000 6100 6200 00"), hex("58 00000004")]);
    const fromServer = segments([Buffer.from("N"), hex("52 00000008 00000000")], 1, { isFromServer: true });
    const { lines, notes } = await decoded(
      await shippedCodecs("postgresql"),
      capture([syn, serverSyn, ...fromClient, ...fromServer]),
    );
    expect(lines.map(({ message }) => message["type"])).toEqual([
      "SslRequest",
      "StartupMessage",
      "Terminate",
      "Unwilling",
      "Authentication",
    ]);
    expect(notes).toEqual([]);
  });

  test("TLS is named, after a request for it and in a running connection", async () => {
    const hello = (kind: string) => hex(`160303 002a ${kind} 000026 0303 ${"00".repeat(36)}`);
    const record = hex("170303 0004 c000c000");
    const fromClient = segments([hex("00000008 04d2162f"), hello("01"), record]);
    const fromServer = segments([Buffer.from("S"), hello("02"), record], 1, { isFromServer: true });
    const tls = expect.stringContaining("encrypted with TLS");
    const { notes } = await decoded(
      await shippedCodecs("postgresql"),
      capture([syn, serverSyn, ...fromClient, ...fromServer]),
    );
    expect(notes).toEqual([tls, tls, "2 messages, 2 problems"]);
    expect((await read(segments([hex("0102"), record, record]))).notes.slice(1)).toEqual([
      tls,
      "0 messages, 2 problems",
    ]);
  });

  test("DNS is read from datagrams, and behind its length from TCP", async () => {
    const query = hex("0007 0100 0001 0000 0000 0000 016100 0001 0001");
    const stream = segments(piecesOf(Buffer.concat([hex("0013"), query, hex("0013"), query]), [1, 30]));
    const { lines, exitCode } = await decoded(
      await shippedCodecs("dns"),
      capture([{ payload: query }, syn, ...stream]),
    );
    expect([lines.map(({ message }) => message["id"]), exitCode]).toEqual([[7, 7, 7], 0]);
  });
});

describe.each(lines)("a line with %s", async (line, onLine) => {
  const codecs = await FamilyCodecs.load(dataSchema("serial", `tag: u8, line: { ${line} }`), "serial.yaml");
  const sent = (data: string) => frameOnLine(codecs.model.line as Line, hex(`01${data}`));
  const read = async (all: readonly Sent[]) => {
    const { lines: found, notes, exitCode } = await decoded(codecs, capture(all));
    return {
      data: found.map(({ message }) => message["data"]),
      packets: found.map(({ packet }) => packet),
      notes,
      exitCode,
    };
  };

  test("is read from segments that are cut and out of order", async () => {
    const stream = Buffer.concat([hex(onLine), sent("05"), hex(onLine)]);
    for (const size of [1, 4, 100])
      expect(await read([syn, ...segments(piecesOf(stream, [size])).reverse()])).toMatchObject({
        data: ["007ec011", "05", "007ec011"],
        notes: [],
        exitCode: 0,
      });
  });

  // Without its start, the long frame ends like a whole one.
  const [long, tail] = [sent("0001 08"), /slip|hdlc/.test(line) ? -3 : -4];

  test("loses only the frame that lacks a segment, and invents none from its tail", async () => {
    const all = segments([sent("05"), long.subarray(0, 1), long.subarray(1, tail), long.subarray(tail), sent("06")]);
    const found = await read([syn, ...all.filter((_, index) => index !== 2)]);
    expect(found).toMatchObject({ data: ["05", "06"], packets: [2, 5], exitCode: 1 });
    expect(found.notes).toContainEqual(expect.stringContaining("they follow missing bytes"));
  });

  test("begins behind the first delimiter if the capture begins within a connection", async () => {
    const found = await read(segments([long.subarray(tail), sent("06")]));
    expect(found).toMatchObject({ data: ["06"], exitCode: 1 });
    expect((await read([syn, ...segments([long.subarray(tail)])])).data).toEqual(["08"]);
  });

  test("reports a last frame without its delimiter", async () => {
    const found = await read([syn, ...segments([sent("05"), sent("06").subarray(0, -1)])]);
    expect(found).toMatchObject({
      data: ["05"],
      notes: [expect.stringContaining("needs a delimiter"), "1 message, 1 problem"],
    });
  });
});

describe("limits", () => {
  function lower(limits: Partial<CaptureLimits>): void {
    const before = { ...captureLimits };
    Object.assign(captureLimits, limits);
    onTestFinished(() => void Object.assign(captureLimits, before));
  }
  const last = { payload: publish(9) };

  test("a direction without any frame is searched only at the starts of its segments after a while", async () => {
    const all = segments([hex("ff".repeat(20)), Buffer.concat([hex("ff"), publish(1), publish(2)]), publish(3)]);
    expect(numbersOf(await read(all))).toEqual([1, 2, 3]);
    lower({ foreignBytesMax: 10 });
    expect(numbersOf(await read(all))).toEqual([3]);
  });

  test.each([{ waitingSegmentsMax: 2 }, { waitingBytesMax: 20 }])("%j ends the wait for a segment", async (limits) => {
    const all = [syn, ...segments([1, 2, 3, 4].map((number) => publish(number))).slice(1), last];
    expect(numbersOf(await read(all))).toEqual([9, 2, 3, 4]);
    lower(limits);
    expect(numbersOf(await read(all))).toEqual([2, 3, 4, 9]);
  });

  test.each([{ connectionsMax: 4 }, { heldBytesMax: 20 }])("%j gives up the quietest connection", async (limits) => {
    const [start, end] = segments(piecesOf(publish(1), [5])) as [Sent, Sent];
    const others = [1, 2, 3, 4, 5].map((clientPort) => ({ ...start, clientPort }));
    expect(numbersOf(await read([start, ...others, end]))).toEqual([1]);
    lower(limits);
    const result = await read([start, ...others, end]);
    expect([result.lines, result.notes[0]]).toEqual([[], expect.stringMatching(/:50000 .*skipped 5 bytes/)]);
  });
});
