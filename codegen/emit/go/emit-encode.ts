import type { Family } from "../../model/model.ts";
import type { EncoderEntry } from "../../plan/encoder-program.ts";
import { frameSizeMax } from "../../plan/encoder-rules.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import type { CodecFile } from "./codec-file.ts";
import { bytesText, quoted } from "./go-text.ts";
import { printEncoder } from "./print-encoder.ts";

/** Emits `AppendClientMessage`. */
export function emitEncode(file: CodecFile, family: Family): void {
  const type = file.names.type(family.typeName);
  const isWithVersion = isVersioned(file.model);
  const entries = file.encoders.entries.get(family.name) ?? [];
  file.function(`Append${type}`, () => ({
    doc: [
      `Append${type} appends the frame of a message${isWithVersion ? ", as a version writes it," : ""} and returns the longer slice. If the message breaks the schema, it returns dst as it was and a [*WireError].`,
    ],
    parameters: `dst []byte, message ${type}${isWithVersion ? ", version ProtocolVersion" : ""}`,
    returns: "([]byte, error)",
    body: (writer) => {
      // Offsets count from the first byte of the frame.
      writer.line("b := dst[len(dst):]");
      writer.line("var err *WireError");
      const write = ({ header, key }: EncoderEntry) => {
        if (header.length > 0) writer.line(`b = append(b, ${bytesText(header)}...)`);
        writer.line(`b, err = ${printEncoder(file, key)}(b, message)`);
      };
      const [first] = entries;
      const known = quoted(entries.map(({ version }) => version).join(", "));
      if (!isWithVersion && first !== undefined) write(first);
      else
        writer.choose("version", [
          ...entries.map((entry) => [`case V${entry.version}`, () => write(entry)] as const),
          ["default", () => writer.line(`err = unsupportedVersion("version", 0, shown(version), ${known})`)],
        ]);
      const version = isWithVersion ? "int(version)" : first?.version;
      writer.block("if err != nil", () => writer.line(`return dst, err.forVersion(${version})`));
      const maxSize = frameSizeMax(file.model);
      if (maxSize !== undefined)
        writer.block(`if int64(len(b)) > ${maxSize}`, () =>
          writer.line(`return dst, wireFrameTooLarge(len(b), ${maxSize})`),
        );
      writer.line("return joined(dst, b), nil");
    },
  }));
}
