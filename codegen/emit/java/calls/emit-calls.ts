import { runtimeSource } from "../../runtime-source.ts";
import type { CallFile } from "./call-file.ts";
import { type CallNames, callRuntimeClasses } from "./call-names.ts";
import type { CallTypes } from "./call-types.ts";
import { emitClient } from "./emit-client.ts";
import { emitHandlers, emitServer, emitZeromq } from "./emit-server.ts";
import { emitTable } from "./emit-table.ts";

/** The generated classes of all families that ask, by their names. */
export function callClasses(all: CallTypes, hasZeromq: boolean): ReadonlyMap<string, CallFile> {
  const classes = new Map<string, CallFile>();
  for (const calls of all.families) {
    classes.set(all.names.ofFamily(calls, "Client"), emitClient(all, calls));
    classes.set(all.names.ofFamily(calls, "Handlers"), emitHandlers(all, calls));
    classes.set(all.names.ofFamily(calls, "Server"), emitServer(all, calls));
    classes.set(all.names.ofFamily(calls, "Calls"), emitTable(all, calls));
    if (hasZeromq) classes.set(all.names.ofFamily(calls, "Zeromq"), emitZeromq(all, calls));
  }
  return classes;
}

/** The sources of the runtime of calls, by the names that they have in this package. */
export function callRuntime(names: CallNames): ReadonlyMap<string, string> {
  const ownNames = new RegExp(`\\b(?:${callRuntimeClasses.join("|")})\\b`, "g");
  const hidden = languageClasses.filter((name) => names.hides(name));
  return new Map(
    callRuntimeClasses.map((name) => {
      const source = runtimeSource(`java/runtime/calls/${name}.java`).replaceAll(ownNames, (own) => names.runtime(own));
      const imports = hidden.map((type) => `\nimport java.lang.${type};`).join("");
      return [names.runtime(name), source.replace(/^package .*\n/, (line) => line + imports + (imports && "\n"))];
    }),
  );
}

/** The runtime takes these from `java.lang`, and a schema may have types of the same names. An import comes first. */
const languageClasses =
  "AutoCloseable Class Error Exception FunctionalInterface InterruptedException Iterable Runnable Runtime ScopedValue Thread Throwable Void".split(
    " ",
  );
