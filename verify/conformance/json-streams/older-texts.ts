import { type CheckedSchema, checkedSchema } from "../codecs/schemas.ts";

export const olderSchema = (): CheckedSchema => checkedSchema("verify/conformance/json-streams/older-messages.yaml", 0);

/**
 * JSON texts of messages that only one version can express, each with the code and path of its refusal if it has one.
 */
export const olderTexts: readonly (readonly [text: string, refusal?: string])[] = [
  ['{"type":"Place","isExpress":true}'],
  ['{"type":"Place","isExpress":true,"fee":1}'],
  ['{"type":"Place","isExpress":false,"fee":1}', "ERR_WIRE_INVALID_VALUE Place.fee"],
  ['{"type":"Choose","option":{"unknown":1,"bytes":""}}', "ERR_WIRE_OUT_OF_RANGE Choose.option.unknown"],
  ['{"type":"Choose","option":{"unknown":2,"bytes":""}}'],
  ['{"type":"Choose","option":{"unknown":3,"bytes":""}}'],
  ['{"type":"Unlisted","tag":2,"bytes":""}', "ERR_WIRE_INVALID_VALUE frame.tag"],
  ['{"type":"Unlisted","tag":3,"bytes":""}'],
  ['{"type":"Unlisted","tag":4,"bytes":""}'],
];
