import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { checkKeys } from "../../shared/shell/check-options.ts";
import { parseJsonObject } from "../json-file.ts";
import { DEFAULTS } from "../options.ts";
import type { SettingName } from "../setting-table.ts";
import { Settings } from "../settings.ts";
import { isObject } from "./token-values.ts";

/**
 * One source of JWTs. Each property is written like the setting that it names, so a list is one comma-separated string.
 */
export interface JwtProvider {
  /** `HTTP_JWT_KEYS`: the URL of a JWKS, or a file with public keys. */
  readonly keys?: string | undefined;
  /** `HAWSER_JWT_SECRET`: a shared secret, in place of `keys`. */
  readonly secret?: string | undefined;
  /** `HTTP_JWT_ISSUER`: the values of `iss` that these keys sign. Required. */
  readonly issuer?: string | undefined;
  /** `HTTP_JWT_AUDIENCE`: a token needs one of these in its `aud`. Required. */
  readonly audience?: string | undefined;
  /** `HTTP_JWT_REQUIRE`: what else a token must have or lack, such as `header.typ=at+jwt,!act`. */
  readonly require?: string | undefined;
  /** `HTTP_JWT_CLAIMS`: where a token has `sub`, `aud` and the claims of the schema. */
  readonly claims?: string | undefined;
  /** `HTTP_JWT_TOLERANCE_MS`: how far the provider's clock may differ from this machine's. Default: 5,000. */
  readonly toleranceMs?: number | undefined;
  /** `HTTP_JWT_PLAIN_KEYS`: whether `keys` may be an `http://` URL of another machine. Default: false. */
  readonly plainKeys?: boolean | undefined;
}

/** The settings of each provider, by its name. The provider whose users have no prefix has the empty name. */
export type Providers = ReadonlyMap<string, Settings>;

/** Reads a JSON object with a `JwtProvider` for each name. Throws `InvalidArgumentError`. */
export function parseProviders(bytes: Uint8Array, fileName: string): Providers {
  const example = '{"staff": {"keys": "https://…", "issuer": "https://…", "audience": "shop"}}';
  return namedProviders(parseJsonObject(bytes, fileName, example), fileName);
}

/** `what` names the object. Throws `InvalidArgumentError`. */
export function namedProviders(given: unknown, what: string): Providers {
  if (!isObject(given) || Object.keys(given).length === 0)
    throw new InvalidArgumentError(`${what} must be an object with at least one provider`);
  const entries = Object.entries(given).map(([name, provider]) => {
    // The name `sha256` is reserved, because long subjects become `sha256:…`.
    if (!/^[a-z][a-z\d-]{0,31}$/.test(name) || name === "sha256") {
      const rule = "a name has up to 32 small letters, digits and dashes, begins with a letter, and is not sha256";
      throw new InvalidArgumentError(`${what} has the provider ${JSON.stringify(name)}, but ${rule}`);
    }
    checkKeys(provider as object, [...PROPERTIES.values()], `${name} in ${what}`);
    return [name, settingsOfProvider(provider as JwtProvider, (property) => `${name}.${property} in ${what}`)] as const;
  });
  return new Map(entries);
}

/** `nameOf` names a property in messages. Throws `InvalidArgumentError`. */
export function settingsOfProvider(provider: JwtProvider, nameOf: (property: string) => string): Settings {
  const values = Object.fromEntries([...PROPERTIES].map(([setting, property]) => [setting, provider[property]]));
  return Settings.of(values, DEFAULTS, (setting) => nameOf(PROPERTIES.get(setting) ?? setting));
}

/** The settings that belong to one provider. */
export const PROPERTIES: ReadonlyMap<SettingName, keyof JwtProvider> = new Map([
  ["httpJwtKeys", "keys"],
  ["httpJwtSecret", "secret"],
  ["httpJwtIssuer", "issuer"],
  ["httpJwtAudience", "audience"],
  ["httpJwtRequire", "require"],
  ["httpJwtClaims", "claims"],
  ["httpJwtToleranceMs", "toleranceMs"],
  ["httpJwtPlainKeys", "plainKeys"],
]);
