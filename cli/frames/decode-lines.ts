import { resemblesHex, textOfFile } from "../../codegen/hex/parse-hex.ts";
import { WireError } from "../../runtime/wire/index.ts";
import { orWireError, type Reading } from "../../runtime/wire/stream/frame-format.ts";
import { bytesText, type Place } from "../capture/findings.ts";
import type { CommandOutput, ExitCode } from "../command.ts";
import type { InputFile } from "../input-file.ts";
import { countText } from "../schema/schema-file.ts";
import type { FamilyCodecs } from "./family-codecs.ts";
import { frameHex } from "./frame-hex.ts";
import { ignoredLines, openTraffic, placeText, readTraffic, type TrafficListener } from "./traffic.ts";
import type { TrafficOptions } from "./traffic-options.ts";

/** Prints the messages of an input as JSON lines, and then what was left out. */
export async function printMessages(
  file: InputFile,
  codecs: FamilyCodecs,
  options: TrafficOptions & { readonly isText?: boolean },
  output: CommandOutput,
): Promise<ExitCode> {
  const input = await openTraffic(file, options);
  const printer = new LinePrinter(codecs, options.isText === true, output);
  const ignored = await readTraffic(input, codecs, options, printer, output);
  // Stops early if a reader such as `head` has closed the output.
  if (!(await printer.proceed())) return 0;
  for (const line of ignoredLines(ignored)) output.printError(line);
  const { messages, problems } = printer;
  if (problems > 0 && input.kind === "raw" && resemblesHex(textOfFile(input.start) ?? ""))
    output.printError(`${file.name} looks like hexadecimal digits: xxd -r -p turns them into bytes`);
  if (problems === 0 && (messages > 0 || ignored.size === 0)) return 0;
  output.printError(
    problems === 0 ? "no packet had a frame" : `${countText(messages, "message")}, ${countText(problems, "problem")}`,
  );
  return 1;
}

class LinePrinter implements TrafficListener {
  messages = 0;
  problems = 0;
  readonly #codecs: FamilyCodecs;
  readonly #isText: boolean;
  readonly #output: CommandOutput;
  /** Lines are printed together, because each write costs a system call. */
  #lines: string[] = [];
  #characters = 0;
  #isReaderThere = true;

  constructor(codecs: FamilyCodecs, isText: boolean, output: CommandOutput) {
    this.#isText = isText;
    this.#codecs = codecs;
    this.#output = output;
  }

  frame(place: Place, { family, bytes, result }: Reading): void {
    const codec = this.#codecs.named(family);
    const toJson = this.#isText ? codec.toTextJson : codec.json.toJson;
    const json = result instanceof WireError ? result : orWireError(() => toJson(result.message));
    if (json instanceof WireError) {
      const why = `${json.message} (byte ${json.offset}, ${json.code})`;
      this.skipped(
        place,
        `skipped a frame of ${bytesText(bytes.length)} of the family ${family}: ${why}\n  ${frameHex(bytes)}`,
      );
      return;
    }
    const version = result instanceof WireError || result.version === undefined ? "" : `"version":${result.version},`;
    this.messages++;
    this.#lines.push(
      `{${placeKeys(place)}"family":"${family}",${version}${this.#isText ? '"text":true,' : ""}"message":${json}}`,
    );
    this.#characters += json.length;
    if (this.#characters > batchCharactersMax) this.#flush();
  }

  skipped(place: Place, what: string): void {
    this.problems++;
    this.#flush();
    this.#output.printError(`${placeText(place)}: ${what}`);
  }

  async proceed(): Promise<boolean> {
    this.#flush();
    this.#isReaderThere &&= (await this.#output.drained?.()) ?? true;
    return this.#isReaderThere;
  }

  #flush(): void {
    if (this.#lines.length > 0) this.#output.print(this.#lines.join("\n"));
    this.#lines = [];
    this.#characters = 0;
  }
}

/** The first keys of a line, each with a comma behind it. */
function placeKeys({ packetRef, route, offset }: Place): string {
  const time = packetRef?.timeNs === undefined ? undefined : timeText(packetRef.timeNs);
  return (
    (time === undefined ? "" : `"time":"${time}",`) +
    (packetRef === undefined ? "" : `"packet":${packetRef.packet},`) +
    (route === undefined ? "" : `"transport":"${route.transport}","from":"${route.from}","to":"${route.to}",`) +
    (offset === undefined ? "" : `"offset":${offset},`)
  );
}

/** RFC 3339 with nanoseconds; `undefined` for a time that no calendar has. */
function timeText(timeNs: bigint): string | undefined {
  const fraction = ((timeNs % nsPerSecond) + nsPerSecond) % nsPerSecond;
  const date = new Date(Number((timeNs - fraction) / 1_000_000n));
  if (Number.isNaN(date.getTime())) return undefined;
  return `${date.toISOString().slice(0, -4)}${String(fraction).padStart(9, "0")}Z`;
}

const nsPerSecond = 1_000_000_000n;
const batchCharactersMax = 2 ** 20;
