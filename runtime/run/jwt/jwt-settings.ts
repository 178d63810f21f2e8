import type * as Jose from "jose";
import { InvalidArgumentError } from "../../protocol/shared/errors.ts";
import { leavesMachineInClearText } from "../../shared/shell/clear-text.ts";
import { packageError } from "../../shared/shell/optional-package.ts";
import type { Logger } from "../../shared/telemetry/logging.ts";
import type { ClaimsType } from "../claims-type.ts";
import type { SettingName } from "../setting-table.ts";
import type { Settings } from "../settings.ts";
import { ClaimMapping } from "./claim-mapping.ts";
import { Issuers, isUrl } from "./issuers.ts";
import type { JwtRules } from "./jwt-verifier.ts";
import { FileKeys, type KeySource, ProviderKeys } from "./key-sources.ts";
import { PROPERTIES } from "./providers.ts";
import { parseRequirements, withDefaults } from "./requirements.ts";
import { secretKey } from "./signing-keys.ts";

/** The setting that gives the keys for JWTs, if one does. Throws `InvalidArgumentError`. */
export function jwtKeysSetting(settings: Settings): SettingName | undefined {
  const [name, other] = (["httpJwtKeys", "httpJwtSecret"] as const).filter((one) => settings.text(one) !== undefined);
  if (name === undefined) settings.require("httpJwtKeys", [...PROPERTIES.keys()]);
  if (name === undefined || other === undefined) return name;
  throw new InvalidArgumentError(`${settings.nameOf(name)} and ${settings.nameOf(other)} are both set: leave one out`);
}

/** The rules of the provider `name`. No keys are read or fetched yet. Throws `InvalidArgumentError`. */
export function jwtRulesOf(settings: Settings, name: string, type: ClaimsType | undefined, logger: Logger): JwtRules {
  const keys = jwtKeysSetting(settings);
  if (keys === undefined) throw new InvalidArgumentError(`${settings.nameOf("httpJwtKeys")} is missing`);
  const [issuer, audiences = []] = [settings.text("httpJwtIssuer"), settings.list("httpJwtAudience")];
  if (issuer === undefined || audiences.length === 0) {
    const needed = `${settings.nameOf("httpJwtIssuer")} and ${settings.nameOf("httpJwtAudience")}`;
    const why = "a provider signs the tokens of other applications with the same keys";
    throw new InvalidArgumentError(`${settings.nameOf(keys)} needs ${needed}, because ${why}`);
  }
  const mapping = new ClaimMapping(settings.list("httpJwtClaims") ?? [], settings.nameOf("httpJwtClaims"), type);
  const issuers = new Issuers(issuer, settings.nameOf("httpJwtIssuer"));
  const needed = ["exp", mapping.pathOf("sub"), mapping.pathOf("aud"), ...mapping.neededPaths];
  if (issuers.needTid) needed.push("tid");
  const [required = [], setting] = [settings.list("httpJwtRequire"), settings.nameOf("httpJwtRequire")];
  const requirements = withDefaults(parseRequirements(required, setting, needed), audiences);
  return {
    prefix: name === "" ? "" : `${name}:`,
    issuers,
    audiences,
    requirements,
    toleranceMs: settings.number("httpJwtToleranceMs") ?? 0,
    mapping,
    source: keys === "httpJwtSecret" ? secretSource(settings) : publicSource(settings, logger),
  };
}

/** Rejects with `InvalidArgumentError`. `neededBy`: the name of a setting. */
export async function loadJose(neededBy: string): Promise<typeof Jose> {
  try {
    return await import("jose");
  } catch (cause) {
    throw packageError("jose", neededBy, cause);
  }
}

function secretSource(settings: Settings): KeySource {
  const [secret = "", name] = [settings.text("httpJwtSecret"), settings.nameOf("httpJwtSecret")];
  // A public key must not serve as the secret, because everybody could then sign tokens.
  if (/-----BEGIN |"kty"/.test(secret))
    throw new InvalidArgumentError(
      `${name} has a key and no secret: name its file in ${settings.nameOf("httpJwtKeys")}`,
    );
  if (Buffer.byteLength(secret) < SECRET_BYTES_MIN)
    throw new InvalidArgumentError(
      `${name} must have ${SECRET_BYTES_MIN} bytes or more: make one with openssl rand -hex 32`,
    );
  return { keys: [secretKey(secret)] };
}

function publicSource(settings: Settings, logger: Logger): KeySource {
  const [text = "", name] = [settings.text("httpJwtKeys"), settings.nameOf("httpJwtKeys")];
  if (!isUrl(text)) return new FileKeys();
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.username !== "" || url.password !== "")
    throw new InvalidArgumentError(`${name} must be a file, or a URL without a user and a password`);
  const advice = WRONG_URLS.find(([pattern]) => pattern.test(text))?.[1];
  if (advice !== undefined) throw settings.wrong("httpJwtKeys", advice);
  if (leavesMachineInClearText(url)) {
    const risk = "anybody on the way could replace the keys";
    if (!settings.isOn("httpJwtPlainKeys"))
      throw settings.wrong("httpJwtKeys", `${risk}: use https://, or set ${settings.nameOf("httpJwtPlainKeys")}`);
    logger.warn({ event: "jwtKeysPlain" }, `the keys of ${name} come without TLS, so ${risk}`);
  }
  return new ProviderKeys(url, name, logger);
}

const WRONG_URLS: readonly (readonly [pattern: RegExp, advice: string])[] = [
  [/^[^?]*[\s,;]https?:\/\//i, "but it must be one URL: name each further provider in HTTP_JWT_PROVIDERS"],
  [/\{tenantid\}/, "but only an issuer can have {tenantid}: Entra has the keys of all tenants under common"],
  [/\/\.well-known\/openid-configuration$/, "which is a provider's configuration: give the URL in its jwks_uri"],
];

/** RFC 7518, section 3.2. */
const SECRET_BYTES_MIN = 32;
