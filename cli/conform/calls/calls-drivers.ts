import type { CallsDriver } from "../../../codegen/drivers/calls-driver.ts";
import type { LanguageName } from "../languages.ts";

/** TypeScript needs none, because its adapter runs in this process. */
export const callsDrivers: Readonly<Partial<Record<LanguageName, CallsDriver>>> = {};
