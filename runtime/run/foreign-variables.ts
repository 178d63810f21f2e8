import { migratorOf } from "../protocol/replicated/migrator.ts";
import type { StateMachine } from "../protocol/replicated/state-machine.ts";
import { rulesOf } from "../release/rules.ts";
import { type SettingName, settingOf } from "./setting-table.ts";
import type { Settings } from "./settings.ts";

/**
 * A program for hawser 0.3.0 may have its own variable under the name of a later setting, such as `STATE_STORAGE=redis`.
 * Such a value gets a warning instead of stopping the start. Strict services are newer than these settings, so they refuse it.
 */
export function ignoreForeignVariables(settings: Settings, stateMachine: StateMachine): void {
  for (const [name, form] of LATER_VARIABLES) {
    const { variable } = settingOf(name);
    const value = settings.text(name) ?? "";
    // Only a service can keep its state on disk.
    const isForOther = name === "stateStorage" && value === "disk" && migratorOf(stateMachine) === undefined;
    if (settings.nameOf(name) !== variable || (form.test(value) && !isForOther)) continue;
    if (rulesOf(migratorOf(stateMachine)).has("ownVariables")) return;
    settings.ignore(name);
    // The value is not shown, because it may be a URL with a password.
    settings.warnings.push(`${variable} is ignored, because its value does not fit that setting; --help describes it`);
  }
}

/** The form of values that are meant for hawser. Whether they are valid is checked where they are used. */
const LATER_VARIABLES: readonly (readonly [SettingName, RegExp])[] = [
  ["stateStorage", /^(memory|disk)$/i],
  ["skipCalls", /@\d/],
];
