const fields: object = { type: "array", items: { $ref: "#/$defs/field" } };
const names: object = listOf({ type: "string" });
const change: object = objectOf(
  { kind: { enum: ["migration", "conversion", "dropped field"] }, name: { type: "string" } },
  {
    table: { type: "integer" },
    fills: { ...names, type: ["array", "string"] },
    fields: names,
    value: { type: "string" },
  },
);
const pair: object = objectOf({ ask: { type: "string" }, answer: { type: "string" } });
const ending: object = { oneOf: [names, objectOf({ when: { type: "string" } })] };
const bytes: object = listOf({ type: "integer", minimum: 0, maximum: 255 });
const depth: object = { type: "integer", minimum: 1 };
const tagType: object = { type: "string", pattern: "^[ui][1-9][0-9]?(le|be)?$" };

/** The shape of a lock file, as a JSON Schema. Digests and references to types are checked afterwards. */
export const lockShape: object = {
  $schema: "https://json-schema.org/draft/2020-12/schema",
  ...objectOf(
    {
      lock: { enum: [1, 2, 3, 4, 5] },
      protocol: { type: "string" },
      versions: { ...mapOf({ $ref: "#/$defs/version" }), propertyNames: { pattern: "^[1-9][0-9]*$" } },
      taken: objectOf({ messages: mapOf({ $ref: "#/$defs/taken" }), types: mapOf({ $ref: "#/$defs/taken" }) }),
    },
    {
      verified: { $ref: "#/$defs/digest" },
      changes: mapOf(names),
      records: mapOf(objectOf({ changes: listOf(change) })),
    },
  ),
  $defs: {
    digest: { type: "string", pattern: "^sha256:[0-9a-f]{64}$" },
    tag: { type: ["integer", "string", "array"], minItems: 2, items: { type: ["integer", "string"] } },
    version: objectOf(
      {
        wire: { $ref: "#/$defs/digest" },
        accept: { $ref: "#/$defs/digest" },
        source: { $ref: "#/$defs/digest" },
        allowed: listOf({ $ref: "#/$defs/allowance" }),
        examples: mapOf({ $ref: "#/$defs/digest" }),
        projection: { $ref: "#/$defs/projection" },
      },
      {
        units: mapOf(objectOf({}, { unit: { type: "string" }, as: { type: "string" } })),
        firstTags: mapOf({ type: "integer" }),
        maxSize: { type: "integer", minimum: 0 },
      },
    ),
    allowance: objectOf({
      rule: { type: "string", pattern: "^C[0-9]{3}$" },
      because: { type: "string", minLength: 1 },
      changes: listOf({ type: "string" }),
    }),
    taken: objectOf({ tags: mapOf({ $ref: "#/$defs/tag" }), reserved: listOf({ $ref: "#/$defs/tag" }) }),
    projection: objectOf(
      {
        packing: { enum: ["bit", "byte"] },
        frame: objectOf(
          { byteOrder: { enum: ["big", "little"] }, trailing: { enum: ["ignore", "reject"] } },
          {
            magic: { type: "string" },
            version: { enum: ["u8", "u16"] },
            tag: { enum: ["u8", "u16", "u32", "i8", "i16", "i32", "string<u8>"] },
            bitOrder: { const: "little" },
            trueByte: { const: 255 },
            line: objectOf({}, { escaping: { enum: ["slip", "hdlc", "cobs"] }, escaped: bytes, delimiter: bytes }),
            head: fields,
            heads: mapOf(fields),
            tail: fields,
          },
        ),
        messages: mapOf(mapOf({ $ref: "#/$defs/message" })),
        types: mapOf({ $ref: "#/$defs/type" }),
        flows: mapOf(
          objectOf(
            { ask: { type: "string" }, answer: listOf({ type: "string" }) },
            {
              refusal: names,
              last: ending,
              match: { type: "string" },
              more: names,
              end: ending,
              counter: { type: "string" },
              cancel: pair,
              failure: { type: "string" },
            },
          ),
        ),
      },
      {
        wire: { type: "integer" },
        negotiation: pair,
        idle: names,
        otherTags: mapOf(mapOf({ type: "integer" })),
        tables: mapOf(
          objectOf(
            { tag: { type: "integer" }, row: { type: "string" }, key: names, indexes: mapOf(names) },
            { unique: names },
          ),
        ),
        timers: mapOf({ type: "string" }),
        systemTablesSince: { type: "integer", minimum: 1 },
        strictSince: { type: "integer", minimum: 1 },
        edition: { type: "integer", minimum: 2 },
        hasCaller: { const: true },
        statuses: mapOf({ type: "integer" }),
      },
    ),
    message: memberShape({ typeName: { type: "string" }, unknown: { const: "keep" } }),
    case: memberShape({}),
    lack: objectOf({ name: { type: "string" } }, { default: {}, ignorable: { const: true } }),
    field: objectOf(
      { name: { type: "string" }, type: { type: "string" } },
      {
        ...constraintShapes(),
        default: {},
        ignorable: { const: true },
        value: {},
        when: { type: "string" },
        by: { type: "string" },
        cases: mapOf({ type: "string" }),
        inline: { const: true },
        fill: { type: "integer" },
        terminator: { const: "none" },
        padding: { const: "keep" },
        refusesOthers: { const: true },
      },
    ),
    type: {
      oneOf: [
        objectOf({ type: { type: "string" } }, { ...constraintShapes(), longer: listOf({ type: "string" }), depth }),
        objectOf(
          { enum: tagType, unknown: { enum: ["reject", "keep"] }, values: mapOf({ type: "integer" }) },
          { olderAs: mapOf({ type: "string" }) },
        ),
        objectOf(
          { union: tagType, cases: mapOf({ $ref: "#/$defs/case" }) },
          { size: { type: "string" }, unknown: { const: "keep" }, invalid: { const: "keep" }, depth },
        ),
        objectOf({ struct: fields }, { lacks: listOf({ $ref: "#/$defs/lack" }), depth }),
      ],
    },
  },
};

function memberShape(more: Readonly<Record<string, object>>): object {
  return objectOf({ fields }, { tag: { $ref: "#/$defs/tag" }, lacks: listOf({ $ref: "#/$defs/lack" }), ...more });
}

function constraintShapes(): Readonly<Record<string, object>> {
  const range = { type: "string", pattern: "^(-?[0-9]+)?\\.\\.(-?[0-9]+)?$" };
  // A number with a scale has its range in physical values.
  const end = "(-?[0-9]+(\\.[0-9]+)?(e[-+][0-9]+)?)?";
  return {
    range: { type: "string", pattern: `^${end}\\.\\.${end}$` },
    length: range,
    characters: range,
    finite: { const: true },
    count: range,
    not: listOf({ type: "string" }),
    pattern: { type: "string" },
    check: { const: "encode" },
    overlong: { const: "reject" },
    bytesMax: { type: "integer" },
    scale: { type: "string" },
    offset: { type: "string" },
    encoding: { type: "string" },
    trailingZeros: { const: "omit" },
    bytesMin: { type: "integer" },
  };
}

function objectOf(
  required: Readonly<Record<string, object>>,
  optional: Readonly<Record<string, object>> = {},
): Readonly<Record<string, unknown>> {
  const properties = { ...required, ...optional };
  return { type: "object", required: Object.keys(required), properties, additionalProperties: false };
}

function mapOf(values: object): object {
  return { type: "object", additionalProperties: values };
}

function listOf(items: object): object {
  return { type: "array", items };
}
