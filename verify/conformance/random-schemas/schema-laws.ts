import { deepStrictEqual, equal, ok } from "node:assert";
import { outputNames } from "../../../codegen/emit/output-names.ts";
import { Unsupported } from "../../../codegen/emit/unsupported.ts";
import { compareSchemas } from "../../../codegen/evolution/compare-schemas.ts";
import { type Lock, lockBaseline, lockText, parseLock, withVersion } from "../../../codegen/evolution/lock.ts";
import { readFrame } from "../../../codegen/interpret/read-frame.ts";
import { loadCodec } from "../../../codegen/load-codec.ts";
import { lowerSchema, lowerVersions } from "../../../codegen/model/lower.ts";
import { proveSchema } from "../../../codegen/proof/prove-schema.ts";
import { formatSchema } from "../../../codegen/schema/format/format-schema.ts";
import { lintSchema } from "../../../codegen/schema/lint/lint-schema.ts";
import { loadSchema } from "../../../codegen/schema/load.ts";
import * as wire from "../../../runtime/wire/index.ts";
import { type BuiltCodec, codecsOf } from "../../../test/support/build-codec.ts";
import { outcome, type Subject } from "../json-streams/subjects.ts";
import { type Definition, doc, nodesOf, withoutUnused } from "./draw.ts";
import { undoChange } from "./earlier-forms.ts";
import { Examined, load, textOf } from "./examined.ts";
import * as functions from "./own-functions.ts";
import { hexOf, Samples, show } from "./samples.ts";
import { isSubstituted } from "./substituted.ts";

/** Something that holds for every valid schema, and needs no expected values. It throws if it is broken. */
export type Law = (examined: Examined) => void;

export const schemaLaws: Readonly<Record<string, Law>> = {
  check: ({ loaded }) => {
    const [fault] = proveSchema(loaded, wire).filter(({ rule }) => rule.startsWith("G"));
    ok(fault === undefined, fault?.message);
    lintSchema(loaded.text, loaded.file);
  },
  ...Object.fromEntries(outputNames.map((name): [string, Law] => [name, (examined) => generates(examined, name)])),
  fmt: ({ loaded: { text, file }, schema }) => {
    const formatted = formatSchema(text, file);
    const again = formatted.ok ? loadSchema(formatted.text, file) : formatted;
    ok(formatted.ok && again.ok, "the formatted schema is refused");
    deepStrictEqual(lowerSchema(again.document), schema.model, "the model changes");
    deepStrictEqual(formatSchema(formatted.text, file), formatted, "a second run changes the text");
  },
  unchanged: ({ loaded: { document } }) => {
    for (const version of lowerSchema(document).versions)
      deepStrictEqual(lowerVersions(document, [version.number]).versions, [version], "a version has kept an old step");
  },
  imports,
  release,
};

function generates(examined: Examined, output: (typeof outputNames)[number]): void {
  // Packages in other languages need their own functions.
  if (["go", "python", "rust", "java", "c"].includes(output) && examined.schema.model.functions !== undefined) return;
  try {
    examined.files(output);
  } catch (error) {
    if (!(error instanceof Unsupported)) throw error;
  }
}

/** Types have the same bytes if they come from another file, also under other names. */
function imports({ written: { types, ...others }, schema }: Examined): void {
  if (Object.keys(types ?? {}).length === 0) return;
  const renamed = JSON.parse(JSON.stringify(types).replaceAll(/\bT(\d*[02468])\b/g, "U$1"));
  const names = Object.keys(renamed).map((name) => name.replace(/^U(\d+)/, "U$1 as T$1"));
  const functions = /function<|ownSum/.test(JSON.stringify(types)) && { functions: others["functions"] };
  const read = () => textOf({ doc, ...functions, types: renamed });
  const split = load({ ...others, imports: { "./types.yaml": names } }, { path: "schema.yaml", read });
  ok(split.ok, `types in another file are refused: ${split.ok || split.diagnostics[0]?.message}`);
  const steps = ({ versions }: typeof schema.model) =>
    versions.map(({ families, types: all }) => [
      families,
      Object.fromEntries(all.map(({ name, step }) => [name, step])),
    ]);
  deepStrictEqual(steps(lowerSchema(split.document)), steps(schema.model), "types in another file have other steps");
}

/** The schema before its newest version fits its own lock. If `check` passes the newest version, old and new code agree on old frames. */
function release(examined: Examined): void {
  const { versions = { 1: { packing: "byte", doc } } } = examined.written as { versions?: Record<string, Definition> };
  const newest = Math.max(2, Object.keys(versions).length);
  const frozen = Object.entries(versions)
    .filter(([number]) => Number(number) < newest)
    .map(([number, one]) => [number, { ...one, status: "frozen" }]);
  const old = Examined.of(withoutUnused({ ...before(examined.written, newest), versions: Object.fromEntries(frozen) }));
  if (old === undefined) return;
  const { document } = old.schema;
  const lock = frozen.reduce<Lock | undefined>(
    (all, [number]) => withVersion(all, document, Number(number), []),
    undefined,
  );
  const baseline = lockBaseline(parseLock(lockText(lock as Lock), document.protocol));
  const [difference] = compareSchemas(baseline, old.loaded);
  ok(difference === undefined, `a schema differs from its own lock: ${show(difference)}`);
  if (examined.schema.model.versions.length === 1) return;
  const next = load({ ...examined.written, versions: { ...versions, ...Object.fromEntries(frozen) } });
  if (!next.ok || compareSchemas(baseline, next).some(({ verdict }) => verdict === "refused")) return;
  const oldCodecs = codecsOf(document, loadCodec(old.schema.model, wire, functions));
  for (const subject of examined.subjects) {
    const codec = oldCodecs.get(subject.family.name) as BuiltCodec;
    const { written, damaged } = Samples.of(examined, subject);
    for (const frame of [...written.map((one) => one.frame), ...damaged]) {
      const version = versionOf(subject, frame);
      if (version === undefined || version === newest) continue;
      if (isSubstituted(subject, frame)) continue;
      const [was, is] = [codec, subject.codec].map((one) => {
        const again = outcome(() => one.encode(one.decode(frame), version));
        return again instanceof wire.WireError ? again.code : hexOf(again);
      });
      equal(is, was, `old and new code differ: ${hexOf(frame)} became ${was}, and now ${is}`);
    }
  }
}

/** The version that a frame names. */
function versionOf({ schema: { model }, family }: Subject, frame: Uint8Array): number | undefined {
  return readFrame(frame, model, family.name, functions).version?.number;
}

/** A schema as it was before a version was added. */
function before(schema: Definition, version: number): Definition {
  const copy = structuredClone(schema);
  for (const [node] of nodesOf(copy)) {
    for (const [key, inner] of Object.entries(node) as [string, Definition | null][]) {
      if (inner?.["doc"] !== doc) continue;
      undoChange(inner, version);
      if (inner["since"] === version) delete node[key];
      if (inner["deprecated"] === version) delete inner["deprecated"];
      if (inner["removed"] !== version) continue;
      for (const one of ["removed", ...("since" in inner ? [] : ["default", "elsewhere", "ignorable"])])
        delete inner[one];
    }
  }
  return copy;
}
