import { recordsOf } from "../json/records.ts";
import { fieldsOf, typeNamed } from "../model/measure.ts";
import type { Case, Family, Model, Part, SequenceStep, Step, VersionModel } from "../model/model.ts";
import { type KeyType, storedTimerName, timerKeyOf } from "../model/service-model.ts";
import { type FormedStep, formOf, type Refer, roleForm, valuesForm } from "./forms.ts";

/** The families whose frames a service stores. */
export const storedFamilies = ["row", "work", "workResult"] as const;

/** It has the shape of `Layout` in hawser/service, which explains the paths. */
export interface Layout<Kind = (typeof storedFamilies)[number] | "timer"> {
  readonly kind: Kind;
  readonly id: string;
  readonly name: string;
  readonly version: number;
  readonly values: readonly Value[];
}

type Value = readonly [path: string, form: string];

/** The layouts of all that a service stores. */
export function layoutsOf(model: Model): readonly Layout[] {
  return [...frameLayoutsOf(model, storedFamilies), ...timerLayoutsOf(model)];
}

export function timerLayoutsOf(model: Model): readonly Layout[] {
  return Object.entries(model.timers ?? {}).map(([name, { key }]): Layout => {
    const parts = [timerKeyOf(key, model.all)].flat();
    const values = parts.flatMap((part) => keyValues("name" in part ? String(part.name) : "key", part));
    const id = storedTimerName(model, name);
    return { kind: "timer", id, name: id, version: 0, values };
  });
}

/** The layouts of the messages of these families, in all versions. With `hasFormerNames` paths have the names of each version. */
export function frameLayoutsOf<Kind extends string>(
  model: Model,
  families: readonly Kind[],
  { hasFormerNames = false }: { readonly hasFormerNames?: boolean } = {},
): readonly Layout<Kind>[] {
  const records = hasFormerNames ? recordsOf(model.all) : [];
  const earlier = new Map(
    records.flatMap(({ typeName, step }) => fieldsOf(step).map((part) => [`${typeName}.${part.name}`, part.earlier])),
  );
  const tables = new Map(Object.entries(model.tables ?? {}).map(([name, { message }]) => [message, name]));
  const known = new Map<Step, readonly Value[]>();
  return model.versions.flatMap((version) =>
    families.flatMap((kind) => {
      const family = version.families.find(({ name }) => name === kind);
      if (family === undefined) return [];
      return framesOf(family).flatMap(({ ids, message, head }) => {
        const name = message.type?.name ?? "";
        const table = kind === "row" ? tables.get(name) : undefined;
        const writer = new LayoutWriter(version, family, earlier);
        // The head has the number of the version, so only the rest is the same in all versions that share the message.
        const headValues = writer.head(head);
        const ownValues = known.getOrInsertComputed(message, () => {
          // The paths of a row begin at its struct, not at the message that holds it.
          const parts = message.parts.map((part) =>
            table && part.name === "row" ? { ...part, name: undefined } : part,
          );
          return writer.message({ ...message, parts });
        });
        const values = [...headValues, ...ownValues];
        return ids.map((id) => ({ kind, id, name: table ?? name, version: version.number, values }));
      });
    }),
  );
}

/** A timer's name has the parts of its key as JSON, so their widths do not matter. */
function keyValues(path: string, type: KeyType): readonly Value[] {
  if (type.kind !== "enum") return [[path, type.kind]];
  return [[path, "tag"], ...Object.entries(type.tags).map(([name, tag]): Value => [`${path}=${name}`, `case ${tag}`])];
}

interface Frame {
  readonly ids: readonly string[];
  /** The parts before those of the message, up to the tag. */
  readonly head: readonly Part[];
  readonly message: SequenceStep;
}

function framesOf({ frame }: Family): readonly Frame[] {
  if (frame.type !== undefined) return [{ ids: [""], head: [], message: frame }];
  const choice = frame.parts.at(-1)?.step;
  if (choice?.kind !== "choice" || choice.by.kind !== "prefix") return [];
  const head = [...frame.parts.slice(0, -1), { name: choice.by.name ?? "tag", step: choice.by.tag, since: 1 }];
  return choice.cases.flatMap(({ is, isOther, step }) =>
    step.kind === "sequence" ? [{ ids: isOther ? ["*"] : is.map(String), head, message: step }] : [],
  );
}

/** Where a step is. */
interface Place {
  readonly path: string;
  /** The path of the struct, case or message whose fields the step can name. */
  readonly owner: string;
  /** The named type that the step is. */
  readonly typeName?: string;
}

/** Lists the values of one frame. */
class LayoutWriter {
  readonly #version: VersionModel;
  readonly #family: Family;
  /** The earlier forms of fields, by `Type.field`. */
  readonly #forms: ReadonlyMap<string, Part["earlier"]>;
  readonly #values: Value[] = [];
  /** The values that come before the next one, without the contents of those that have ended. */
  readonly #earlier: string[] = [];
  /** Contents are listed once, because a type can contain itself, or use another type many times. */
  readonly #firstPaths = new Map<Step, string>();

  constructor(version: VersionModel, family: Family, forms: ReadonlyMap<string, Part["earlier"]>) {
    this.#forms = forms;
    this.#version = version;
    this.#family = family;
  }

  head(parts: readonly Part[]): readonly Value[] {
    for (const { name, step, role } of parts) this.#step(step, { path: `(${name ?? "head"})`, owner: "" }, role);
    return this.#values.splice(0);
  }

  /** Call `head` first, because the message can refer to its values. */
  message(message: SequenceStep): readonly Value[] {
    this.#step(message, { path: "", owner: "" });
    return this.#values.splice(0);
  }

  #step(step: Step, place: Place, role?: Part["role"]): void {
    const { path } = place;
    const refer = this.#referFrom(place);
    switch (step.kind) {
      case "lacking":
        return;
      case "held":
        if (this.#family.held !== undefined) this.#step(this.#family.held, place);
        return;
      case "sequence":
        for (const part of step.parts) {
          const forms = this.#forms.get(`${step.type?.typeName ?? place.typeName}.${part.name}`);
          const former = forms?.find(({ before }) => this.#version.number < before);
          const name =
            former?.name ??
            part.name ??
            (part.step.kind === "sequence" || part.step.kind === "named" ? "" : "(fields)");
          this.#step(part.step, { path: joined(path, name), owner: path }, part.role);
        }
        return;
      case "named":
        // The type then has the same forms wherever it is used.
        for (const part of step.outer ?? []) this.#add(joined(path, `(${part})`), `outer ${refer({ part })}`);
        if (role === undefined)
          this.#step(typeNamed(step.name, this.#version).step, { path, owner: path, typeName: step.name });
        else this.#step(typeNamed(step.name, this.#version).step, place, role);
        return;
      default:
        this.#formed(step, place, formOf(step, refer) + roleForm(role, refer));
    }
  }

  #formed(step: FormedStep, { path, owner }: Place, form: string): void {
    const first = this.#firstPaths.get(step);
    this.#add(path, first === undefined ? form : `like ${first}`);
    if (first !== undefined) return;
    const contents = contentsOf(step);
    if (contents.length > 0) this.#firstPaths.set(step, path);
    const { length } = this.#earlier;
    for (const { suffix, tags, step: inner } of contents) {
      if (tags !== undefined) this.#values.push([path + suffix, `case ${tags}`]);
      // A case of `by` can be one value, which needs another path than the case.
      const isBare = tags !== undefined && step.kind === "choice" && step.by.kind === "part";
      if (inner !== undefined) this.#step(inner, { path: `${path}${suffix}${isBare ? ":" : ""}`, owner });
      this.#earlier.length = length;
    }
  }

  #add(path: string, form: string): void {
    this.#values.push([path, form]);
    this.#earlier.push(path);
  }

  /** `$2` is the second value back. */
  #referFrom({ owner }: Place): Refer {
    return ({ part, path = [] }) => {
      const back = (isIt: (earlier: string) => boolean) => this.#earlier.toReversed().findIndex(isIt) + 1;
      const field = joined(owner, [part, ...path].join("."));
      const own = back((earlier) => earlier === field || earlier.startsWith(`${field}.`));
      if (own > 0) return `$${own}`;
      const outer = back((earlier) => earlier.endsWith(`(${part})`) || earlier === part);
      return [outer > 0 ? `$${outer}` : part, ...path].join(".");
    };
  }
}

/** Something inside a value. With `tags` it is a case. */
interface Content {
  readonly suffix: string;
  readonly tags?: string;
  readonly step?: Step;
}

function contentsOf(step: FormedStep): readonly Content[] {
  const kept = (isKept: boolean | undefined, tags: string) => (isKept ? [{ suffix: `=(${tags})`, tags }] : []);
  switch (step.kind) {
    case "number":
      return [
        ...(step.names ?? []).map(({ name, number }) => ({ suffix: `=${name}`, tags: String(number) })),
        ...kept(step.keepsUnknown, "unknown"),
      ];
    case "choice":
      return [
        ...step.cases.map((one) => caseContent(one)),
        ...(step.otherwise === undefined ? [] : [{ suffix: "=(other)", tags: "other", step: step.otherwise }]),
        ...kept(step.keepsUnknown, "unknown"),
        ...kept(step.keepsInvalid, "invalid"),
      ];
    case "list":
      return [
        ...(step.key === undefined ? [] : [{ suffix: "[key]", step: step.key }]),
        { suffix: "[]", step: step.item },
      ];
    case "optional":
      return [{ suffix: "?", step: step.step }];
    case "scope":
      return [{ suffix: "()", step: step.step }];
    case "float":
    case "bytes":
    case "padding":
    case "function":
      return [];
  }
}

function caseContent(one: Case): Content {
  const tags = one.isOther ? "other" : valuesForm(one);
  const name = one.step.kind === "sequence" ? one.step.type?.name : undefined;
  return { suffix: `=${name ?? `(${tags})`}`, tags, step: one.step };
}

function joined(path: string, name: string): string {
  return path === "" || name === "" ? path + name : `${path}.${name}`;
}
