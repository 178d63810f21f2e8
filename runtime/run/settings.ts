import { existsSync, readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import type { StateChoice } from "../operations/archive/wanted-state.ts";
import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { withOptionNames } from "../protocol/shared/option-errors.ts";
import { keyFileText } from "../security/keys/key-file-text.ts";
import { readSecretFile } from "../security/keys/secret-file.ts";
import { checkKeys, describe } from "../shared/shell/check-options.ts";
import { REMOVED_SETTINGS } from "../shared/shell/removed-settings.ts";
import { flagOf, type SettingName, settingNames, settingOf } from "./setting-table.ts";
import { booleanOf, checkVariableNames, shellProblem } from "./variables.ts";

/** Values for settings that neither a flag nor a variable gives, written as on a command line. */
export type SettingDefaults = Readonly<Partial<Record<SettingName, string | undefined>>>;

/** The settings of `startService`. A list is one comma-separated string, as on a command line. */
export type SettingValues = Readonly<Partial<Record<SettingName, string | number | boolean | undefined>>>;

/** The setting that gives each option. */
type OptionNames = Readonly<Record<string, SettingName>>;

interface Given {
  readonly text: string;
  /** The flag or variable, for messages. */
  readonly by: string;
}

/**
 * The settings, from flags, or else from variables, or else from defaults. All methods throw `InvalidArgumentError`.
 */
export class Settings {
  readonly asksForHelp: boolean;
  /** `--replay-archive` has no variable, because a server that inherited it would never serve. */
  readonly asksForReplay: boolean;
  /** `--repair-archive`, `--roll-back` and `--accept-loss` have none either. */
  readonly asksForRepair: boolean;
  readonly asksForRollback: boolean;
  readonly acceptsLoss: boolean;
  /** The backup or archive of `--try-upgrade`, which has none either. */
  readonly upgradeSource: string | undefined;
  /** The file of `--export-archive`, and the flags that choose its state. */
  readonly archiveExport: (StateChoice & { readonly path: string }) | undefined;
  /** All variables, including those that are not settings. */
  readonly variables: NodeJS.ProcessEnv;
  /** Warnings about flags and variables that have no effect. They are logged at startup. */
  readonly warnings: string[] = [];
  readonly #given = new Map<SettingName, Given>();
  #defaults: SettingDefaults;
  readonly #named = new WeakSet<Error>();
  #usualName = flagOf;

  constructor(args: readonly string[], environment: NodeJS.ProcessEnv, defaults: SettingDefaults) {
    refuseRemovedFlags(args);
    const flags = parseFlags(args);
    this.asksForHelp = "help" in flags;
    this.asksForReplay = "replay-archive" in flags;
    this.asksForRepair = "repair-archive" in flags;
    this.asksForRollback = "roll-back" in flags;
    this.acceptsLoss = "accept-loss" in flags;
    // Together, these two flags try the rollback on a copy.
    const tasks = TASKS.filter((flag) => flag in flags && !(flag === "roll-back" && "try-upgrade" in flags));
    if (tasks.length > 1) throw new InvalidArgumentError(`--${tasks.join(" and --")} exclude each other`);
    const [source, another] = flags["try-upgrade"] ?? [];
    if (source === "" || another !== undefined)
      throw new InvalidArgumentError("--try-upgrade needs one backup or archive");
    this.upgradeSource = source as string | undefined;
    this.archiveExport = archiveExportIn(flags);
    checkVariableNames(environment);
    this.variables = environment;
    refuseRemovedVariables(this.variables);
    this.#defaults = defaults;
    for (const name of settingNames) {
      const { flag = "" } = settingOf(name);
      const values = flags[flag];
      if (new Set(values).size > 1) this.warnings.push(`--${flag} is given more than once, and only the last counts`);
      const given = values ? { text: `${values.at(-1)}`, by: `--${flag}` } : variableOf(name, this.variables);
      if (given?.text === "") throw new InvalidArgumentError(`${given.by} is empty`);
      if (given === undefined) continue;
      this.#given.set(name, given);
      // `PORT` may belong to the program, so it is checked only where the server uses it.
      const problem = flag === "" || name === "httpPort" ? undefined : shellProblem(given.text);
      // A store that was created under such a name must still open: a directory is accepted if it exists, and a prefix in
      // etcd if it is given by its flag.
      const isMeant = () => existsSync(given.text) || (name === "etcdPrefix" && values !== undefined);
      if (problem !== undefined && !isMeant()) throw this.wrong(name, `but ${problem}`);
    }
  }

  /** Takes the settings from an object instead of flags and variables. Messages call them by `usualName`. */
  static of(
    values: SettingValues,
    defaults: SettingDefaults,
    usualName: (name: SettingName) => string = (name) => `settings.${name}`,
  ): Settings {
    checkKeys(values, settingNames, "settings");
    const settings = new Settings([], {}, defaults);
    settings.#usualName = usualName;
    for (const name of settingNames) {
      const [value, by] = [values[name], settings.nameOf(name)];
      if (value === undefined) continue;
      if (value === "" || !["string", "number", "boolean"].includes(typeof value)) {
        const rule = "it must be a string that is not empty, a number or a boolean";
        throw Object.assign(new InvalidArgumentError(`${by} is ${describe(value)}, ${rule}`), { option: name });
      }
      settings.#given.set(name, { text: String(value), by });
    }
    return settings;
  }

  /** Overrides flags, variables and defaults with these values. `undefined` unsets a setting. */
  override(values: SettingDefaults): void {
    for (const name of settingNames) if (name in values) this.#given.delete(name);
    this.#defaults = { ...this.#defaults, ...values };
  }

  /** Whether the setting is given, and does not come from the defaults. */
  has(name: SettingName): boolean {
    return this.#given.has(name);
  }

  /** The name by which messages ask for a setting: its flag, or its place in the object. */
  usualNameOf(name: SettingName): string {
    return this.#usualName(name);
  }

  /** The flag or variable that has given the setting, or else its usual name. */
  nameOf(name: SettingName): string {
    return this.#given.get(name)?.by ?? this.#usualName(name);
  }

  text(name: SettingName): string | undefined {
    return this.#given.get(name)?.text ?? this.#defaults[name];
  }

  list(name: SettingName): readonly string[] | undefined {
    return this.text(name)
      ?.split(",")
      .map((item) => item.trim())
      .filter((item) => item !== "");
  }

  isOn(name: SettingName): boolean | undefined {
    const text = this.text(name);
    if (text === undefined) return undefined;
    const value = booleanOf(text);
    if (value !== undefined) return value;
    throw this.wrong(name, "it must be true or false");
  }

  /** Whether an address or a place is switched off. */
  isOff(name: SettingName): boolean {
    return this.text(name)?.toLowerCase() === "off";
  }

  number(name: SettingName): number | undefined {
    const text = this.text(name);
    if (text === undefined || WHOLE_NUMBER.test(text)) return text === undefined ? undefined : Number(text);
    throw this.wrong(name, "it must be a whole number");
  }

  numbers(name: SettingName): readonly number[] | undefined {
    const items = this.list(name);
    if (items?.every((item) => WHOLE_NUMBER.test(item)) !== false) return items?.map(Number);
    throw this.wrong(name, "it must be whole numbers with commas between them");
  }

  /** The content of the file that the setting names, and the name that messages use for it. */
  namedFile(name: SettingName): [bytes: Uint8Array, fileName: string] {
    return [readFile(this.text(name) ?? "", this.nameOf(name)), `the file of ${this.nameOf(name)}`];
  }

  /** Like `namedFile`, but refuses a file that other users can read. */
  secretFile(name: SettingName): [bytes: Uint8Array, fileName: string] {
    return [readFile(this.text(name) ?? "", this.nameOf(name), true), `the file of ${this.nameOf(name)}`];
  }

  /** Throws if one of `names` is given without `needed`. */
  require(needed: SettingName, names: readonly SettingName[]): void {
    const stray = this.text(needed) === undefined ? names.find((name) => this.has(name)) : undefined;
    if (stray !== undefined) throw new InvalidArgumentError(`${this.nameOf(stray)} needs ${this.nameOf(needed)}`);
  }

  wrong(name: SettingName, rule: string): InvalidArgumentError {
    const error = new InvalidArgumentError(`${this.nameOf(name)} is ${JSON.stringify(this.text(name))}, ${rule}`);
    this.#named.add(error);
    return Object.assign(error, { option: name });
  }

  /**
   * Runs `step`. If it fails because of an option, the error names the settings instead, as the operator has typed them.
   * `own`: the options that mean another setting in this step than they do for the server.
   */
  async naming<Result>(step: () => Promise<Result>, own: OptionNames = {}): Promise<Result> {
    try {
      return await step();
    } catch (error) {
      // Calls of this method can be nested, and a message must be rewritten only once.
      if (!(error instanceof Error && "option" in error) || this.#named.has(error)) throw error;
      const settings = new Map(Object.entries({ ...OPTIONS, ...own }));
      const { message, stack } = error;
      error.message = withOptionNames(error, String(error.option), (option) => {
        const name = settings.get(option);
        return name && this.nameOf(name);
      });
      // The replacement is a function, because `$` has a special meaning in a replacement string.
      if (stack !== undefined) error.stack = stack.replace(message, () => error.message);
      error.option = settings.get(String(error.option)) ?? error.option;
      this.#named.add(error);
      throw error;
    }
  }
}

/**
 * One secret for a command of `hawser`. The variable wins over its file, because the file may be readable only by the
 * server.
 */
export function secretOf(name: SettingName, environment: NodeJS.ProcessEnv): string | undefined {
  const { variable } = settingOf(name);
  const given = environment[variable] ? variable : `${variable}_FILE`;
  return variableOf(name, { [given]: environment[given] })?.text;
}

function refuseRemovedFlags(args: readonly string[]): void {
  for (const { flag, advice } of REMOVED_SETTINGS) {
    if (flag !== undefined && args.some((argument) => argument.split("=")[0] === flag))
      throw new InvalidArgumentError(`${flag} was removed: ${advice}`);
  }
}

/** A variable that is empty or off asks for what the server does anyway. */
function refuseRemovedVariables(variables: NodeJS.ProcessEnv): void {
  for (const { variable, advice } of REMOVED_SETTINGS) {
    const text = variable === undefined ? "" : (variables[variable] ?? "").trim();
    if (text !== "" && booleanOf(text) !== false) throw new InvalidArgumentError(`${variable} was removed: ${advice}`);
  }
}

function parseFlags(args: readonly string[]): Readonly<Record<string, readonly unknown[] | undefined>> {
  const flags = settingNames.map(settingOf).flatMap(({ flag, value }) => {
    return flag === undefined
      ? []
      : [[flag, { type: value === undefined ? "boolean" : "string", multiple: true }] as const];
  });
  try {
    const options = {
      ...Object.fromEntries(flags),
      help: { type: "boolean", short: "h", multiple: true },
      "repair-archive": { type: "boolean", multiple: true },
      "replay-archive": { type: "boolean", multiple: true },
      "roll-back": { type: "boolean", multiple: true },
      "try-upgrade": { type: "string", multiple: true },
      "export-archive": { type: "string", multiple: true },
      at: { type: "string", multiple: true },
      "accept-end": { type: "boolean", multiple: true },
      chain: { type: "string", multiple: true },
      "accept-loss": { type: "boolean", multiple: true },
    } as const;
    return parseArgs({ args: [...args], options }).values;
  } catch (cause) {
    const [problem] = (cause as Error).message.split(/\.\s/);
    throw new InvalidArgumentError(`${problem}; --help lists the settings`, { cause });
  }
}

function archiveExportIn(flags: ReturnType<typeof parseFlags>): Settings["archiveExport"] {
  const [path, at, chain] = ["export-archive", "at", "chain"].map((flag) => flags[flag]?.at(-1) as string | undefined);
  if (path === "") throw new InvalidArgumentError("--export-archive needs the path of a new file");
  if (path !== undefined) return { path, at, chain, "accept-end": "accept-end" in flags };
  const stray = ["at", "accept-end", "chain"].find((flag) => flag in flags);
  if (stray !== undefined) throw new InvalidArgumentError(`--${stray} needs --export-archive`);
  return undefined;
}

/** An empty variable counts as not set, because that is how unit files and containers unset one. */
function variableOf(name: SettingName, variables: NodeJS.ProcessEnv): Given | undefined {
  const { flag, variable } = settingOf(name);
  const written = variables[variable] ?? "";
  // People choose this password, so quotes and spaces can be part of it.
  const text = name === "etcdPassword" ? written.replace(/\r$/, "") : written.trim();
  if (name !== "etcdPassword" && /^(["']).*\1$/.test(text))
    throw new InvalidArgumentError(
      `${variable} has quotes around its value, which no shell has removed: leave them out`,
    );
  const by = `${variable}_FILE`;
  const path = flag === undefined ? (variables[by] ?? "").trim() : "";
  // Any text is accepted as one of these secrets, so the mistake would show only at a restore, or never.
  const problem = name === "backupKey" || name === "httpJwtSecret" ? shellProblem(text) : undefined;
  if (problem !== undefined)
    throw new InvalidArgumentError(`${variable} cannot be used: ${problem}. The file of ${by} can have any secret`);
  if (path === "") return text === "" ? undefined : { text, by: variable };
  if (text !== "") throw new InvalidArgumentError(`${variable} and ${by} are both set: leave one of them out`);
  return { text: keyFileText(readFile(path, by, true), `the file of ${by}`).replace(/\r?\n$/, ""), by };
}

function readFile(path: string, by: string, isSecret = false): Buffer {
  try {
    return isSecret ? readSecretFile(path, `the file of ${by}`) : readFileSync(path);
  } catch (cause) {
    if (cause instanceof InvalidArgumentError) throw cause;
    // The path is not shown, because it may be the secret itself.
    const { code } = cause as NodeJS.ErrnoException;
    throw new InvalidArgumentError(`the file of ${by} cannot be read (${code})`, { cause });
  }
}

const TASKS = ["roll-back", "replay-archive", "repair-archive", "export-archive", "try-upgrade"];
const OPTIONS: OptionNames = {
  acceptDealers: "acceptDealers",
  address: "address",
  admitAnonymous: "admitAnonymous",
  "continuousBackup.to": "backupTo",
  "continuousBackup.owner": "backupOwner",
  "continuousBackup.key": "backupKey",
  "continuousBackup.keepDays": "backupKeepDays",
  curve: "curveKeys",
  "curve.otherKeys": "curveOtherKeys",
  insecure: "insecure",
  members: "members",
  mustExist: "mustExist",
  prefix: "etcdPrefix",
  endpoints: "etcd",
  electionTimeoutMs: "electionTimeoutMs",
  storageQuotaBytes: "etcdQuotaBytes",
  snapshots: "snapshots",
  "snapshots.address": "snapshotsAddress",
  "snapshots.tls": "snapshotsCert",
  "snapshots.listen": "snapshotsListen",
  logFormatMax: "logFormatMax",
  acceptDivergence: "acceptDivergence",
  refuseEntries: "refuseEntries",
  skipCalls: "skipCalls",
  stateStorage: "stateStorage",
  origins: "httpOrigins",
};

const WHOLE_NUMBER = /^\d{1,15}$/;
