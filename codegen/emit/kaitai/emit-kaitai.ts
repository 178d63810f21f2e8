import { isDeepStrictEqual } from "node:util";
import { stringify } from "yaml";
import { sequencesOf } from "../../model/measure.ts";
import type { Family, Model, Part, VersionModel } from "../../model/model.ts";
import { snakeCase } from "../../model/naming.ts";
import type { GeneratedFile, GenerateOptions } from "../generated-file.ts";
import { generatedHeader } from "../generated-header.ts";
import { withExactNumbers } from "./javascript-numbers.ts";
import { KnownNumbers } from "./known-numbers.ts";
import type { Ksy, KsyAttribute, KsyType } from "./ksy.ts";
import { type Content, KsyFile, type Target } from "./ksy-file.ts";
import { messageType } from "./message-types.ts";
import { Sequence } from "./sequence.ts";
import { withSigns } from "./signed-bits.ts";
import { withSeveralTypes } from "./switches.ts";

/**
 * Emits a .ksy file for each version of each family: `kaitai/zraft_v2_client.ksy`. Where Java, JavaScript or Rust needs a
 * different file, `kaitai/java/`, `kaitai/javascript/` or `kaitai/rust/` has one of the same name.
 */
export function emitKaitai(model: Model, options: Pick<GenerateOptions, "sourceName">): GeneratedFile[] {
  return model.versions.flatMap((version) =>
    version.families
      .filter(({ frame }) => sequencesOf(frame).length > 0)
      .flatMap((family) => {
        const name = `${ksyId(model, version, family)}.ksy`;
        const usual = ksyOf(model, version, family, "any");
        const others = Object.entries(languages).flatMap(([target, language]) => {
          const ksy = ksyOf(model, version, family, target as Target);
          return isDeepStrictEqual(ksy, usual) ? [] : [{ path: `${target}/${name}`, language, ksy }];
        });
        const hints = others.map(({ path, language }) => `For ${language}, compile ${path} instead of this file.`);
        return [
          { name: `kaitai/${name}`, text: printKsy({ ...usual, doc: [usual.doc, ...hints].join("\n\n") }, options) },
          ...others.map(({ path, ksy }) => ({ name: `kaitai/${path}`, text: printKsy(ksy, options) })),
        ];
      }),
  );
}

/** The name of the type that reads a frame: `zraft_v2_client`. */
export function ksyId(
  { protocol }: Pick<Model, "protocol">,
  { number }: Pick<VersionModel, "number">,
  { name }: Pick<Family, "name">,
): string {
  return `${protocol}_v${number}_${snakeCase(name)}`;
}

function ksyOf(model: Model, version: VersionModel, family: Family, target: Target): Ksy {
  const file = new KsyFile(model, version, family, attributesOf, target);
  const exact = (type: KsyType) => withSigns(workarounds[target]?.(file, type) ?? type);
  const frame = exact({ seq: frameAttributes(file) });
  const types = Object.fromEntries(Object.entries(file.types).map(([name, type]) => [name, exact(type)]));
  const { protocol, doc } = model;
  return {
    meta: {
      id: ksyId(model, version, family),
      title: `${protocol}, version ${version.number}, ${family.name}`,
      "ks-version": "0.11",
      endian: file.order === "big" ? "be" : "le",
      "bit-endian": "be",
    },
    doc: `${doc}\n\nVersion ${version.number}: ${version.doc}`,
    ...frame,
    // The workarounds can add types.
    types: { ...file.types, ...types },
    ...(Object.keys(file.enums).length === 0 ? {} : { enums: file.enums }),
  };
}

function attributesOf(file: KsyFile, { parts, known, owner, isMessage }: Content): readonly KsyAttribute[] {
  const sequence = new Sequence(file, known, owner).add(parts);
  return (isMessage ? sequence.fillByte() : sequence).seq;
}

/** What comes before the message, and the message. */
function frameAttributes(file: KsyFile): readonly KsyAttribute[] {
  const { frame } = file.family;
  const frames = new Sequence(file, KnownNumbers.ofFrame(), { key: "frame", name: "frame" });
  if (frame.type === undefined) return frames.add(frame.parts).end().seq;
  frames.add(frame.parts.filter(isHeader));
  const fields = frame.parts.filter((part) => !isHeader(part));
  const type = messageType(file, frame, fields, KnownNumbers.ofFrame());
  if (type !== undefined) frames.seq.push({ id: frames.messageId, type });
  return frames.end().seq;
}

function isHeader({ role }: Part): boolean {
  return role?.kind === "magic" || role?.kind === "version";
}

/**
 * Prints a .ksy file. Lines are not folded, so each doc stays on one line. Docs are escaped, so they cannot end a
 * comment in any target language. An empty doc is left out, because it crashes the compiler for Python and Lua.
 */
function printKsy(ksy: Ksy, options: Pick<GenerateOptions, "sourceName">): string {
  const clean = (key: unknown, value: unknown): unknown =>
    key === "doc" && typeof value === "string" ? (value.trim() === "" ? undefined : commentSafe(value)) : value;
  return `# ${generatedHeader(options.sourceName)}\n${stringify(ksy, clean, { lineWidth: 0 })}`;
}

/**
 * Escapes a doc for comments in all target languages. A space is added to the marks that open or close comments, as in
 * `* /`. Backslashes are doubled, because Java and Python read escapes in comments. All of Unicode's line breaks become
 * line feeds: C# ends a comment at each of them, and Kaitai's compiler continues the comment only after a line feed.
 */
function commentSafe(doc: string): string {
  return doc
    .replaceAll(/\r\n?|[\v\f\u0085\u2028\u2029]/g, "\n")
    .replaceAll("*/", "* /")
    .replaceAll("/*", "/ *")
    .replaceAll('"""', "'''")
    .replaceAll("]##", "] ##")
    .replaceAll("\\", "\\\\");
}

const workarounds: Partial<Record<Target, (file: KsyFile, type: KsyType) => KsyType>> = {
  javascript: withExactNumbers,
  rust: withSeveralTypes,
};

const languages = { javascript: "JavaScript", rust: "Rust", java: "Java" } as const;
