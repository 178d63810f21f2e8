/** Entry point `hawser/run`: one call that runs a server in production, with its settings from flags and environment. */
export type { FindUser, Visitor, WebSocketUser } from "../access/visitor.ts";
export type { OptionsFromSettings, RunOptions } from "./options.ts";
export { type RunningService, runService } from "./run-service.ts";
export type { SettingName } from "./setting-table.ts";
export type { SettingDefaults } from "./settings.ts";
