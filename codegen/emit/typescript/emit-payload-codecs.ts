import { jsonLines } from "../../json-lines.ts";
import { layoutDigests } from "../../layouts/layout-digests.ts";
import { commentText } from "../../model/documentation.ts";
import type { Family, Model } from "../../model/model.ts";
import { camelCase } from "../../model/naming.ts";
import { answeringFamilies, type Call, callsOf, serviceOf, storedJobName } from "../../model/service-model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";
import type { SchemaDocument } from "../../schema/document.ts";
import { knownFields } from "./service/known-fields.ts";
import { VersionGaps } from "./service/version-gaps.ts";

/**
 * Codecs as objects, for `connect` of hawser/client and `typed` of hawser/server: `commandMessageCodec` for each
 * family, and `clientCodec` and `serverCodec` for the families that are named after the payloads of a session.
 *
 * The declarations have no side effects, and each side gets only the directions that it needs. So a bundler can remove
 * unused ones.
 */
export function payloadCodecs(
  model: Model,
  document: SchemaDocument | undefined,
  decodedType: (name: string) => string,
): readonly string[] {
  const hasVersion = isVersioned(model);
  const families = model.all.families.map((family) =>
    declaration(
      codecName(family),
      `Encodes and decodes the messages of the family \`${family.name}\`.`,
      [encodeMember(family, hasVersion), decodeMember(family, hasVersion, decodedType)],
      hasVersion,
    ),
  );
  const serverMembers = model.all.families.flatMap((family) => {
    const part = serverParts[family.name];
    if (part === undefined) return [];
    if (part === "both") return codecMember(family, hasVersion);
    return partMember(
      family,
      part === "encode" ? encodeMember(family, hasVersion) : decodeMember(family, hasVersion, decodedType),
    );
  });
  const server = serverMembers.length === 0 ? [] : [declaration("serverCodec", SERVER_DOC, serverMembers, hasVersion)];
  return [...families, ...clientCodecLines(model, document, decodedType), ...server];
}

/** Declares `clientCodec`. It calls the functions that encode and decode each family. */
export function clientCodecLines(
  model: Model,
  document: SchemaDocument | undefined,
  decodedType: (name: string) => string,
): readonly string[] {
  const hasVersion = isVersioned(model);
  const calls = callsOf(model);
  const gaps = serviceOf(model) && new VersionGaps(model, document);
  // In the long form the author has chosen the default of a removed field, and released workers answer with it.
  const shortFormGaps = document?.shortForm && gaps;
  // HTTP refuses an unknown property of a call or a result too.
  const checked = gaps === undefined ? [] : model.all.families.filter(({ name }) => SENT_FAMILIES.includes(name));
  const tables = checked.map(
    (family) => `\nconst ${family.name}Fields: wire.KnownFields = ${jsonLines(knownFields(model, family), 120)};`,
  );
  const members = model.all.families.flatMap((family) => {
    const part = clientParts[family.name];
    if (part === undefined) return [];
    const main =
      part === "encode"
        ? encodeMember(family, hasVersion, checked.includes(family))
        : decodeMember(family, hasVersion, decodedType, shortFormGaps?.usableSince(family.name));
    const extras = [...versionMembers(family, model, gaps), ...workMembers(family, model, shortFormGaps)];
    return partMember(family, main, extras, answerTypes(family, calls));
  });
  if (members.length === 0) return [];
  return [...tables, declaration("clientCodec", CLIENT_DOC, members, hasVersion, model.versions.at(-1)?.number)];
}

const SENT_FAMILIES = ["command", "query", "workResult"];

/** Suffix of the names of family codecs. */
export const familyCodecSuffix = "MessageCodec";

function codecName({ typeName }: Family): string {
  return `${camelCase(typeName)}Codec`;
}

/** One member of a codec: its name, its type and its value. */
interface CodecMember {
  readonly name: string;
  readonly type: string;
  readonly value: string;
}

/** With `isChecked` it refuses an unknown property. */
function encodeMember({ name, typeName }: Family, hasVersion: boolean, isChecked = false): CodecMember {
  const frame = `encode${typeName}(message${hasVersion ? ", version" : ""})`;
  const result = isChecked ? `wire.withKnownFields(${frame}, message, ${name}Fields, "${typeName}")` : frame;
  const value = hasVersion || isChecked ? `(message) => ${result}` : `encode${typeName}`;
  return { name: "encode", type: `(message: ${typeName}) => wire.EncodedFrame`, value };
}

/** `usableSince`: the oldest version of each message that has the fields of the client's types. */
function decodeMember(
  { typeName }: Family,
  hasVersion: boolean,
  decodedType: (name: string) => string,
  usableSince: object = {},
): CodecMember {
  const message =
    Object.keys(usableSince).length === 0
      ? `decode${typeName}(frame).message`
      : `wire.messageSince(decode${typeName}(frame), version, ${JSON.stringify(usableSince)})`;
  const value = hasVersion ? `(frame) => ${message}` : `decode${typeName}`;
  return { name: "decode", type: `(frame: Uint8Array) => ${decodedType(typeName)}`, value };
}

/** A member that is the codec of a family. */
function codecMember(family: Family, hasVersion: boolean): CodecMember {
  const name = codecName(family);
  // A schema may have a type of its own that is called `ReturnType`.
  const type = hasVersion ? `globalThis.ReturnType<typeof ${name}>` : `typeof ${name}`;
  return { name: family.name, type, value: hasVersion ? `${name}(version)` : name };
}

/** A member for one direction. `extras` are optional in its type, because programs may write such objects themselves. */
function partMember(
  family: Family,
  main: CodecMember,
  extras: readonly CodecMember[] = [],
  answers: readonly string[] = [],
): CodecMember {
  const types = [
    `readonly ${main.name}: ${main.type};`,
    ...extras.map((one) => `readonly ${one.name}?: ${one.type};`),
    ...answers,
  ];
  const values = [main, ...extras].map(({ name, value }) => (name === value ? name : `${name}: ${value}`));
  return {
    name: family.name,
    type: types.length === 1 ? `{ readonly ${main.name}: ${main.type} }` : `{\n${indented(types, "    ")}\n  }`,
    value:
      values.length === 1
        ? `{ ${values[0]} }`
        : `{\n${indented(
            values.map((one) => `${one},`),
            "      ",
          )}\n    }`,
  };
}

/**
 * The members that let a service's client talk to a server with another version of the schema, or with another state of
 * a draft.
 */
function versionMembers(
  { name, typeName }: Family,
  model: Model,
  gaps: VersionGaps | undefined,
): readonly CodecMember[] {
  const isCall = name === "command" || name === "query";
  if (gaps === undefined || !(isCall || name === "work" || name === "serverRequest")) return [];
  const hasVersion = isVersioned(model);
  // The newest version keeps its digests when it is frozen, so that freezing changes no code.
  const changing = model.versions.filter((version) => version.isDraft || version === model.versions.at(-1));
  const all = layoutDigests({ ...model, versions: changing }, name);
  const layouts = changing.map((version) => {
    const digests = all.filter((one) => one.version === version.number).map((one) => `${one.name}: ${one.digest}`);
    return `${model.versions.length > 1 ? `version === ${version.number} ? ` : ""}{ ${digests.join(", ")} }`;
  });
  const reword = {
    name: "reword",
    type: "(frame: Uint8Array, version: number) => Uint8Array",
    value: `(frame, other) => encode${typeName}(decode${typeName}(frame).message, other as ProtocolVersion)`,
  };
  const removed = isCall && model.versions.length > 1 ? gaps.of(name, "client") : {};
  const removedFields = {
    name: "removedFields",
    type: "(frame: Uint8Array) => readonly (readonly [since: number, removed: number])[] | undefined",
    value: `(frame) => (${JSON.stringify(removed)} as ${REMOVED_FIELDS})[decode${typeName}(frame).message.type]`,
  };
  return [
    { name: "version", type: "number", value: hasVersion ? "version" : "1" },
    {
      name: "layouts",
      type: "Readonly<Record<string, number>>",
      value: [...layouts, ...(model.versions.length > 1 ? ["{}"] : [])].join(" : "),
    },
    ...(isCall && model.versions.length > 1 ? [reword] : []),
    ...(Object.keys(removed).length > 0 ? [removedFields] : []),
  ];
}

const REMOVED_FIELDS = "Readonly<Record<string, readonly (readonly [since: number, removed: number])[]>>";

/** A worker names the versions that it reads, so that the leader writes its jobs in one of them. */
function workMembers(family: Family, model: Model, gaps: VersionGaps | undefined): readonly CodecMember[] {
  if (family.name !== "work" || !isVersioned(model)) return [];
  const reword = rewordMember(family, model, gaps);
  // A worker names its versions once for all job types, and has no conversions.
  const oldest = Math.max(1, ...["work", "workResult"].flatMap((name) => Object.values(gaps?.usableSince(name) ?? {})));
  const value = `[${model.versions.flatMap(({ number }) => (number < oldest ? [] : number)).join(", ")}]`;
  const renamed = Object.keys(model.formerNames?.["work"] ?? {}).map(
    (name) => `${name}: "${storedJobName(model, name)}"`,
  );
  const storedAs = { name: "storedAs", type: "Readonly<Record<string, string>>", value: `{ ${renamed.join(", ")} }` };
  return [
    { name: "versions", type: "readonly number[]", value },
    ...(reword === undefined ? [] : [reword]),
    ...(renamed.length === 0 ? [] : [storedAs]),
  ];
}

/**
 * Lets a worker answer in the version of its job, so that a server with older code can read the answer. A schema with one
 * version does not need this.
 */
function rewordMember(work: Family, model: Model, gaps: VersionGaps | undefined): CodecMember | undefined {
  const { versions, all } = model;
  const result = all.families.find(({ name }) => name === "workResult")?.typeName;
  if (result === undefined || versions.length === 1) return undefined;
  const removed = gaps?.of("workResult", "client") ?? {};
  const lacksField = [
    `const fields = (${JSON.stringify(removed)} as ${REMOVED_FIELDS})[given.message.type];`,
    "if (fields?.some(([since, removed]) => since <= asked && asked < removed && removed <= given.version)) return undefined;",
  ];
  const lines = [
    `const given = decode${result}(result);`,
    `const asked = decode${work.typeName}(piece).version;`,
    "if (asked >= given.version) return undefined;",
    ...(Object.keys(removed).length > 0 ? lacksField : []),
    `const frame = encode${result}(given.message, asked);`,
    `return { frame, readBack: encode${result}(decode${result}(frame).message, given.version) };`,
  ];
  return {
    name: "answerInVersionOf",
    type: "(piece: Uint8Array, result: Uint8Array) => { readonly frame: Uint8Array; readonly readBack: Uint8Array } | undefined",
    value: `(piece, result) => {\n${indented(lines, "        ")}\n      }`,
  };
}

/** A property that is never set, and tells the compiler which messages of a family answer each call. */
function answerTypes(family: Family, calls: readonly Call[]): readonly string[] {
  const lines = calls
    .filter(({ kind }) => answeringFamilies[kind] === family.name)
    .map(({ ask, answers, refusals }) => {
      const names = [...answers, ...refusals].map(({ name }) => JSON.stringify(name));
      return `  readonly ${ask.name}: Extract<${family.typeName}, { readonly type: ${names.join(" | ")} }>;`;
    });
  return lines.length === 0 ? [] : ["readonly answerTo?: {", ...lines, "};"];
}

/** Declares a constant. If frames carry their version, declares a function whose argument is the version to write. */
function declaration(
  name: string,
  doc: string,
  members: readonly CodecMember[],
  hasVersion: boolean,
  usual?: number,
): string {
  const type = ["{", ...members.map((member) => `  readonly ${member.name}: ${member.type};`), "}"].join("\n");
  const values = members.map((member) => `${member.name}: ${member.value},`);
  if (!hasVersion) {
    return `\n${commentText(doc)}\nexport const ${name}: ${type} = {\n${indented(values, "  ")}\n};`;
  }
  const docs = commentText(
    doc,
    `Writes them in the given version${usual ? ", by default the newest" : ""}, and reads them in every one.`,
  );
  const body = `  return {\n${indented(values, "    ")}\n  };`;
  // A side that only decodes needs no version, and `noUnusedParameters` would refuse the name.
  const parameter = /\bversion\b/.test(body) ? "version" : "_version";
  return `\n${docs}\nexport function ${name}(${parameter}: ProtocolVersion${usual ? ` = ${usual}` : ""}): ${type} {\n${body}\n}`;
}

function indented(lines: readonly string[], indentation: string): string {
  return lines.map((line) => indentation + line).join("\n");
}

/** The direction that a client needs for each family, by the names of the parts in `ClientCodec`. */
export const clientParts: Readonly<Record<string, "encode" | "decode">> = {
  command: "encode",
  result: "decode",
  query: "encode",
  queryResult: "decode",
  serverRequest: "decode",
  work: "decode",
  workResult: "encode",
};

/** The same for a server, by the names in `StateMachineCodec`. */
const serverParts: Readonly<Record<string, "encode" | "decode" | "both">> = {
  command: "decode",
  result: "encode",
  query: "decode",
  queryResult: "encode",
  serverRequest: "encode",
  work: "both",
  workResult: "decode",
  snapshot: "both",
};

const CLIENT_DOC =
  "For clients: `connect({ members, codec: clientCodec })` takes and gives these messages in the place of bytes.";
const SERVER_DOC =
  "For servers: `typed(serverCodec, stateMachine)` lets a state machine take and give these messages in the place of bytes.";
