import { readFileSync } from "node:fs";
import { InvalidArgumentError } from "../../runtime/protocol/shared/errors.ts";
import { secretOf } from "../../runtime/run/settings.ts";
import { booleanOf } from "../../runtime/run/variables.ts";
import { keyFileText } from "../../runtime/security/keys/key-file-text.ts";
import { readSecretFile } from "../../runtime/security/keys/secret-file.ts";
import { leavesMachineInClearText } from "../../runtime/shared/shell/clear-text.ts";
import type { EtcdEngineOptions } from "../../runtime/storage/engine/etcd/options.ts";
import { CommandError } from "../command.ts";
import { asCommandError } from "../describe.ts";

/** The options of the command line that select a store, for `parseOptions`. */
export const storeOptions = {
  data: { type: "string" },
  etcd: { type: "string", multiple: true },
  prefix: { type: "string" },
  cacert: { type: "string" },
  cert: { type: "string" },
  key: { type: "string" },
  user: { type: "string" },
  "password-file": { type: "string" },
} as const;

/** The lines of a command's help for `storeOptions`. */
export const storeUsage = `  --data DIR              a data directory of one machine
  --etcd URL,URL          the endpoints of etcd, such as https://10.0.0.1:2379
  --prefix PREFIX         the prefix of the service's keys in etcd. Default: hawser/
  --cacert FILE           the authority that has signed etcd's certificates
  --cert FILE --key FILE  the certificate to show to etcd, and its key
  --user NAME             a user of etcd. Its password is in ETCD_PASSWORD, or in --password-file FILE`;

type StoreValues = { readonly etcd?: readonly string[] | undefined } & {
  readonly [Name in Exclude<keyof typeof storeOptions, "etcd">]?: string | undefined;
};

export type SelectedStore =
  | { readonly kind: "directory"; readonly directory: string }
  | {
      readonly kind: "etcd";
      readonly options: Pick<EtcdEngineOptions, "endpoints" | "prefix" | "tls" | "insecure" | "username" | "password">;
    };

/** The store that the options select, if any. Throws a CommandError if they contradict each other. */
export function selectedStore(values: StoreValues): SelectedStore | undefined {
  const { data, etcd, prefix, user: username } = values;
  if (etcd === undefined) {
    const stray = ETCD_ONLY.find((name) => values[name] !== undefined);
    if (stray !== undefined) throw new CommandError(`--${stray} needs --etcd`);
    if (data === "") throw new CommandError("--data is empty, it must be the path of a directory");
    return data === undefined ? undefined : { kind: "directory", directory: data };
  }
  if (data !== undefined) throw new CommandError("give either --data or --etcd, not both");
  const endpoints = etcd.flatMap((list) => list.split(",")).map((endpoint) => endpoint.trim());
  for (const endpoint of endpoints) if (URL.canParse(endpoint)) refuseClearText(new URL(endpoint), "the log");
  const [ca, cert] = (["cacert", "cert"] as const).map((name) => fileOf(name, values[name]));
  const key = fileOf("key", values.key, true);
  const hasTls = ca !== undefined || cert !== undefined || key !== undefined;
  const tls = hasTls ? { ca, cert, key } : undefined;
  return {
    kind: "etcd",
    options: { endpoints, prefix, tls, insecure: isInsecure(), username, password: passwordOf(values) },
  };
}

/** Whether the server's variable allows links to other machines without TLS. */
export function isInsecure(): boolean {
  return booleanOf((process.env["INSECURE"] ?? "").trim()) === true;
}

/** Throws a CommandError if `what` would reach another machine without TLS. */
export function refuseClearText(url: URL, what: string): void {
  if (!leavesMachineInClearText(url) || isInsecure()) return;
  const cure = "use https:// or a tunnel to this machine, or set INSECURE=1";
  throw new CommandError(`${url.origin} is another machine, so ${what} would travel in clear text: ${cure}`);
}

function passwordOf({ user, "password-file": path }: StoreValues): string | undefined {
  if (user === undefined) {
    if (path !== undefined) throw new CommandError("--password-file needs --user");
    return undefined;
  }
  const password = secretIn("password-file", path) ?? process.env["ETCD_PASSWORD"];
  if (password === undefined)
    throw new CommandError("--user needs a password: set ETCD_PASSWORD, or give --password-file");
  return password;
}

/** The text of a file with one secret, without the line break that editors add. */
export function secretIn(option: string, path: string | undefined): string | undefined {
  return fileOf(option, path, true)?.replace(/\r?\n$/, "");
}

/** The text of the file that an option names. Throws a CommandError. */
export function fileOf(option: string, path: string | undefined, isSecret = false): string | undefined {
  if (path === undefined) return undefined;
  try {
    const name = `the file of --${option}`;
    return keyFileText(isSecret ? readSecretFile(path, name) : readFileSync(path), name);
  } catch (error) {
    if (error instanceof InvalidArgumentError) throw asCommandError(error);
    // The path is not shown, because it may be the secret itself.
    const code = error instanceof Error && "code" in error ? String(error.code) : "unknown error";
    throw new CommandError(`the file of --${option} cannot be read (${code})`, { cause: error });
  }
}

const ETCD_ONLY = ["prefix", "cacert", "cert", "key", "user", "password-file"] as const;

/**
 * Reads a secret from the same variables as a server does, so that one settings file serves both the server and this
 * command.
 */
export function secretOfServer(name: Parameters<typeof secretOf>[0]): string | undefined {
  try {
    return secretOf(name, process.env);
  } catch (error) {
    throw asCommandError(error);
  }
}
