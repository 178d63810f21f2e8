import { runtimeSource } from "../../runtime-source.ts";

/** The files of the runtime, without `call_` and `.go`. A package gets those of the links that it can use. */
export const callRuntimeFiles: Readonly<Record<"core" | "stream" | "zeromq", readonly string[]>> = {
  core: `alarms clone errors link monitor options table client client_connection client_methods client_queue
    client_receive client_send client_states client_versions server server_peer session session_end session_handlers
    session_uploads`.split(/\s+/),
  stream: ["network", "stream", "unfinished"],
  zeromq: ["dealer", "router", "socket"],
};

export function callRuntimeSource(file: string): string {
  return runtimeSource(`go/runtime/call_${file}.go`);
}

/** Matches each name that the runtime declares in the package. */
export const callRuntimeName: RegExp = /\b[Cc]all[A-Z]\w*/g;

let names: ReadonlySet<string> | undefined;

export function callRuntimeNames(): ReadonlySet<string> {
  names ??= new Set(
    Object.values(callRuntimeFiles)
      .flat()
      .flatMap((file) => callRuntimeSource(file).match(callRuntimeName) ?? []),
  );
  return names;
}
