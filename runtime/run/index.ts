/** Entry point `hawser/run`: one call that runs a server in production, as the job of its process or as a part of a program. */
export type { FindUser, Visitor, WebSocketUser } from "../security/access/visitor.ts";
export { asCaller, type CallerClient, type CallerOptions } from "../service/app/as-caller.ts";
export type { AppOptions } from "../service/app/options.ts";
export type { EngineFactory, EngineSettings } from "./engine-factory.ts";
export type { JwtProvider } from "./jwt/providers.ts";
export { type JwtUsers, type JwtUsersOptions, jwtUsers } from "./jwt-users.ts";
export type { OptionsFromSettings, RunOptions, StartServiceOptions } from "./options.ts";
export { runService } from "./run-service.ts";
export type { SettingName } from "./setting-table.ts";
export type { SettingDefaults, SettingValues } from "./settings.ts";
export { type RunningService, type StartedService, startService } from "./start-service.ts";
