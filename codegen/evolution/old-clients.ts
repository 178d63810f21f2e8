/** What the newer versions of a schema mean for the clients of an older one. */
import { answerFamilies, askFamilies, familiesIn } from "../model/flow-messages.ts";
import { answeringFamilies, type CallKind, callKinds } from "../model/service-model.ts";
import {
  type FieldDefinitions,
  type FlowDefinition,
  fieldDefinition,
  isFiller,
  type Lifetime,
  type SchemaDocument,
} from "../schema/document.ts";
import { changesOf, formIn } from "../schema/earlier-forms.ts";
import { child } from "../schema/schema-source.ts";

/** One difference between the client's version and a newer one. */
export interface Change {
  /** The version that introduced the change. */
  readonly version: number;
  readonly kind: "added" | "removed" | "renamed" | "grown" | "optional" | "value" | "removedValue";
  /** The type or message, and its field, value or case. */
  readonly owner: string;
  readonly member?: string | undefined;
  readonly pointer: string;
  /** For a field: whether encoders drop it. For a value: what an older client sees; `undefined` if it cannot be shown. */
  readonly isIgnorable?: boolean | undefined;
  readonly shownAs?: string | undefined;
}

/** A command, query or job that the client's version has. */
export interface OldCall {
  readonly kind: CallKind;
  readonly name: string;
  /** The first version without the call. */
  readonly removed: number | undefined;
  /** The changes in what the client sends, and in what it gets. A worker sends results. */
  readonly sent: readonly Change[];
  readonly received: readonly Change[];
  /** Answers that the client's version lacks. */
  readonly newAnswers: readonly { readonly name: string; readonly version: number }[];
}

export class OldClient {
  readonly #document: SchemaDocument;
  readonly #version: number;

  constructor(document: SchemaDocument, version: number) {
    this.#document = document;
    this.#version = version;
  }

  calls(): readonly OldCall[] {
    const { messages, flows = {} } = this.#document;
    return callKinds.flatMap((kind) =>
      Object.values(flows)
        .filter(({ ask }) => Object.hasOwn(messages[kind] ?? {}, ask) && this.#has(messages[kind]?.[ask]))
        .map((flow) => this.#call(kind, flow)),
    );
  }

  canCall({ ask }: FlowDefinition): boolean {
    const families = askFamilies(ask, familiesIn(this.#document));
    return families.some((family) => this.#has(this.#document.messages[family]?.[ask]));
  }

  /** The changes in the answers of a flow of typed calls. There are none if the client's version lacks the flow. */
  answerChanges(flow: FlowDefinition): readonly Change[] {
    if (!this.canCall(flow)) return [];
    const { ask, answer, refusal = [] } = flow;
    const familiesOf = familiesIn(this.#document);
    return [...answer, ...refusal].flatMap((name) =>
      answerFamilies(name, ask, familiesOf)
        .filter((family) => this.#has(this.#document.messages[family]?.[name]))
        .flatMap((family) => this.#inMessages(family, [name])),
    );
  }

  /** The changes in the rows of all tables, including tables that the client's version lacks. */
  rowChanges(): readonly Change[] {
    const rows = Object.values(this.#document.tables ?? {}).map(({ row }) => row);
    return this.#inTypes(rows, () => true);
  }

  #call(kind: CallKind, { ask, answer, refusal = [] }: FlowDefinition): OldCall {
    const family = answeringFamilies[kind];
    const { removed } = this.#document.messages[kind]?.[ask] ?? {};
    const answers = [...answer, ...refusal].map((name) => ({ name, ...this.#document.messages[family]?.[name] }));
    const known = answers.filter((one) => this.#has(one)).map(({ name }) => name);
    const [asked, answered] = [this.#inMessages(kind, [ask]), this.#inMessages(family, known)];
    const newAnswers = answers.flatMap(({ name, since = 1 }) =>
      since > this.#version ? { name, version: since } : [],
    );
    return kind === "work"
      ? { kind, name: ask, removed, sent: answered, received: asked, newAnswers: [] }
      : { kind, name: ask, removed, sent: asked, received: answered, newAnswers };
  }

  #inMessages(family: string, names: readonly string[]): readonly Change[] {
    const has = (member: Lifetime) => this.#has(member);
    const all = names.map((name) => ({ name, fields: this.#document.messages[family]?.[name]?.fields ?? {} }));
    return [
      ...all.flatMap(({ name, fields }) =>
        this.#inFields(name, `${child(child("/messages", family), name)}/fields`, fields),
      ),
      ...this.#inTypes(
        all.flatMap(({ fields }) => typesIn(fields, has)),
        has,
      ),
    ];
  }

  /** The changes in these types, and in the types of their members for which `isFollowed` holds. */
  #inTypes(first: readonly string[], isFollowed: (member: Lifetime) => boolean): readonly Change[] {
    const names = new Set(first);
    const changes: Change[] = [];
    const visit = (owner: string, pointer: string, fields: FieldDefinitions = {}) => {
      changes.push(...this.#inFields(owner, pointer, fields));
      for (const name of typesIn(fields, isFollowed)) names.add(name);
    };
    for (const owner of names) {
      const [type, pointer] = [this.#document.types[owner], child("/types", owner)];
      if (type === undefined) continue;
      if ("struct" in type) visit(owner, `${pointer}/struct`, type.struct);
      else if ("type" in type) {
        changes.push(...this.#inForms({ owner, pointer }, type));
        for (const name of namesIn(type.type)) names.add(name);
      } else {
        const [key, members] = "enum" in type ? ["values", type.values] : ["cases", type.cases];
        for (const [member, one] of Object.entries<Lifetime & { olderAs?: string; fields?: FieldDefinitions }>(
          members,
        )) {
          const at = child(`${pointer}/${key}`, member);
          if (isFollowed(one)) visit(`${owner}.${member}`, `${at}/fields`, one.fields);
          const { since = 1, removed } = one;
          if (removed !== undefined && this.#has(one) && type.unknown !== "keep")
            changes.push({ version: removed, kind: "removedValue", owner, member, pointer: at });
          if (since <= Math.max(this.#version, type.since ?? 1)) continue;
          const shownAs = this.#substitute(members, member) ?? (type.unknown === "keep" ? "an unknown one" : undefined);
          changes.push({ version: since, kind: "value", owner, member, pointer: at, shownAs });
        }
      }
    }
    return changes;
  }

  #substitute(values: Readonly<Record<string, Lifetime & { olderAs?: string }>>, name: string): string | undefined {
    const { olderAs } = values[name] ?? {};
    return olderAs === undefined || this.#has(values[olderAs]) ? olderAs : this.#substitute(values, olderAs);
  }

  #inFields(owner: string, parent: string, fields: FieldDefinitions): readonly Change[] {
    return Object.entries(fields).flatMap(([member, written]): readonly Change[] => {
      const field = fieldDefinition(written);
      const { since = 1, removed = 0, ignorable: isIgnorable } = field;
      const place = { owner, member, pointer: child(parent, member), isIgnorable };
      if (isFiller(field)) return [];
      if (since > this.#version) return [{ ...place, version: since, kind: "added" }];
      if (!this.#has(field)) return [];
      const removal = removed > this.#version ? [{ ...place, version: removed, kind: "removed" as const }] : [];
      return [...this.#inForms(place, field), ...removal];
    });
  }

  #inForms(
    place: Omit<Change, "version" | "kind">,
    definition: Parameters<typeof changesOf>[0] & { type: string },
  ): readonly Change[] {
    return changesOf(definition)
      .filter((version) => version > this.#version)
      .flatMap((version) => {
        const [was, is] = [formIn(definition, version - 1), formIn(definition, version)];
        const limits = ({ type, range, length, characters, count, finite }: typeof was) =>
          [type.replace(/\?$/, ""), range, length, characters, count, finite].join();
        const kinds = [
          was.name !== is.name && ("renamed" as const),
          limits(was) !== limits(is) && ("grown" as const),
          was.type.endsWith("?") !== is.type.endsWith("?") && ("optional" as const),
        ];
        return kinds.flatMap((kind) => (kind ? { ...place, version, kind } : []));
      });
  }

  #has({ since = 1, removed = Number.POSITIVE_INFINITY }: Lifetime = {}): boolean {
    return since <= this.#version && this.#version < removed;
  }
}

/**
 * The condition under which a change keeps the client's version from representing an answer; `undefined` if it never
 * does.
 */
export function whenTooNew(change: Change): string | undefined {
  const { kind, owner, member, isIgnorable, shownAs } = change;
  const subject = subjectOf(change);
  if (kind === "added") return isIgnorable ? undefined : `${subject} has a value other than its default`;
  if (kind === "value") return shownAs === undefined ? `${owner} is ${member}` : undefined;
  if (kind === "grown") return `${subject} is beyond its old limit`;
  return kind === "optional" ? `${subject} is absent` : undefined;
}

export function subjectOf({ owner, member }: Change): string {
  return member === undefined ? owner : `${owner}.${member}`;
}

function typesIn(fields: FieldDefinitions, isFollowed: (member: Lifetime) => boolean): readonly string[] {
  const followed = Object.values(fields).map(fieldDefinition).filter(isFollowed);
  return followed.flatMap(({ type = "", cases = {} }) => [type, ...Object.values(cases)].flatMap(namesIn));
}

function namesIn(type: string): readonly string[] {
  return type.match(/\b[A-Z]\w*/g) ?? [];
}
