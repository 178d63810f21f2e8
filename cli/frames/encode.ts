import { type Command, CommandError, parseOptions, usageError } from "../command.ts";
import { inputFile } from "../input-file.ts";
import { loadSchemaFile } from "../schema/schema-file.ts";
import { parsePrefix } from "./traffic-options.ts";

export const encodeCommand: Command = {
  name: "encode",
  summary: "turn JSON lines into frames",
  usage: `Writes a frame to standard output for each line of JSON. A line is a message, or a line of hawser decode, which says
its family and version itself. The command stops at the first line that is not a valid message, and names the field.

Usage:
  hawser encode INPUT|- --schema FILE [--family NAME] [--hex]

Options:
  --schema FILE        the schema of the protocol
  --family NAME        the family of the messages (default: that of each line, or the only one)
  --version N          the version to write, if frames have one (default: that of each line, or the newest)
  --length-prefix N    write the length of each frame before it, in N bytes, big-endian
  --hex                write a line of hexadecimal digits for each frame, in place of its bytes

If the schema has a line, frames get its escaping and delimiters, unless --length-prefix is given.
Without INPUT it reads standard input. Exits with 1 if a line is not a valid message.

Examples:
  hawser encode requests.jsonl --schema modbus-tcp.yaml --family request > requests.bin
  echo '{"type":"Pingreq"}' | hawser encode --schema mqtt.yaml --hex`,

  async run(args, output) {
    const text = { type: "string" } as const;
    const options = {
      schema: text,
      family: text,
      version: text,
      "length-prefix": text,
      hex: { type: "boolean" },
    } as const;
    const { values, positionals } = parseOptions("encode", args, options);
    const [path = "-", ...more] = positionals;
    if (values.schema === undefined || more.length > 0)
      throw usageError("encode", "encode needs --schema FILE and at most one input");
    if (values.hex !== true && process.stdout.isTTY)
      throw new CommandError("frames would garble the terminal: redirect the output, or add --hex");
    const prefixBytes = parsePrefix(values["length-prefix"]);
    const document = await loadSchemaFile(values.schema, output);
    if (document === undefined) return 1;
    const { FamilyCodecs } = await import("./family-codecs.ts");
    const { writeFrames } = await import("./encode-lines.ts");
    const codecs = await FamilyCodecs.load(document, values.schema);
    const file = inputFile(path);
    const { family, version, hex: isHex = false } = values;
    return writeFrames(file, codecs, { family, version, prefixBytes, isHex }, output).finally(file.close);
  },
};
