import { lengthPrefix } from "../../runtime/wire/index.ts";
import { framingOf } from "../../runtime/wire/stream/frame-cutter.ts";
import type { FrameFormat, Framing } from "../../runtime/wire/stream/frame-format.ts";
import type { Side } from "../capture/capture-reader.ts";
import { hasFraming } from "../capture/datagram.ts";
import type { Findings, Place } from "../capture/findings.ts";
import { type OpenedInput, openInput, readInput } from "../capture/read-input.ts";
import type { SidedFormat } from "../capture/side-choice.ts";
import { CommandError, type CommandOutput } from "../command.ts";
import type { InputFile } from "../input-file.ts";
import { countText } from "../schema/schema-file.ts";
import type { FamilyCodec, FamilyCodecs } from "./family-codecs.ts";
import type { PrefixBytes, TrafficOptions } from "./traffic-options.ts";

/** What a command does with traffic. */
export interface TrafficListener extends Pick<Findings, "frame" | "skipped"> {
  /** Called after each chunk of the input. Reading stops if the result is false. */
  proceed(): Promise<boolean>;
}

/** Looks at what kind of traffic a file has. */
export async function openTraffic(file: InputFile, { isRaw }: TrafficOptions): Promise<OpenedInput> {
  const input = await openInput(file.chunks, isRaw);
  if (input.kind === "unreadable") throw new CommandError(`cannot read ${file.name}: ${input.reason}`);
  return input;
}

/** Reads the frames of a capture or raw stream. Returns how many packets were left out for each reason. */
export async function readTraffic(
  input: OpenedInput,
  codecs: FamilyCodecs,
  options: TrafficOptions,
  listener: TrafficListener,
  output: CommandOutput,
): Promise<ReadonlyMap<string, number>> {
  if (
    input.kind === "raw" &&
    (options.client !== undefined || options.server !== undefined || options.ports.length > 0)
  )
    throw new CommandError("the input is not a pcap or pcapng, so it has no directions or ports: use --family alone");
  const families = familiesBySide(codecs, options);
  if (input.kind === "raw" && options.prefixBytes === undefined) noteMissingEnds(families.either, output);
  const datagramFormats = (side: Side) =>
    withOpenings(families[side], codecs).map((family): FrameFormat => {
      const { framing, ...format } = formatOf(family, undefined, options);
      // A datagram has its frame without the escaping and the delimiters of a line.
      return { ...format, framing: format.line === undefined ? framing : undefined };
    });
  const datagrams = {
    client: datagramFormats("client"),
    server: datagramFormats("server"),
    either: datagramFormats("either"),
  };
  const streams: Partial<Record<Side, readonly SidedFormat[]>> = {};
  const ignored = new Map<string, number>();
  let hasAssumedPrefix = false;
  let hasGuessed = false;
  const openingsOf = ({ name }: FamilyCodec) => (codecs.model.openings?.[name] ?? []).map((one) => codecs.named(one));
  const streamFormat = (family: FamilyCodec): SidedFormat => {
    const { framing, ...format } = formatOf(family, options.prefixBytes, options);
    const openings = openingsOf(family).map(streamFormat);
    if (framing !== undefined) return { ...format, openings, framing };
    if (!hasAssumedPrefix && "reason" in family.end)
      output.printError(`In TCP a length of 2 bytes is expected before each frame, because ${family.end.reason}.`);
    hasAssumedPrefix = true;
    return { ...format, openings, framing: prefixFraming(family, 2, options) };
  };
  const rawFormat = (family: FamilyCodec) => {
    const openings = openingsOf(family).map((one) => formatOf(one, options.prefixBytes, options));
    return { ...formatOf(family, options.prefixBytes, options), openings: openings.filter(hasFraming) };
  };
  await readInput(
    input,
    {
      ports: options.ports,
      datagramFormats: (side) => datagrams[side],
      streamFormats: (side) => (streams[side] ??= families[side].map(streamFormat)),
      rawFormats: () => families.either.map(rawFormat),
      proceed: () => listener.proceed(),
    },
    {
      frame: (place, reading) => listener.frame(place, reading),
      skipped: (place, what) => listener.skipped(place, what),
      wantsRivals: () => !hasGuessed,
      guessed: (place, family, rival) => {
        hasGuessed = true;
        const advice = input.kind === "raw" ? "--family names" : "--client and --server name";
        output.printError(
          `${placeText(place)}: guessed the family ${family}, but ${rival} reads this frame too, and perhaps later ones; ${advice} the right one`,
        );
      },
      ignored: (reason) => void ignored.set(reason, (ignored.get(reason) ?? 0) + 1),
    },
  );
  return ignored;
}

/** `packet 7, tcp 192.0.2.1:50000 > 192.0.2.2:1883, byte 12` */
export function placeText({ packetRef, route, offset }: Place): string {
  const parts = [
    packetRef && `packet ${packetRef.packet}`,
    route && `${route.transport} ${route.from} > ${route.to}`,
    offset === undefined ? undefined : `byte ${offset}`,
  ];
  return parts.filter((part) => part !== undefined).join(", ") || "input";
}

/** A line for each reason, the most frequent first. */
export function ignoredLines(ignored: ReadonlyMap<string, number>): string[] {
  return [...ignored]
    .sort(([, a], [, b]) => b - a)
    .map(([reason, count]) => `left out ${countText(count, "packet")}: ${reason}`);
}

function familiesBySide(codecs: FamilyCodecs, options: TrafficOptions): Record<Side, readonly FamilyCodec[]> {
  const named = (names: readonly string[] = []) => names.map((name) => codecs.named(name));
  if (options.family === undefined && options.client === undefined && options.server === undefined) {
    const openings = Object.values(codecs.model.openings ?? {}).flat();
    const all = codecs.all.filter(({ name }) => !openings.includes(name));
    const servers = all.filter(({ name }) => serverFamilies.includes(name));
    const others = all.filter((family) => !servers.includes(family));
    const hasBoth = servers.length > 0 && others.length > 0;
    return { client: hasBoth ? others : all, server: hasBoth ? servers : all, either: all };
  }
  const client = named(options.client ?? options.family);
  const server = named(options.server ?? options.family);
  return { client, server, either: [...new Set([...client, ...server])] };
}

/** Datagrams have no order, so each can be an opening. */
function withOpenings(families: readonly FamilyCodec[], codecs: FamilyCodecs): readonly FamilyCodec[] {
  const names = families.flatMap(({ name }) => codecs.model.openings?.[name] ?? []);
  return [...new Set([...families, ...names.map((name) => codecs.named(name))])];
}

function noteMissingEnds(families: readonly FamilyCodec[], output: CommandOutput): void {
  const reasons = families.flatMap(({ name, end }) => ("reason" in end ? [`${name} (${end.reason})`] : []));
  if (reasons.length === 0) return;
  const result = reasons.length === families.length ? "the input is read as one frame" : "only the others are tried";
  output.printError(`Frames of ${reasons.join(", ")} do not say where they end, so ${result}; see --length-prefix.`);
}

function formatOf(
  family: FamilyCodec,
  prefixBytes: PrefixBytes | undefined,
  options: TrafficOptions,
): FrameFormat & Pick<SidedFormat, "side" | "line"> {
  const { name, decode, end } = family;
  // Families that the options name may alternate, as in the log of a bus.
  const side =
    (options.family ?? options.client ?? options.server) !== undefined
      ? undefined
      : serverFamilies.includes(name)
        ? "server"
        : "client";
  if (prefixBytes !== undefined)
    return { family: name, side, decode, framing: prefixFraming(family, prefixBytes, options) };
  if ("reason" in end) return { family: name, side, decode, framing: undefined };
  return { family: name, side, decode, framing: framingOf(end, options), line: end.line };
}

function prefixFraming({ checkedBits }: FamilyCodec, prefixBytes: PrefixBytes, options: TrafficOptions): Framing {
  return framingOf({ ...lengthPrefix(prefixBytes), search: { checkedBits } }, options);
}

/** Families with these names are what servers send, unless the options say otherwise. */
const serverFamilies: readonly string[] = ["server", "response", "reply", "backend"];
