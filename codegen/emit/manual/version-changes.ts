import { fieldsOf } from "../../model/measure.ts";
import type { Lifetime, NamedType, VersionModel } from "../../model/model.ts";
import { anchorOfMessage, anchorOfType, anchorOfVersion, anchorWithin } from "./anchors.ts";
import {
  codeLink,
  joined,
  type Lines,
  type LinkInline,
  type Phrase,
  paragraph,
  type Section,
  section,
} from "./block.ts";
import { describedIn, type ManualSource, messageLink, messagesOf, messageTitle } from "./manual-source.ts";

/** Lists everything that this version adds, removes or deprecates. */
export function changesSection(version: VersionModel, source: ManualSource): Section {
  const { number, packing } = version;
  const before = source.model.versions.filter((other) => other.number < number).at(-1);
  const things = thingsOf(source);
  const items = [
    ...(before?.packing === packing ? [] : [[`Flags are ${packing}s.`]]),
    ...itemsOf("New", things, ({ since }) => since === number),
    ...itemsOf("Deprecated", things, ({ deprecated }) => deprecated === number),
    ...itemsOf("Removed", things, ({ removed }) => removed === number),
  ];
  const nothing = paragraph("Nothing is added, deprecated or removed.");
  return section(anchorOfVersion(number), `What version ${number} changes`, [
    items.length === 0 ? nothing : { kind: "listing", items },
  ]);
}

/** One line for each kind of change: `New fields: …`. */
function itemsOf(label: string, things: readonly Thing[], isChanged: (lifetime: Lifetime) => boolean): Lines {
  const changed = things.filter(({ lifetime }) => isChanged(lifetime));
  return kinds.flatMap((kind) => {
    const links = changed.filter((thing) => thing.kind === kind).map(({ link }): Phrase => [link]);
    return links.length === 0 ? [] : [[`${label} ${kind}: `, ...joined(links, ", "), "."]];
  });
}

const kinds = ["messages", "fields", "types", "values and cases"] as const;

interface Thing {
  readonly kind: (typeof kinds)[number];
  readonly lifetime: Lifetime;
  readonly link: LinkInline;
}

/**
 * Everything that can be added or removed. Parts that were added or removed together with their container are not
 * listed again.
 */
function thingsOf(source: ManualSource): readonly Thing[] {
  const messages = source.model.all.families.flatMap((family) =>
    messagesOf(family).flatMap((message): Thing[] => {
      const owner = { ...message, name: messageTitle(family, message, source) };
      const self = { kind: "messages", lifetime: message, link: messageLink(family, message, source) } as const;
      return [self, ...partsOf("fields", owner, anchorOfMessage(family.name, message.name), message.fields)];
    }),
  );
  return [...messages, ...source.model.all.types.flatMap(typeThings)];
}

function typeThings(type: NamedType): Thing[] {
  const anchor = anchorOfType(type.name);
  const self = { kind: "types", lifetime: type, link: codeLink(anchor, type.name) } as const;
  const { step } = type;
  if (type.kind === "alias") return [self];
  if (step.kind === "sequence") return [self, ...partsOf("fields", type, anchor, fieldsOf(step))];
  if (step.kind === "number") return [self, ...partsOf("values and cases", type, anchor, step.names ?? [])];
  const cases = describedIn(step);
  const fields = cases.flatMap((one) => {
    return partsOf("fields", { ...one, name: `${type.name}.${one.name}` }, anchorWithin(anchor, one.name), one.fields);
  });
  return [self, ...partsOf("values and cases", type, anchor, cases), ...fields];
}

function partsOf(
  kind: Thing["kind"],
  owner: Lifetime & { readonly name: string },
  anchor: string,
  parts: readonly (Lifetime & { readonly name?: string | undefined })[],
): Thing[] {
  return parts.map(({ name = "", since, removed, deprecated }) => ({
    kind,
    lifetime: {
      since: since === owner.since ? 0 : since,
      removed: removed === owner.removed ? undefined : removed,
      deprecated: deprecated === owner.deprecated ? undefined : deprecated,
    },
    link: codeLink(anchorWithin(anchor, name), `${owner.name}.${name}`),
  }));
}
