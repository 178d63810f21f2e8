/**
 * The floor: version 1 of the protocol by hand, with the generated codec's bytes and checks. Its errors name no field, it knows no
 * other version, and it is not safe against a getter that encodes.
 */
import type { Library } from "../library.ts";
import { decodeBatch, decodeClient, decodeServer } from "./handwritten/decode.ts";
import { encodeBatch, encodeClient, encodeServer } from "./handwritten/encode.ts";
import { hawser } from "./hawser.ts";

export const handwritten: Library = {
  client: { ...hawser.client, encode: encodeClient, decode: decodeClient },
  server: { ...hawser.server, encode: encodeServer, decode: decodeServer },
  batch: { ...hawser.batch, encode: encodeBatch, decode: decodeBatch },
  ownsResult: true,
};
