import { InvalidArgumentError } from "../../protocol/shared/errors.ts";

/** The values of `iss` that one provider signs with its keys. */
export class Issuers {
  /** The issuers as the setting spells them. */
  readonly names: readonly string[];
  readonly #exact: ReadonlySet<string>;
  readonly #templates: readonly string[];

  /** `text`: the value of the setting `setting`. Throws `InvalidArgumentError` for an issuer that no token can have. */
  constructor(text: string, setting: string) {
    const items = text.split(",").map((item) => item.trim());
    // One issuer may have commas of its own, as `CN=login,O=Acme` and `Acme, Inc.` do.
    const isList = items.slice(1).some(isUrl) || isUrl(text) || !/[\s=]/.test(text);
    this.names = isList ? items.filter((item) => item !== "") : [text];
    if (this.names.length === 0) throw new InvalidArgumentError(`${setting} names no issuer`);
    for (const name of this.names) {
      const problem = isUrl(name)
        ? MISTAKES.find(([pattern]) => pattern.test(name.replaceAll(TENANT, "t")))
        : undefined;
      if (problem !== undefined)
        throw new InvalidArgumentError(
          `${setting} has ${JSON.stringify(name)}, which cannot be a token's iss: ${problem[1]}`,
        );
    }
    this.#templates = this.names.filter((name) => name.includes(TENANT)).map(withoutSlash);
    this.#exact = new Set([text, ...this.names].filter((name) => !name.includes(TENANT)).map(withoutSlash));
  }

  /** Whether all issuers contain `{tenantid}`. */
  get needTid(): boolean {
    return this.#exact.size === 0;
  }

  /** Whether this issuer is named in full. */
  has(iss: unknown): boolean {
    return typeof iss === "string" && this.#exact.has(withoutSlash(iss));
  }

  /** The tenant, if the issuer is one with `{tenantid}`, filled in from the same token's `tid`. */
  tenantOf({ iss, tid }: Readonly<Record<string, unknown>>): string | undefined {
    if (typeof iss !== "string" || typeof tid !== "string" || !/^[\w-]+$/.test(tid)) return undefined;
    return this.#templates.some((name) => name.replaceAll(TENANT, tid) === withoutSlash(iss)) ? tid : undefined;
  }

  /**
   * Why a token whose issuer is named in full could be mistaken for one of another tenant; `undefined` if it cannot.
   * `keyIssuer`: the `issuer` of the key that has signed it.
   */
  problemBesideTenants(
    payload: Readonly<Record<string, unknown>>,
    subject: string,
    keyIssuer: string | undefined,
  ): string | undefined {
    if (this.#templates.length === 0) return undefined;
    const iss = withoutSlash(String(payload["iss"]));
    const tenant = iss.split(/[^\w-]/).find((tid) => this.tenantOf({ iss, tid }) !== undefined);
    if (tenant !== undefined && payload["tid"] !== tenant) return `its tid is not ${tenant}, which its iss names`;
    if (!signsForTenant(keyIssuer, tenant ?? iss) && withoutSlash(keyIssuer ?? "") !== iss)
      return "its key signs only for another issuer";
    return /^[\w-]+\//.test(subject) ? "its subject looks like that of a user of another tenant" : undefined;
  }

  /** An issuer that both providers have. */
  sharedWith(other: Issuers): string | undefined {
    return this.names.find((name) => other.has(name) || other.#templates.includes(withoutSlash(name)));
  }
}

/** Entra lists the keys of all tenants together. A key that signs for only one has that tenant's issuer. */
export function signsForTenant(keyIssuer: string | undefined, tenant: string): boolean {
  return keyIssuer === undefined || keyIssuer.includes(TENANT) || keyIssuer.split("/").includes(tenant);
}

export function isUrl(text: string): boolean {
  return /^https?:\/\//i.test(text);
}

/** Removes a trailing slash, because providers differ in whether they write one, and few people notice. */
function withoutSlash(issuer: string): string {
  return issuer.replace(/\/$/, "");
}

const TENANT = "{tenantid}";

const MISTAKES: readonly (readonly [pattern: RegExp, advice: string])[] = [
  [/[\s;|]https?:\/\//i, "put commas between several issuers"],
  [/[{}<>*]/, `the only placeholder is ${TENANT}`],
  [/\/\.well-known\/(openid-configuration|jwks\.json)$/, "leave out /.well-known and what follows it"],
  [
    /^https:\/\/(login\.microsoftonline\.com|sts\.windows\.net)\/(common|organizations|consumers)(\/|$)/,
    `write the id of one tenant, or ${TENANT} for all`,
  ],
];
