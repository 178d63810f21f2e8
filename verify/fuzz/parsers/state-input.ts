import assert from "node:assert/strict";
import type { Column } from "../../../cli/state/csv/cells.ts";
import type * as csv from "../../../cli/state/csv/read-csv.ts";
import type * as lines from "../../../cli/state/text-lines.ts";
import type { Parser } from "../parser-targets.ts";

const textLines: Parser<typeof lines> = {
  name: "text.lines",
  module: "cli/state/text-lines.ts",
  seeds: ['\uFEFF{"a":"é"}\r\n\r\n{}\r{}\n', Buffer.from('\uFEFF{"a":"😀"}\r\n{}', "utf16le")],
  dictionary: ["\r", "\n", "\uFEFF", "\x1a", Uint8Array.of(0xfe, 0xff)],
  run({ LineSplitter }, input) {
    const split = (chunks: readonly Uint8Array[]) => {
      const splitter = new LineSplitter(1_000);
      return [...chunks.flatMap((chunk) => [...splitter.push(chunk)]), ...splitter.end()];
    };
    const whole = split([input]);
    assert.deepEqual(split(Array.from(input, (byte) => Uint8Array.of(byte))), whole);
    for (const { text } of whole) assert.match(text, /^[^\r\n]+$/);
  },
  isRefusal: ({ name }) => name === "LineError",
};

const KINDS = ["text", "token", "boolean", "integer", "bigint", "float", "enum", "json"] as const;
const columns = [...KINDS, "instant" as const].map(
  (name): Column => ({
    name,
    kind: name === "instant" ? "integer" : name,
    empty: "absent",
    mayBeLeftOut: true,
    names: ["Open"],
    instantDigits: name === "instant" ? 3 : undefined,
  }),
);

const csvRows: Parser<typeof csv> = {
  name: "csv.rows",
  module: "cli/state/csv/read-csv.ts",
  seeds: [
    'text,token,boolean,enum,json,$version\r\n"\'=a ""b""\n",00ff,TRUE,open,"[1,{}]",1\r\n,,,,,\r\n',
    "sep=;\ninteger;bigint;Float;instant\n1.234.567;'9007199254740993;-1,5E-07;2026-01-01 10:30+01:00\n",
  ],
  dictionary: ['"', "'", ",", ";", "\t", "\r\n", "E+18", "000", "Z", "mixed", "inf"],
  run({ readCsv }, input) {
    const text = Buffer.from(input).toString();
    for (const isRaw of [false, true]) {
      const lines = readCsv(text, columns, { isRaw }).rows.map((row) => row.text);
      for (const line of lines) {
        // A cell must not inject a line break or an extra property into its row.
        assert.match(line, /^\{[^\r\n]*\}$/);
        for (const name of Object.keys(JSON.parse(line))) assert.match(name, /^[a-z]+$|^\$version$/);
      }
    }
  },
  isRefusal: ({ name }) => name === "LineError",
};

export const parsers: readonly Parser[] = [textLines, csvRows];
