import type { Line, Model } from "../../model/model.ts";
import { anchorOfFamily } from "./anchors.ts";
import { type Block, code, joined, link, type Phrase, paragraph } from "./block.ts";

/** Describes `frame.line` and `frame.openings`. */
export function streamBlocks({ line, openings = {} }: Model): Block[] {
  const linked = (name: string): Phrase => [link(anchorOfFamily(name), name)];
  const opened = Object.entries(openings).map(([family, names]) =>
    paragraph(
      "Before its first frame of ",
      ...linked(family),
      ", a sender can send one frame of ",
      ...joined(names.map(linked), ", then one of "),
      ".",
    ),
  );
  return line === undefined ? opened : [paragraph(...linePhrase(line), unescaped), ...opened];
}

function linePhrase(line: Line): Phrase {
  switch (line.kind) {
    case "slip":
      return [
        ...["On the line, SLIP puts ", hex(0xc0), " before and after each frame. Within the frame, ", hex(0xc0)],
        ...[" becomes ", hex(0xdb, 0xdc), " and ", hex(0xdb), " becomes ", hex(0xdb, 0xdd), "."],
      ];
    case "hdlc":
      return [
        ...["On the line, HDLC puts ", hex(0x7e), " before and after each frame. Within the frame, each of the bytes "],
        ...[
          hex(...new Set([...line.escaped, 0x7d, 0x7e])),
          " becomes ",
          hex(0x7d),
          " and the byte XOR ",
          hex(0x20),
          ".",
        ],
      ];
    case "cobs":
      return ["On the line, COBS encodes each frame without any zero, and ", hex(0), " follows the frame."];
    case "delimiter":
      return ["On the line, ", hex(...line.bytes), " follows each frame. No frame can contain this delimiter."];
  }
}

function hex(...bytes: readonly number[]): Phrase[number] {
  return code(bytes.map((byte) => byte.toString(16).padStart(2, "0")).join(" "));
}

const unescaped = " The sizes, checksums and examples of this manual are those of the frame itself.";
