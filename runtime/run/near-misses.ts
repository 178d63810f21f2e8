import { InvalidArgumentError } from "../protocol/shared/errors.ts";
import { CLUSTER_SETTINGS } from "./membership.ts";
import { DEFAULTS, type ProgramOptions, servesHttp } from "./options.ts";
import { settingsReplacedBy } from "./own-engine.ts";
import { type SettingName, settingOf } from "./setting-table.ts";
import type { Settings } from "./settings.ts";
import { RESTRICTIONS, settingNear } from "./variables.ts";

/**
 * Throws `InvalidArgumentError` if a variable's name is close to that of a setting, and the setting is not given in another
 * way. A name that the program or its machine is likely to use for other purposes only gets a warning, unless
 * ignoring it would admit callers that the operator means to refuse.
 */
export function checkNearMisses(settings: Settings, program: ProgramOptions): void {
  for (const [variable, value = ""] of Object.entries(settings.variables)) {
    const name = value.trim() === "" ? undefined : settingNear(variable);
    if (name === undefined || !applies(name, settings, program)) continue;
    const { flag, variable: usual } = settingOf(name);
    const right = flag === undefined && /_FILE$/i.test(variable) ? `${usual}_FILE` : usual;
    if (settings.has(name) || right in settings.variables) continue;
    // The program has read the variable itself, and passed it on as a default.
    const standard = settings.text(name);
    if (standard === value) continue;
    const problem = `${variable} is not a setting: write ${right}. If it has another purpose, set ${right} to an empty value`;
    if (RESTRICTIONS.includes(name)) throw new InvalidArgumentError(problem);
    const isOfBackupScript = name === "backupTo" && /^BACKUP(?!_?T)/i.test(variable);
    const isCommon = COMMON_WORDS.includes(name) || isOfBackupScript;
    // The program may have made its own default from the variable, as by reading its file.
    if (standard !== DEFAULTS[name] || (isCommon && !/^HAWSER_/i.test(variable))) settings.warnings.push(problem);
    else throw new InvalidArgumentError(problem);
  }
}

/** Whether the setting would have an effect on this server. */
function applies(name: SettingName, settings: Settings, program: ProgramOptions): boolean {
  if (settingsReplacedBy(program.engine).includes(name)) return false;
  if (name === "etcdPassword") return settings.text("etcdUser") !== undefined;
  if (CLUSTER_SETTINGS.includes(name)) return settings.text("etcd") !== undefined || program.engine !== undefined;
  if (name === "data") return settings.text("etcd") === undefined;
  if (name === "backupKey" || name === "backupKeepDays") return settings.text("backupTo") !== undefined;
  if (name === "adminCert" || name === "adminKey") return /^https:/.test(settings.text("adminAddress") ?? "");
  if (name === "adminToken" || name === "operatorToken") return !settings.isOff("adminAddress");
  if ((name === "httpUsers" || name.startsWith("httpJwt")) && program.user !== undefined) return false;
  return !name.startsWith("http") || (servesHttp(program) && !settings.isOff("httpAddress"));
}

/** Settings with common names: many programs have `DATA_DIR`, `LOGLEVEL` or `JWT_SECRET`. */
const COMMON_WORDS: readonly SettingName[] = [
  "address",
  "data",
  "httpJwtSecret",
  "httpLog",
  "httpPort",
  "idempotencyKeptMs",
  "logLevel",
  "shutdownDelayMs",
];
