import type { CallsDriver } from "../../../codegen/drivers/calls-driver.ts";
import { pythonCallsDriver } from "../../../codegen/drivers/python/python-calls-driver.ts";
import type { LanguageName } from "../languages.ts";

/** TypeScript needs none, because its adapter runs in this process. */
export const callsDrivers: Readonly<Partial<Record<LanguageName, CallsDriver>>> = { python: pythonCallsDriver };
