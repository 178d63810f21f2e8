import { defaultMaxSize } from "../../model/max-size.ts";
import type { Family, Model } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { type FrameEnd, familiesWithEnds } from "../../stream/frame-ends.ts";
import { unlistedOf } from "../../stream/frame-marker.ts";
import type { Instruction } from "../../stream/instructions.ts";
import type { GoAddition } from "./emit-json.ts";
import { quoted } from "./go-text.ts";
import { goName, type PackageNames } from "./names.ts";

/** Emits `codec_stream.go`, with a `ClientMessageDecoder` for each family whose frames have an end. `free` avoids the names of the schema. */
export function emitStreams(model: Model, names: PackageNames, free: (name: string) => string): GoAddition | undefined {
  const families = familiesWithEnds(model);
  if (families.length === 0) return undefined;
  const decoders = families.map(({ family, end }) => decoderText(model, family, end, names, free));
  const any = `
// ${free("StreamDecoder")} is the decoder of any family.
type ${free("StreamDecoder")} interface {
\tframe(family *wireStreamFamily) ([]byte, error)
}
`;
  return {
    text: `\nimport "io"\n${any}${lineText(model, free)}${decoders.join("")}`,
    runtime: ["stream_line", "stream_reader", "stream_search"],
  };
}

/** The size of the largest frame. It must fit the int of a 32-bit machine. */
export function maxSizeText({ maxSize = defaultMaxSize }: FrameEnd): string {
  return maxSize < 2 ** 31 ? `${maxSize}` : `min(${maxSize}, 1<<(32<<(^uint(0)>>63)-1)-1)`;
}

function lineText({ line }: Model, free: (name: string) => string): string {
  if (line === undefined) return "";
  const delimiter = line.kind === "delimiter" ? line.bytes : [{ slip: 0xc0, hdlc: 0x7e, cobs: 0 }[line.kind]];
  const escaped = line.kind === "hdlc" ? `, escaped: []byte${valueText(line.escaped)}` : "";
  return `
var wireStreamTheLine = &wireStreamLine{kind: "${line.kind}", delimiter: []byte${valueText(delimiter)}${escaped}}

// ${free("ToLine")} returns the bytes that carry an encoded frame on the line, or a [*WireError] if the line cannot carry it.
func ${free("ToLine")}(frame []byte) ([]byte, error) {
\treturn wireStreamTheLine.carrying(frame)
}
`;
}

function decoderText(
  model: Model,
  family: Family,
  end: FrameEnd,
  names: PackageNames,
  free: (name: string) => string,
): string {
  const { typeName } = family;
  const type = names.type(typeName);
  const next = free(`Next${type}`);
  const decoder = free(`${type}Decoder`);
  const create = free(`New${decoder}`);
  const [results, none] = isVersioned(model)
    ? [`${type}, ProtocolVersion, error`, "nil, 0"]
    : [`${type}, error`, "nil"];
  const { maxSize = defaultMaxSize } = end;
  return `
// ${decoder} reads one [${type}] after the other from a stream. It has a buffer of its own.
type ${decoder} struct {
\t// MaxSize is the size of the largest frame. A larger one is refused before it is collected.
\tMaxSize int

\t// With OnSkip, bytes that are no message give no error. The decoder reports them here, and finds the next frame.
\tOnSkip func(count, offset int64, reason string)

\tstream wireStream
}

// ${create} returns a decoder whose MaxSize is ${maxSize}.
func ${create}(reader io.Reader) *${decoder} {
\treturn &${decoder}{MaxSize: ${maxSizeText(end)}, stream: wireStream{reader: reader}}
}

// Decode returns the next message, which stays valid after later calls.
//
// The error is [io.EOF] if the stream ends between frames. An end within a frame is both [io.ErrUnexpectedEOF] and a
// [*WireError]. After an error of the reader, such as a timeout, the next call goes on. It also does after a bad frame whose
// end is known; otherwise it returns the same error.
func (d *${decoder}) Decode() (${results}) {
\treturn ${next}(d)
}

// ${next} is like [${decoder}.Decode], with the decoder of any family. So each frame can be of another one.${end.isOpening ? `\n// If the decoder is of another family and the next bytes are no such opening, they give an error even with OnSkip, and stay.` : ""}
func ${next}(d ${free("StreamDecoder")}) (${results}) {
\tframe, err := d.frame(wireStreamOf${type})
\tif err != nil {
\t\treturn ${none}, err
\t}
\treturn Decode${goName(typeName)}(frame)
}

// Pause says that the sender has fallen silent. With OnSkip, Decode then gives the messages that damage has held up.
func (d *${decoder}) Pause() {
\td.stream.isPaused = true
}

// Buffered returns the bytes that the decoder has read and no message has taken.
func (d *${decoder}) Buffered() []byte {
\treturn append([]byte(nil), d.stream.data...)
}

func (d *${decoder}) frame(family *wireStreamFamily) ([]byte, error) {
\tif family.isOpening && family != wireStreamOf${type} {
\t\treturn d.stream.opening(family, d.MaxSize, d.OnSkip)
\t}
\treturn d.stream.next(family, d.MaxSize, d.OnSkip)
}
${familyText(model, family, end, names)}`;
}

function familyText(
  model: Model,
  family: Family,
  { instructions, line, search, isOpening }: FrameEnd,
  names: PackageNames,
): string {
  const type = names.type(family.typeName);
  const unlisted = unlistedOf(family, model.all);
  const stepsText = (name: string, steps: readonly Instruction[]) =>
    `\nvar ${name} = []wireStreamStep{\n${steps.map((step) => `\t{${stepText(step)}},\n`).join("")}}\n`;
  const steps = `wireStreamStepsOf${type}`;
  const { offset = 0, bytes = [] } = search.marker ?? {};
  const ends = `steps: ${steps}, marker: []byte${valueText(bytes)}, markerOffset: ${offset}, checkedBits: ${search.checkedBits}`;
  const isUnlisted = unlisted === undefined ? "" : `\t_, isUnlisted = message.(*${names.type(unlisted.typeName)})\n`;
  return `
var wireStreamOf${type} = &wireStreamFamily{${line === undefined ? ends : "line: wireStreamTheLine"}${isOpening ? ", isOpening: true" : ""}, check: wireStreamCheck${type}}

func wireStreamCheck${type}(frame []byte) (isUnlisted bool, _ error) {
\t${unlisted === undefined ? "_" : "message"}, ${isVersioned(model) ? "_, " : ""}err := Decode${goName(family.typeName)}(frame)
${isUnlisted}\treturn isUnlisted, err
}
${line === undefined ? stepsText(steps, instructions) : ""}`;
}

function stepText(instruction: Instruction): string {
  const sliceTypes: Readonly<Record<string, string>> = { bytes: "[]byte", texts: "[][]int", ranges: "[][3]int64" };
  return Object.entries(instruction)
    .map(([name, value]) => `${name}: ${sliceTypes[name] ?? ""}${valueText(value)}`)
    .join(", ");
}

function valueText(value: unknown): string {
  if (Array.isArray(value)) return `{${value.map(valueText).join(", ")}}`;
  return typeof value === "string" ? quoted(value) : String(value);
}
