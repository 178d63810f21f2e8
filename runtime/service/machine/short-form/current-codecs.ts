/** Wraps the generated codecs of a short-form service, so that handlers use only the shape of the newest release. */

import { withoutRemoved, withRemovedFields } from "../../../wire/json/converted-values.ts";
import { ConvertingCodec, type PlainCodec } from "../conversions/converting-codec.ts";
import type { ConversionFunctions } from "../conversions/functions.ts";
import type { FamilyCodec, ServiceDefinition, ServiceFamily } from "../definition.ts";
import { removedUpTo } from "../messages/removed-fields.ts";
import { withSubstitutes } from "../messages/service-messages.ts";
import type { FormerDraft } from "../old-formats/former-draft.ts";
import { nonFiniteCodecs } from "./old-formats/non-finite-codecs.ts";
import type { ShortForm } from "./short-handlers.ts";

export function currentCodecs(
  definition: ServiceDefinition,
  { removals, conversions: plan }: ShortForm,
  functions: ConversionFunctions,
  formerDraft: FormerDraft,
): ServiceDefinition["codecs"] {
  const generated = nonFiniteCodecs(definition, formerDraft);
  const all = (Object.entries(generated) as [ServiceFamily, FamilyCodec][]).map(([family, codec]) => {
    const plain = plainCodec(codec, family, definition, removals);
    if (plan === undefined || family === "callerClaims") {
      const decode = (frame: Uint8Array) => plain.shown(plain.decode(frame));
      return [family, removals?.shapes[family] === undefined ? codec : { encode: plain.encode, decode }];
    }
    const substituted: PlainCodec["substituted"] = (message, release) =>
      withSubstitutes(definition, family, message, release);
    const parts = { plan, functions, formerDraft };
    return [family, new ConvertingCodec(family, { ...plain, substituted }, definition.versions, parts)];
  });
  return Object.fromEntries(all);
}

/**
 * Deals with replaced enum values, and with the fields that have a default after their removal: claims, and the fields
 * that a release without an edition has removed. A row of an older release keeps both until it is rewritten, because a migration may read them.
 */
function plainCodec(
  codec: FamilyCodec,
  family: ServiceFamily,
  { versions }: ServiceDefinition,
  removals: ShortForm["removals"],
): Omit<PlainCodec, "substituted"> {
  if (removals?.shapes[family] === undefined)
    return { ...codec, withValuesOf: (message) => message, shown: (decoded) => decoded };
  const newest = versions.at(-1) ?? 1;
  const hasValues = Object.keys(removals.values).length > 0;
  const withValuesOf: PlainCodec["withValuesOf"] = (message, release) =>
    hasValues ? withoutRemoved(message, removals, family, { fields: 0, values: release }) : message;
  // Values are replaced only in these families. Stored answers stay as their callers got them, and a token must not
  // gain a role that it has not proven.
  const showsNewValues = /^(command|query|work|workResult)$/.test(family);
  const shown: PlainCodec["shown"] = (decoded) =>
    showsNewValues && decoded.version < newest
      ? { ...decoded, message: withValuesOf(decoded.message, newest) }
      : decoded;
  if (Object.keys(removals.fields).length === 0) return { ...codec, withValuesOf, shown };
  // Handlers spread these into their writes.
  const isSpread = showsNewValues || family === "row";
  return {
    encode: (message, version) =>
      codec.encode(version === newest ? message : withRemovedFields(message, removals, family, version), version),
    decode(frame) {
      const { version, message } = codec.decode(frame);
      const fields = isSpread ? Math.max(version, removedUpTo()) : version;
      return { version, message: withoutRemoved(message, removals, family, { fields, values: 0 }) };
    },
    withValuesOf,
    shown,
  };
}
