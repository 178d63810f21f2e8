import type { Preparation } from "./dev-store.ts";
import type { Purpose } from "./loop-core.ts";
import type { Previous } from "./previous-stores.ts";
import type { Program } from "./program.ts";

/** The messages from `hawser dev` to one of its processes. */
export type ServerRequest =
  | LoadRequest
  | { readonly type: "start"; readonly purpose: Purpose; readonly acceptsLoss: boolean }
  | { readonly type: "stop" };

export interface LoadRequest {
  readonly type: "load";
  readonly program: Program;
  readonly args: readonly string[];
  /** The operator's token for the admin endpoint. */
  readonly token: string;
  readonly inspect: boolean;
  readonly onlyReplays: boolean;
}

/** What such a process answers. */
export type ServerNotice =
  /** `ignored`: the flags and variables that name another store. */
  | { readonly type: "loaded"; readonly ignored: readonly string[] }
  | Preparation
  | { readonly type: "refusesEntry"; readonly index: number }
  | Serving
  | { readonly type: "alive" };

export interface Serving {
  readonly type: "serving";
  readonly address: string;
  readonly httpAddress: string | undefined;
  readonly adminAddress: string | undefined;
  readonly previous: Previous | undefined;
}
