import { withNonFinite } from "../../../../wire/scalars.ts";
import type { FamilyCodec, ServiceDefinition, ServiceFamily } from "../../definition.ts";
import type { FormerDraft } from "../../old-formats/former-draft.ts";

/**
 * Lets the generated codecs read stored NaN, and take new NaN while a draft follows its former rules. Those rules refused NaN
 * in the fields that say `finite: true`. The releases before the draft had no default, so all their checks stay.
 */
export function nonFiniteCodecs(
  { codecs, shortForm, strictSince }: ServiceDefinition,
  draft: FormerDraft,
): ServiceDefinition["codecs"] {
  const { checkedSince } = shortForm ?? {};
  if (checkedSince === undefined || (strictSince !== undefined && strictSince <= checkedSince)) return codecs;
  const wrapped = (family: string, { encode, decode }: FamilyCodec): FamilyCodec => {
    const isOnlyStored = ONLY_STORED.has(family);
    return {
      encode: (message, version) =>
        draft.applies && version >= checkedSince
          ? withNonFinite(() => encode(message, version), "unstated")
          : encode(message, version),
      decode(frame) {
        if (isOnlyStored) return withNonFinite(() => decode(frame));
        if (!draft.applies) return decode(frame);
        try {
          return decode(frame);
        } catch (error) {
          // Only a decoded frame tells its version.
          const decoded = withNonFinite(() => decode(frame), "unstated");
          if (decoded.version < checkedSince) throw error;
          return decoded;
        }
      },
    };
  };
  return Object.fromEntries(Object.entries(codecs).map(([family, codec]) => [family, wrapped(family, codec)]));
}

/** The service decodes messages of these families only after it has encoded and stored them itself. */
const ONLY_STORED: ReadonlySet<string> = new Set<ServiceFamily>(["row", "work", "result"]);
