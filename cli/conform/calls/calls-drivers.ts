import type { CallsDriver } from "../../../codegen/drivers/calls-driver.ts";
import { goCallsDriver } from "../../../codegen/drivers/go/go-calls-driver.ts";
import { javaCallsDriver } from "../../../codegen/drivers/java/java-calls-driver.ts";
import { pythonCallsDriver } from "../../../codegen/drivers/python/python-calls-driver.ts";
import type { LanguageName } from "../languages.ts";

/** TypeScript needs none, because its adapter runs in this process. */
export const callsDrivers: Readonly<Partial<Record<LanguageName, CallsDriver>>> = {
  python: pythonCallsDriver,
  go: goCallsDriver,
  java: javaCallsDriver,
};
