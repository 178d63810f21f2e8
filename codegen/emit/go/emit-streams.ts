import type { Family, Model } from "../../model/model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import { defaultMaxSize, type FrameEnd, familiesWithEnds } from "../../stream/frame-ends.ts";
import type { Instruction } from "../../stream/instructions.ts";
import type { GoAddition } from "./emit-json.ts";
import { quoted } from "./go-text.ts";
import { goName, type PackageNames } from "./names.ts";

/** Emits `codec_stream.go`, with a `ClientMessageDecoder` for each family whose frames have an end. `free` avoids the names of the schema. */
export function emitStreams(model: Model, names: PackageNames, free: (name: string) => string): GoAddition | undefined {
  if (model.line !== undefined) return undefined;
  const decoders = familiesWithEnds(model).map(({ family, end }) => decoderText(model, family, end, names, free));
  return decoders.length === 0
    ? undefined
    : { text: `\nimport "io"\n${decoders.join("")}`, runtime: ["stream_reader"] };
}

function decoderText(
  model: Model,
  { typeName }: Family,
  end: FrameEnd,
  names: PackageNames,
  free: (name: string) => string,
): string {
  const type = names.type(typeName);
  const decoder = free(`${type}Decoder`);
  const create = free(`New${decoder}`);
  const [results, none] = isVersioned(model)
    ? [`${type}, ProtocolVersion, error`, "nil, 0"]
    : [`${type}, error`, "nil"];
  // The limit must fit the int of a 32-bit machine.
  const { maxSize = defaultMaxSize, instructions } = end;
  const limit = maxSize < 2 ** 31 ? maxSize : `min(${maxSize}, 1<<(32<<(^uint(0)>>63)-1)-1)`;
  return `
// ${decoder} reads one [${type}] after the other from a stream. It has a buffer of its own.
type ${decoder} struct {
\t// MaxSize is the size of the largest frame. A larger one is refused before it is collected.
\tMaxSize int

\tstream wireStream
}

// ${create} returns a decoder whose MaxSize is ${maxSize}.
func ${create}(reader io.Reader) *${decoder} {
\treturn &${decoder}{MaxSize: ${limit}, stream: wireStream{reader: reader, steps: wireStreamOf${type}}}
}

// Decode returns the next message, which stays valid after later calls.
//
// The error is [io.EOF] if the stream ends between frames. An end within a frame is both [io.ErrUnexpectedEOF] and a
// [*WireError]. After an error of the reader, such as a timeout, the next call goes on. It also does after a bad frame whose
// end is known; otherwise it returns the same error.
func (d *${decoder}) Decode() (${results}) {
\tframe, err := d.stream.frame(d.MaxSize)
\tif err != nil {
\t\treturn ${none}, err
\t}
\treturn Decode${goName(typeName)}(frame)
}

// Buffered returns the bytes that the decoder has read and no message has taken. If the stream goes on with another family, put
// them before the reader with [io.MultiReader].
func (d *${decoder}) Buffered() []byte {
\treturn append([]byte(nil), d.stream.data...)
}

var wireStreamOf${type} = []wireStreamStep{
${instructions.map((instruction) => `\t{${stepText(instruction)}},\n`).join("")}}
`;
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
