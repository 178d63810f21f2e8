/** A table with the types and values that other databases find hard. Each row has one of those values. */

export const edgeSchema = `protocol: things
doc: A.
versions: { 1: { status: draft, packing: byte, doc: A. } }
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
strict: { since: 1 }
types:
  Id: { type: u32, example: 1, doc: A. }
  Text: { type: string<u8>, example: a, doc: A. }
  Raw: { type: bytes<u8>, example: { hex: "01" }, doc: A. }
  Unsigned: { type: u64, example: 1, doc: A. }
  Signed: { type: i64, example: 1, doc: A. }
  Double: { type: f64, example: 1, doc: A. }
  Single: { type: f32, example: 1, doc: A. }
  Scaled: { type: i16, scale: 0.01, example: 1, doc: A. }
  At: { type: i53, as: instant, unit: ms, example: 1, doc: A. }
  Second: { type: u32, as: instant, unit: s, example: 1, doc: A. }
  Nano: { type: i64, as: instant, unit: ns, example: 1, doc: A. }
  Maybe: { type: "null<-1, i32>", example: 1, doc: A. }
  Host: { type: ipv6, example: "::1", doc: A. }
  Colour: { doc: A., enum: u8, unknown: keep, values: { Red: { tag: 1, doc: A. } } }
  Blobs: { type: "list<u8, Raw>", example: [{ hex: "01" }], doc: A. }
  Maybes: { type: "list<u8, Maybe>", example: [1], doc: A. }
  Doubles: { type: "list<u8, Double>", example: [1], doc: A. }
  Counts: { type: "map<u8, string<u8>, Unsigned>", example: { a: 1 }, doc: A. }
  Thing:
    doc: A.
    struct:
      { id: Id, name: Text, maybe: Maybe, text: Text?, raw: Raw?, unsigned: Unsigned?, signed: Signed?, double: Double?, single: Single?,
        scaled: Scaled?, at: At?, second: Second?, nano: Nano?, host: Host?, colour: Colour?, blobs: Blobs?, maybes: Maybes?,
        doubles: Doubles?, counts: Counts? }
tables:
  things: { tag: 1, row: Thing, key: [id] }
messages:
  command: { Run: { tag: 1, doc: A. } }
  result: { RunResult: { tag: 1, doc: A. } }
flows:
  run: { ask: Run, answer: [RunResult] }
`;

/** A line of JSON that has a value in one field. The value is given as JSON. */
export function edgeLine(id: number, field: string, json: string): string {
  const fields = { id: String(id), name: '""', maybe: "null", [field]: json };
  return `{${Object.entries(fields).map(([name, value]) => `"${name}":${value}`)}}`;
}
