/** One case for each type of the short form, and a schema in each form with an optional field for each case. */

export interface TypeCase {
  readonly short: string;
  readonly long: string;
  /** A value in JSON. */
  readonly value: unknown;
  /** Other cells of CSV, and other JSON, for that value. */
  readonly cells: readonly string[];
  readonly json?: readonly unknown[];
  /** The value in PostgreSQL. */
  readonly sql: string;
}

export const ISO = "2026-01-31T09:30:00.000Z";
export const MS: number = Date.parse(ISO);
const UUID = "0b9e2c64-0000-4000-8000-000000000001";

export const typeCases: Readonly<Record<string, TypeCase>> = {
  text: { short: "string", long: "Text", value: 'a\\b\r\n\t"é",\b', cells: [], sql: String.raw`E'a\\b\r\n\t"é",\b'` },
  empty: { short: "string", long: "Text", value: "", cells: ["'"], sql: "''" },
  code: { short: "string", long: "Text", value: "'007", cells: ["''007"], sql: "'''007'" },
  notNull: { short: "string", long: "Text", value: "\\N", cells: [], sql: "'\\N'" },
  whole: { short: "int", long: "Whole", value: -46023, cells: ["-46 023"], sql: "-46023" },
  owner: { short: "id", long: "Id", value: 2 ** 53 - 1, cells: ["9007199254740991"], sql: "9007199254740991" },
  amount: { short: "number", long: "Amount", value: 1.234, cells: ["1,2340"], sql: "1.234::float8" },
  flag: { short: "boolean", long: "Flag", value: true, cells: ["TRUE"], sql: "true" },
  at: {
    short: "time",
    long: "At",
    value: MS,
    cells: [ISO, "2026-01-31 10:30:00+01", `'${MS}`, `${MS}`],
    json: ["2026-01-31T09:30:00+00:00"],
    sql: `'${ISO}'::timestamptz`,
  },
  born: {
    short: "At",
    long: "At",
    value: Date.UTC(1890, 0),
    cells: ["1890-01-01 00:53:28+00:53:28"],
    sql: "'1890-01-01Z'::timestamptz",
  },
  wait: { short: "Wait", long: "Wait", value: 30_000, cells: ["30000"], sql: "30000" },
  raw: { short: "bytes", long: "Raw", value: "dead", cells: ["\\xdead"], json: ["\\xdead"], sql: "'\\xdead'::bytea" },
  uid: { short: "uuid", long: "Uid", value: UUID, cells: [` ${UUID} `], sql: `'${UUID}'::uuid` },
  state: {
    short: "State",
    long: "State",
    value: "InProgress",
    cells: ["in_progress", "In Progress"],
    json: ["IN_PROGRESS"],
    sql: "'in_progress'",
  },
  tags: {
    short: "list<string>",
    long: "Tags",
    value: ["a", "b c", "", "NULL", '"\\'],
    cells: [String.raw`{a,"b c","","NULL","\"\\"}`],
    sql: String.raw`array['a', 'b c', '', 'NULL', '"\']`,
  },
  grid: {
    short: "list<list<int>>",
    long: "Grid",
    value: [[1], [46023]],
    cells: ["{{1},{46023}}"],
    sql: "array[[1], [46023]]",
  },
  times: {
    short: "list<time>",
    long: "Times",
    value: [MS],
    cells: [`["${ISO}"]`, `{${ISO}}`],
    json: [[ISO]],
    sql: `array['${ISO}'::timestamptz]`,
  },
  seen: {
    short: "map<time>",
    long: "Seen",
    value: { a: MS },
    cells: [`{"a":"${ISO}"}`],
    json: [{ a: ISO }],
    sql: `jsonb_build_object('a', '${ISO}'::timestamptz)`,
  },
  visit: {
    short: "Visit",
    long: "Visit",
    value: { at: MS },
    cells: [`{"at":"${ISO}"}`],
    json: [{ at: ISO }],
    sql: `'{"at": ${MS}}'::jsonb`,
  },
  payment: {
    short: "Payment",
    long: "Payment",
    value: { type: "Card", until: MS },
    cells: [],
    json: [{ type: "Card", until: ISO }],
    sql: `'{"type": "Card", "until": "${ISO}"}'::jsonb`,
  },
};

export const fullRow: Readonly<Record<string, unknown>> = {
  id: 1,
  ...Object.fromEntries(Object.entries(typeCases).map(([name, { value }]) => [name, value])),
};

const fieldsIn = (form: "short" | "long") =>
  Object.entries(typeCases).map(([name, types]) => `${name}: "${types[form]}?"`);

export const schemas: Readonly<Record<"short" | "long", string>> = {
  short: `service: things
strict: true
types:
  At: time
  Wait: { type: int, unit: ms }
  State: { enum: [Open, InProgress] }
  Visit: { fields: { at: time } }
  Payment: { cases: { Card: { until: time }, Cash: {} } }
tables:
  things: { fields: { ${fieldsIn("short").join(", ")}, id: id }, indexes: { byAt: at } }
commands:
  Run: {}
`,
  long: `protocol: things
doc: A.
versions: { 1: { status: draft, packing: byte, doc: A. } }
frame: { version: u8, tag: u8 }
systemTables: { since: 1 }
strict: { since: 1 }
types:
  Text: { type: string<u8>, example: a, doc: A. }
  Whole: { type: i53, example: 1, doc: A. }
  Id: { type: u53, example: 1, doc: A. }
  Amount: { type: f64, example: 1, doc: A. }
  Flag: { type: bool, example: true, doc: A. }
  At: { type: i53, as: instant, unit: ms, example: 1, doc: A. }
  Wait: { type: i53, unit: ms, example: 1, doc: A. }
  Raw: { type: bytes<u8>, example: { hex: "01" }, doc: A. }
  Uid: { type: uuid, example: ${UUID}, doc: A. }
  State: { doc: A., enum: u8, values: { Open: { tag: 1, doc: A. }, InProgress: { tag: 2, doc: A. } } }
  Tags: { type: "list<u8, Text>", example: [a], doc: A. }
  Grid: { type: "list<u8, list<u8, Whole>>", example: [[1]], doc: A. }
  Times: { type: "list<u8, At>", example: [1], doc: A. }
  Seen: { type: "map<u8, string<u8>, At>", example: { a: 1 }, doc: A. }
  Visit: { doc: A., struct: { at: At } }
  Payment: { doc: A., union: u8, cases: { Card: { tag: 1, doc: A., fields: { until: At } }, Cash: { tag: 2, doc: A. } } }
  Thing: { doc: A., struct: { ${fieldsIn("long").join(", ")}, id: Id } }
tables:
  things: { tag: 1, row: Thing, key: [id], indexes: { byAt: [at] } }
messages:
  command: { Run: { tag: 1, doc: A. } }
  result: { RunResult: { tag: 1, doc: A. } }
flows:
  run: { ask: Run, answer: [RunResult] }
`,
};
