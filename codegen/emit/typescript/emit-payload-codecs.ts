import { commentText } from "../../model/documentation.ts";
import type { Family, Model } from "../../model/model.ts";
import { camelCase } from "../../model/naming.ts";
import { answeringFamilies, type Call, callsOf } from "../../model/service-model.ts";
import { isVersioned } from "../../plan/frame-parts.ts";

/**
 * Codecs as objects, for `connect` of hawser/client and `typed` of hawser/server: `commandMessageCodec` for each
 * family, and `clientCodec` and `serverCodec` for the families that are named after the payloads of a session.
 *
 * The declarations have no side effects, and each side gets only the directions that it needs. So a bundler can remove
 * unused ones.
 */
export function payloadCodecs(model: Model): readonly string[] {
  const hasVersion = isVersioned(model);
  const families = model.all.families.map((family) =>
    declaration(
      codecName(family),
      `Encodes and decodes the messages of the family \`${family.name}\`.`,
      [encodeMember(family, hasVersion), decodeMember(family, hasVersion)],
      hasVersion,
    ),
  );
  const calls = callsOf(model);
  const sessions = sides.flatMap(({ name, doc, parts }) => {
    const members = model.all.families.flatMap((family) => {
      const part = parts[family.name];
      if (part === undefined) return [];
      const isOfWorker = name === "clientCodec" && family.name === "work" && hasVersion;
      return [
        isOfWorker
          ? workMember(family, model)
          : partMember(family, part, hasVersion, name === "clientCodec" ? calls : []),
      ];
    });
    return members.length === 0 ? [] : [declaration(name, doc, members, hasVersion)];
  });
  return [...families, ...sessions];
}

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

function encodeMember({ typeName }: Family, hasVersion: boolean): CodecMember {
  const value = hasVersion ? `(message) => encode${typeName}(message, version)` : `encode${typeName}`;
  return { name: "encode", type: `(message: ${typeName}) => Uint8Array`, value };
}

function decodeMember({ typeName }: Family, hasVersion: boolean): CodecMember {
  const value = hasVersion ? `(frame) => decode${typeName}(frame).message` : `decode${typeName}`;
  return { name: "decode", type: `(frame: Uint8Array) => ${typeName}`, value };
}

/** A member that is a codec itself. */
function partMember(family: Family, part: Part, hasVersion: boolean, calls: readonly Call[]): CodecMember {
  if (part === "both") {
    const name = codecName(family);
    const type = hasVersion ? `ReturnType<typeof ${name}>` : `typeof ${name}`;
    return { name: family.name, type, value: hasVersion ? `${name}(version)` : name };
  }
  const { name, type, value } = (part === "encode" ? encodeMember : decodeMember)(family, hasVersion);
  const answers = answerTypes(family, calls);
  const objectType =
    answers.length === 0
      ? `{ readonly ${name}: ${type} }`
      : `{\n${indented([`readonly ${name}: ${type};`, ...answers], "    ")}\n  }`;
  return { name: family.name, type: objectType, value: `{ ${name}: ${value} }` };
}

/** A worker names the versions that it reads, so that the leader writes its jobs in one of them. */
function workMember(family: Family, model: Model): CodecMember {
  const { name, type, value } = decodeMember(family, true);
  const reword = rewordMember(family, model);
  const versions = model.versions.map(({ number }) => number).join(", ");
  return {
    name: family.name,
    type: `{ readonly ${name}: ${type}; readonly versions?: readonly number[]${reword ? `; readonly ${reword.name}?: ${reword.type}` : ""} }`,
    value: `{ ${name}: ${value}, versions: [${versions}]${reword ? `, ${reword.name}: ${reword.value}` : ""} }`,
  };
}

/** Lets a worker answer in the version of its job, which a server with older code reads. One version leaves no choice. */
function rewordMember(work: Family, { versions, all }: Model): CodecMember | undefined {
  const result = all.families.find(({ name }) => name === "workResult")?.typeName;
  if (result === undefined || versions.length === 1) return undefined;
  const lines = [
    `const given = decode${result}(result);`,
    `const asked = decode${work.typeName}(piece).version;`,
    "if (asked >= given.version) return undefined;",
    `const frame = encode${result}(given.message, asked);`,
    `return { frame, readBack: encode${result}(decode${result}(frame).message, given.version) };`,
  ];
  return {
    name: "answerInVersionOf",
    type: "(piece: Uint8Array, result: Uint8Array) => { readonly frame: Uint8Array; readonly readBack: Uint8Array } | undefined",
    value: `(piece, result) => {\n${indented(lines, "      ")}\n    }`,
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
function declaration(name: string, doc: string, members: readonly CodecMember[], hasVersion: boolean): string {
  const type = ["{", ...members.map((member) => `  readonly ${member.name}: ${member.type};`), "}"].join("\n");
  const values = members.map((member) => `${member.name}: ${member.value},`);
  if (!hasVersion) {
    return `\n${commentText(doc)}\nexport const ${name}: ${type} = {\n${indented(values, "  ")}\n};`;
  }
  const docs = commentText(doc, "Writes them in the given version, and reads them in every one.");
  const body = `  return {\n${indented(values, "    ")}\n  };`;
  return `\n${docs}\nexport function ${name}(version: ProtocolVersion): ${type} {\n${body}\n}`;
}

function indented(lines: readonly string[], indentation: string): string {
  return lines.map((line) => indentation + line).join("\n");
}

/** The directions that one side needs for a kind of payload. */
type Part = "encode" | "decode" | "both";

/** The families in the codec of each side, by the names of their parts in `ClientCodec` and `StateMachineCodec`. */
const sides: readonly {
  readonly name: string;
  readonly doc: string;
  readonly parts: Readonly<Record<string, Part>>;
}[] = [
  {
    name: "clientCodec",
    doc: "For clients: `connect({ members, codec: clientCodec })` takes and gives these messages in the place of bytes.",
    parts: {
      command: "encode",
      result: "decode",
      query: "encode",
      queryResult: "decode",
      serverRequest: "decode",
      work: "decode",
      workResult: "encode",
    },
  },
  {
    name: "serverCodec",
    doc: "For servers: `typed(serverCodec, stateMachine)` lets a state machine take and give these messages in the place of bytes.",
    parts: {
      command: "decode",
      result: "encode",
      query: "decode",
      queryResult: "encode",
      serverRequest: "encode",
      work: "both",
      workResult: "decode",
      snapshot: "both",
    },
  },
];
