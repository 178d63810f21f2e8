import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import type { WireError } from "../../../runtime/wire/index.ts";
import { buildCodec } from "../../../test/support/build-codec.ts";
import { sharedDirectory } from "../../../test/support/directories.ts";
import { javaCommand, outputOf } from "../../../test/support/java.ts";
import { run } from "../run-command.ts";
import { buildInJava } from "./java/java.ts";
import { lacks, writePackage } from "./language.ts";
import { checkedSchema, root } from "./schemas.ts";

/**
 * Tests that the cost of a frame is bounded by its size. The tests count memory and calls, so a busy machine changes
 * nothing.
 */
const folder = sharedDirectory();

const costly = checkedSchema("verify/conformance/schemas/costly.yaml", 0);
const dns = checkedSchema("schema/protocols/dns.yaml", 0);

interface Probe {
  readonly name: string;
  readonly protocol: "costly" | "dns";
  readonly frame: Buffer;
  /** The code of the error, or `ok`. */
  readonly outcome: string;
  /** The most memory that decoding may take. */
  readonly bytesMax: number;
}

const number = (value: number | bigint, size: number) => Buffer.from(value.toString(16).padStart(2 * size, "0"), "hex");
const repeated = (count: number, piece: (index: number) => Buffer) =>
  Buffer.concat(Array.from({ length: count }, (_, index) => piece(index)));
const frameOf = (tag: number, ...pieces: readonly Buffer[]) => Buffer.concat([Buffer.of(tag), ...pieces]);

/** Frames that announce as much as their size allows, and break a rule soon. Their cost must not grow with their size. */
function announcing(size: number): readonly Probe[] {
  const [count, rest] = [number(Math.floor(size / 5), 4), Buffer.alloc(size, 0xff)];
  const level = (...pieces: readonly Buffer[]) => repeated(101, () => Buffer.concat(pieces));
  const frames = [
    ["lists in lists", frameOf(1, level(Buffer.of(0), count), rest), "ERR_WIRE_TOO_DEEP"],
    ["maps in maps", frameOf(2, level(count, Buffer.of(0)), rest), "ERR_WIRE_TOO_DEEP"],
    ["a flat list", frameOf(3, number(size / 2, 4), rest), "ERR_WIRE_INVALID_UTF8"],
  ] as const;
  return frames.map(([name, frame, outcome]) => ({
    ...{ name: `${name} in ${size} bytes`, protocol: "costly", frame, outcome },
    bytesMax: 400_000,
  }));
}

/** Lengths whose products are 2^63 and 2^64. */
const overflowing = [4, 5, 6].flatMap((tag) =>
  [2n ** 51n, 2n ** 52n].map(
    (blocks): Probe => ({
      ...{ name: `${blocks} blocks after the tag ${tag}`, protocol: "costly", frame: frameOf(tag, number(blocks, 8)) },
      ...{ outcome: "ERR_WIRE_TRUNCATED", bytesMax: 10_000 },
    }),
  ),
);

function dnsProbe(
  name: string,
  counts: readonly [number, number],
  outcome: string,
  ...pieces: readonly Buffer[]
): Probe {
  const head = [1, 0, ...counts, 0, 0].map((one) => number(one, 2));
  // A name can have 253 characters.
  const bytesMax = 50_000 + 1_500 * (counts[0] + counts[1]);
  return { name, protocol: "dns", frame: Buffer.concat([...head, ...pieces]), outcome, bytesMax };
}

const pointerTo = (offset: number) => number(0xc000 | offset, 2);
const question = (name: Buffer) => Buffer.concat([name, number(1, 2), number(1, 2)]);
const longest = question(Buffer.from(`${"\x01a".repeat(127)}\0`));
/** A record of the type MD, which the schema keeps as bytes with its name expanded. */
const record = Buffer.concat([pointerTo(12), Buffer.from("00030001000000000002", "hex"), pointerTo(12)]);
/** Each question points to the one before. */
const chain = (count: number) => [
  question(Buffer.of(0)),
  repeated(count, (index) => question(pointerTo(index === 0 ? 12 : 11 + 6 * index))),
];

const probes: readonly Probe[] = [
  ...announcing(2 ** 16),
  ...announcing(2 ** 20),
  ...overflowing,
  {
    ...{ name: "a list that grows", protocol: "costly", outcome: "ok", bytesMax: 3_000_000 },
    frame: frameOf(3, number(10_000, 4), Buffer.alloc(20_000)),
  },
  dnsProbe(
    "long names",
    [1_101, 0],
    "ok",
    longest,
    repeated(1_100, () => question(pointerTo(12))),
  ),
  dnsProbe(
    "long names in data",
    [1, 1_100],
    "ok",
    longest,
    repeated(1_100, () => record),
  ),
  dnsProbe("127 pointers", [128, 0], "ok", ...chain(127)),
  dnsProbe("128 pointers", [129, 0], "ERR_WIRE_INVALID_VALUE", ...chain(128)),
];
writeFileSync(
  join(folder, "frames"),
  probes.map(({ protocol, frame }) => `${protocol} ${frame.toString("hex")}\n`).join(""),
);

/** Each line has the outcome of a probe and the bytes that it took. */
function expectCheap(lines: readonly string[], factor = 1): void {
  const found = lines.map((line) => line.split(" "));
  expect(found.map(([outcome], index) => `${probes[index]?.name}: ${outcome}`)).toEqual(
    probes.map(({ name, outcome }) => `${name}: ${outcome}`),
  );
  for (const [index, { name, bytesMax }] of probes.entries())
    expect.soft(Number(found[index]?.[1]), name).toBeLessThan(factor * bytesMax);
}

test("TypeScript reserves little", async () => {
  const codecs = {
    costly: (await buildCodec(costly.document, folder)).get("any"),
    dns: (await buildCodec(dns.document, folder, join(root, "schema/protocols"))).get("message"),
  };
  const lines = probes.map(({ protocol, frame }) => {
    let reserved = 0;
    const construct = (target: ArrayConstructor, [length = 0]: readonly number[]) => {
      reserved += 8 * length;
      return new target(length);
    };
    vi.stubGlobal("Array", new Proxy(Array, { construct }));
    try {
      codecs[protocol]?.decode(frame);
      return `ok ${reserved}`;
    } catch (error) {
      return `${(error as WireError).code} ${reserved}`;
    } finally {
      vi.unstubAllGlobals();
    }
  });
  expectCheap(lines);
});

test.skipIf(lacks("python3", "--version"))("Python reserves little, and makes few calls for a byte", async () => {
  for (const schema of [costly, dns]) writePackage("python", folder, schema);
  const program = `
import sys, tracemalloc, costly, dns
for line in open("frames"):
    protocol, digits = line.split()
    frame = bytes.fromhex(digits)
    decode = costly.decode_any_message if protocol == "costly" else dns.decode_message_message
    calls = 0
    def count(frame, event, argument):
        global calls
        calls += event in ("call", "c_call")
    tracemalloc.start()
    sys.setprofile(count)
    try:
        decode(frame)
        outcome = "ok"
    except (costly.WireError, dns.WireError) as error:
        outcome = error.code
    sys.setprofile(None)
    print(outcome, tracemalloc.get_traced_memory()[1], calls)
    tracemalloc.stop()
`;
  const { output, errors } = await run(folder, ["python3", "-B", "-c", program]);
  const lines = (output + errors).trim().split("\n");
  expectCheap(lines);
  // A pointer with its question has six bytes, and can stand for 127 labels.
  for (const [index, { name, frame }] of probes.entries())
    expect.soft(Number(lines[index]?.split(" ")[2]), name).toBeLessThan(40 * frame.length);
});

test.skipIf(lacks("go", "version"))("Go allocates little", async () => {
  for (const schema of [costly, dns]) writePackage("go", folder, schema);
  writeFileSync(join(folder, "go.mod"), "module check\n\ngo 1.27\n");
  const program = `package main

import (
	"check/costly"
	"check/dns"
	"encoding/hex"
	"fmt"
	"os"
	"runtime"
	"strings"
)

func outcome(protocol string, frame []byte) string {
	if protocol == "dns" {
		if _, err := dns.DecodeMessageMessage(frame); err != nil {
			return string(err.(*dns.WireError).Code)
		}
	} else if _, err := costly.DecodeAnyMessage(frame); err != nil {
		return string(err.(*costly.WireError).Code)
	}
	return "ok"
}

func main() {
	text, _ := os.ReadFile("frames")
	for line := range strings.Lines(string(text)) {
		words := strings.Fields(line)
		frame, _ := hex.DecodeString(words[1])
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		found := outcome(words[0], frame)
		runtime.ReadMemStats(&after)
		fmt.Println(found, after.TotalAlloc-before.TotalAlloc)
	}
}
`;
  writeFileSync(join(folder, "main.go"), program);
  const { output, errors } = await run(folder, ["go", "run", "-trimpath", "."]);
  expectCheap((output + errors).trim().split("\n"));
});

test.skipIf(lacks("javac", "--version"))("Java allocates little", async () => {
  const classPath = await buildInJava(folder, [costly, dns], [join(import.meta.dirname, "java/Costs.java")]);
  const output = await outputOf(javaCommand(classPath, "Costs", join(folder, "frames")));
  // Java has no arrays on the stack, so its count includes the temporary ones.
  expectCheap(output.trim().split("\n"), 2);
});
