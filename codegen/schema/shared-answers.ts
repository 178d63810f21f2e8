import { askFamilies, familiesIn } from "../model/flow-messages.ts";
import { answeringFamilies, callKinds, describesService } from "../model/service-model.ts";
import type { FieldDefinitions, Lifetime, MessageDefinition, SchemaDocument } from "./document.ts";

type Families = SchemaDocument["messages"];

/**
 * Expands the messages that take their fields `from` another family, and adds a copy of each answer that a service's
 * flow takes from another family. An author therefore writes `Forbidden` once, while codecs, locks and rules see an
 * ordinary message in each family.
 */
export function withSharedAnswers(document: SchemaDocument): SchemaDocument {
  const declared = describesService(document) ? withAnswersOfFlows(document) : document.messages;
  const families = Object.entries(declared).map(([family, members]) => {
    const whole = Object.entries(members).map(([name, message]) => {
      const original = message.from === undefined ? undefined : originalIn(declared, message.from, name);
      return [name, original === undefined ? message : completed(message, original)];
    });
    return [family, Object.fromEntries(whole)];
  });
  return { ...document, messages: Object.fromEntries(families) };
}

/** The family's own definition of a message; `undefined` if the family lacks it or has it `from` another family. */
export function originalIn(messages: Families, family: string, name: string): MessageDefinition | undefined {
  const message = familiesIn({ messages })(name).includes(family) ? messages[family]?.[name] : undefined;
  return message?.from === undefined ? message : undefined;
}

function withAnswersOfFlows(document: SchemaDocument): Families {
  const messages = { ...document.messages };
  for (const kind of callKinds) {
    const family = answeringFamilies[kind];
    for (const [name, firstAsked] of answersTo(kind, document)) {
      if (Object.hasOwn(messages[family] ?? {}, name)) continue;
      const [from = "", other] = Object.values(answeringFamilies).filter((one) => originalIn(messages, one, name));
      const original = originalIn(messages, from, name);
      // F001 and F006 report an answer that cannot be shared.
      if (original === undefined || other !== undefined || firstAsked >= (original.removed ?? never)) continue;
      const { fields: _fields, examples: _examples, ...head } = original;
      // A new call can use an old answer, because the versions before the call stay as they are.
      const lifetime = firstAsked > (head.since ?? 1) ? { since: firstAsked, ...deprecation(head, firstAsked) } : {};
      messages[family] = { ...messages[family], [name]: { ...head, ...lifetime, from } };
    }
  }
  return messages;
}

/** The answers to calls of a kind, each with the first version that has such a call. */
function answersTo(kind: string, document: SchemaDocument): ReadonlyMap<string, number> {
  const answers = new Map<string, number>();
  for (const { ask, answer, refusal = [] } of Object.values(document.flows ?? {})) {
    if (askFamilies(ask, familiesIn(document)).join() !== kind) continue;
    const since = document.messages[kind]?.[ask]?.since ?? 1;
    for (const name of [...answer, ...refusal]) answers.set(name, Math.min(since, answers.get(name) ?? since));
  }
  return answers;
}

/**
 * Completes a message with the fields that its original has in the message's versions. By default the message has the same
 * versions as the original.
 */
function completed(message: MessageDefinition, original: MessageDefinition): MessageDefinition {
  const { since = original.since, removed = original.removed } = message;
  const { fields, examples } = original;
  const isSameLifetime = since === original.since && removed === original.removed;
  const left = fields && (isSameLifetime ? fields : fieldsWithin(fields, since ?? 1, removed ?? never));
  const isGone = (name: string) => Object.hasOwn(fields ?? {}, name) && !Object.hasOwn(left ?? {}, name);
  const examplesLeft = Object.entries(examples ?? {}).map(([name, values]) => [
    name,
    Object.fromEntries(Object.entries(values).filter(([field]) => !isGone(field))),
  ]);
  return {
    ...message,
    ...(since && { since }),
    ...(removed && { removed }),
    ...(left && { fields: left }),
    ...(examples && { examples: Object.fromEntries(examplesLeft) }),
  };
}

/**
 * Adjusts the fields' lifetimes and defaults for a copy of a message that exists only from version `first` up to `end`.
 */
function fieldsWithin(fields: FieldDefinitions, first: number, end: number): FieldDefinitions {
  const left = Object.entries(fields).flatMap(([name, field]) => {
    if (typeof field === "string") return [[name, field]];
    const { since = 1, removed = never, deprecated: _, default: fallback, ignorable, before = {}, ...rest } = field;
    if (removed <= first || since >= end) return [];
    const lifetime = { ...(since > first && { since }), ...(removed < end && { removed }) };
    // `default` and `ignorable` are allowed only if some version of the message lacks the field.
    const isLacking = Object.keys(lifetime).length > 0;
    const forLack = Object.entries({ default: fallback, ignorable }).filter(
      ([, one]) => isLacking && one !== undefined,
    );
    const forms = Object.entries(before).filter(([changed]) => Number(changed) > first);
    const history = forms.length > 0 && { before: Object.fromEntries(forms) };
    return [
      [name, { ...rest, ...history, ...lifetime, ...deprecation(field, first, end), ...Object.fromEntries(forLack) }],
    ];
  });
  return Object.fromEntries(left);
}

function deprecation({ deprecated = never }: Lifetime, first: number, end = never): Lifetime {
  return deprecated < end ? { deprecated: Math.max(deprecated, first) } : {};
}

const never = Number.POSITIVE_INFINITY;
