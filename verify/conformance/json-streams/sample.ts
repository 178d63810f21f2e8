import { readFileSync } from "node:fs";
import { join } from "node:path";
import { lowerSchema } from "../../../codegen/model/lower.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import { type CheckedSchema, root } from "../codecs/schemas.ts";

/** A small schema with inputs whose right answers are written down here, for all languages. */
export function sampleSchema(): CheckedSchema {
  const file = "verify/conformance/json-streams/sample.yaml";
  const loaded = loadSchema(readFileSync(join(root, file), "utf8"), file);
  if (!loaded.ok) throw new Error(loaded.diagnostics.map(({ message }) => message).join("\n"));
  return { file, document: loaded.document, model: lowerSchema(loaded.document), randomMessages: 24 };
}

type Answer = readonly [input: string, answer: string];

/** `values` has the JSON of a message's only field: as it is given, and as it is written again or refused. */
function of(type: string, values: Readonly<Record<string, string>>): readonly Answer[] {
  const message = (value: string) => `{"type":"${type}","value":${value}}`;
  return Object.entries(values).map(([given, answer]) => [
    message(given),
    answer.startsWith("ERR_") ? answer.replace(/ (?=[.[])|(?<=[A-Z8])$/, ` ${type}.value`) : message(answer),
  ]);
}

const [invalid, beyond] = ["ERR_WIRE_INVALID_VALUE", "ERR_WIRE_OUT_OF_RANGE"];
const malformed = `${invalid} json`;
const tree = (depth: number) => `${'{"children":['.repeat(depth)}${"]}".repeat(depth)}`;

/** JSON texts of the family `values`, each with the JSON of its message, or the code and path of its error. */
export const jsonAnswers: readonly Answer[] = [
  ...of("Integer", {
    "1.0": "1",
    "1e3": "1000",
    "10E-01": "1",
    "-0": "0",
    "-0.0": "0",
    "0e999999999999999999999": "0",
  }),
  ...of("Integer", {
    "1.5": invalid,
    "1.0000000000000000001": invalid,
    "1e-400": invalid,
    '"1"': invalid,
    true: invalid,
  }),
  ...of("Integer", {
    "2147483648": beyond,
    "1e999": beyond,
    null: invalid,
    "01": malformed,
    "1.": malformed,
    "+1": malformed,
  }),
  ...of("Integer", { [`1${"0".repeat(5000)}`]: beyond, [`1${"0".repeat(5000)}e-5000`]: "1" }),
  ...of("Wide", {
    '"18446744073709551615"': '"18446744073709551615"',
    "9007199254740991": '"9007199254740991"',
    "-0": '"0"',
  }),
  ...of("Wide", { "9007199254740993": invalid, '"18446744073709551616"': beyond, '"-1"': beyond, '"-0"': invalid }),
  ...of("Wide", {
    '"0x10"': invalid,
    '" 1"': invalid,
    '"1_0"': invalid,
    '"١"': invalid,
    '"50 mins"': invalid,
    '""': invalid,
  }),
  ...of("Single", {
    "0.1": "0.1",
    "16777217": "16777216",
    "3.4028235e38": "3.4028235e+38",
    "3.5e38": beyond,
    "1e-45": "1e-45",
  }),
  ...of("Single", { "2097152.25": "2097152.2", "2097152.75": "2097152.8", "-1e-60": "-0.0" }),
  ...of("Double", {
    "-0": "-0.0",
    "-1e-999": "-0.0",
    "1e21": "1e+21",
    "1e20": "100000000000000000000",
    "1e-7": "1e-7",
  }),
  ...of("Double", { "1e-6": "0.000001", "9007199254740993": "9007199254740992", "1e999": beyond, "5e-324": "5e-324" }),
  ...of("Double", {
    '"NaN"': '"NaN"',
    '"-Infinity"': '"-Infinity"',
    NaN: malformed,
    '"nan"': invalid,
    '"1.5"': invalid,
  }),
  ...of("Text", {
    '"\\ud83d\\ude00\\/\\u007f<\\u2028"': '"😀/\x7f<\u2028"',
    '"\\u001f\\b"': '"\\u001f\\b"',
    '"\\u0000"': invalid,
  }),
  ...of("Text", {
    '"\\ud83d"': invalid,
    '"\\ude00\\ud83d"': invalid,
    '"\\x41"': malformed,
    '"a\nb"': malformed,
    "'a'": malformed,
  }),
  ...of("Data", {
    '"00Ff"': '"00ff"',
    '""': '""',
    '"0"': invalid,
    '"00 ff"': invalid,
    '"AP8="': invalid,
    "[0]": invalid,
  }),
  ...of("Names", {
    '{"__proto__":1,"constructor":2}': '{"__proto__":1,"constructor":2}',
    '{"a":256}': `${beyond} ["a"]`,
  }),
  ...of("Names", { '{"a":1,"\\u0061":1}': `${invalid} json.value.a`, "[]": invalid }),
  ...of("Paint", {
    '"Red"': '"Red"',
    '{"unknown":7}': '{"unknown":7}',
    '{"unknown":1}': '"Red"',
    "1": invalid,
  }),
  ...of("Paint", { '"red"': "ERR_WIRE_UNKNOWN_DISCRIMINATOR", '"toString"': "ERR_WIRE_UNKNOWN_DISCRIMINATOR" }),
  ...of("Order", {
    '[{"amount":1},{"amount":11}]': `${beyond} [1].amount`,
    "[{}]": `${invalid} [0].amount`,
    "[1,]": malformed,
  }),
  ...of("Order", {
    '[{"amuont":1}]': `${invalid} [0].amuont`,
    '[{"amount":1,"amount":1}]': `${invalid} json.value[0].amount`,
  }),
  ...of("Search", {
    '{"before":null,"mode":0,"limit":null}': '{"mode":0}',
    '{"before":0,"owner":null,"mode":0}': '{"before":0,"owner":null,"mode":0}',
    '{"mode":null}': `${invalid} .mode`,
    '{"mode":1,"limit":null}': `${invalid} .limit`,
  }),
  ...of("Grow", { [tree(100)]: tree(100), [tree(101)]: `ERR_WIRE_TOO_DEEP ${".children[0]".repeat(100)}` }),
  ['\ufeff\r\n\t{ "value" : 1, "type" : "Integer" }\r\n', '{"type":"Integer","value":1}'],
  ['{"type":"Integer","value":1,"__proto__":{}}', `${invalid} Integer.__proto__`],
  ['{"type":"Integer","type":"Integer","value":1}', `${invalid} json.type`],
  // Each parser names the first of two faults, so that all languages give the same path.
  ...['"":1}', ":NaN}", ':{"a":1,"a":1}}', ':"\\x"}', ":1}{}", ""].map(
    (rest): Answer => [`{"value":[0,{"a":"[,\\"N","b":"a","a"${rest}`, `${invalid} json.value[1].a`],
  ),
  ...["NaN", "-Infinity", "01", '"\\x"', "[}"].map((first): Answer => [`{"a":${first},"a":1}`, malformed]),
  ['{"type":"constructor"}', "ERR_WIRE_UNKNOWN_DISCRIMINATOR json.type"],
  ['{"value":1}', `${invalid} json.type`],
  ['{"type":"Integer","value":1}{}', malformed],
  ["", malformed],
  ["null", malformed],
  ["[".repeat(1_000_000), "ERR_WIRE_TOO_LARGE json"],
  [`[${",".repeat(4_200_000)}`.replaceAll(",", "0,"), "ERR_WIRE_TOO_LARGE json"],
];

/**
 * Streams in hexadecimal, each with the JSON of its messages and the error that follows them. If a reader waited for
 * more bytes instead, it would report a cut frame.
 */
export const streamAnswers: readonly (readonly [family: string, hex: string, answers: readonly string[]])[] = [
  ["counted", "", []],
  ["counted", "cafe03000201 cafe020001", ['{"type":"Flag","value":true}', '{"type":"Payload","value":""}']],
  ["counted", "47", [`${invalid} frame.signature`]],
  ["counted", "cafe020001 ca00", ['{"type":"Payload","value":""}', `${invalid} frame.signature`]],
  ["counted", "cafe7f01", [`${invalid} frame.reserved`]],
  ["counted", "cafe7f0009", ["ERR_WIRE_TRUNCATED frame"]],
  ["counted", "cafe03000901", ["ERR_WIRE_UNKNOWN_DISCRIMINATOR frame.kind"]],
  ["counted", "cafe ffffff7f", ["ERR_WIRE_TOO_LARGE frame"]],
  ["counted", "cafe ffffffffff", [`${beyond} frame.length`]],
  ["counted", "cafe 80", ["ERR_WIRE_TRUNCATED frame"]],
  ["counted", "cafe00 cafe", ["ERR_WIRE_TRUNCATED frame.reserved"]],
  [
    "values",
    "056100 0500 05",
    ['{"type":"Text","value":"a"}', '{"type":"Text","value":""}', "ERR_WIRE_TRUNCATED frame"],
  ],
  ["values", "0d 021030 07", ['{"type":"Price","currency":"\\u00100","value":7}']],
  ["values", "06 ffffffff", ["ERR_WIRE_TOO_LARGE frame"]],
  ["values", "09 01000000", ["ERR_WIRE_TOO_LARGE frame"]],
  ["values", "0a ffffffff", ["ERR_WIRE_TOO_LARGE frame"]],
  ["values", `0b ${"01".repeat(100)}`, ["ERR_WIRE_TOO_DEEP Tree"]],
];
