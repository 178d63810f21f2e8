import { withNonFinite } from "../../../wire/scalars.ts";
import type { FamilyCodec, ServiceDefinition, ServiceFamily } from "../../definition.ts";
import type { FormerDraft } from "../../old-formats/former-draft.ts";

/**
 * Lets the generated codecs read stored NaN, and take new NaN while a draft follows its former rules. `statesFinite`: those
 * rules refused NaN in some fields, and the codecs cannot tell which.
 */
export function nonFiniteCodecs(
  { codecs, shortForm, strictSince }: ServiceDefinition,
  draft: FormerDraft,
  statesFinite: boolean,
): ServiceDefinition["codecs"] {
  const { checkedSince } = shortForm ?? {};
  if (checkedSince === undefined || (strictSince !== undefined && strictSince <= checkedSince)) return codecs;
  const acceptsAll = () => !statesFinite && draft.applies;
  const wrapped = (family: string, { encode, decode }: FamilyCodec): FamilyCodec => {
    const isOnlyStored = ONLY_STORED.has(family);
    return {
      encode: (message, version) =>
        acceptsAll() ? withNonFinite(() => encode(message, version)) : encode(message, version),
      decode: (frame) => (isOnlyStored || acceptsAll() ? withNonFinite(() => decode(frame)) : decode(frame)),
    };
  };
  return Object.fromEntries(Object.entries(codecs).map(([family, codec]) => [family, wrapped(family, codec)]));
}

/** The service decodes messages of these families only after it has encoded and stored them itself. */
const ONLY_STORED: ReadonlySet<string> = new Set<ServiceFamily>(["row", "work", "result"]);
