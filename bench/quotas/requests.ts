import type { TransportName } from "../show/quotas.ts";

/** A tenant sends commands from `begin` until `end`. */
export type TenantRequest = { readonly kind: "begin"; readonly transport: TransportName } | { readonly kind: "end" };

export interface TenantAnswers {
  readonly begin: null;
  readonly end: TenantTurn;
}

export interface TenantTurn {
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly servedPerSecond: number;
  readonly refusedPerSecond: number;
}

export type RequestToServer = { readonly kind: "httpPort" };

export interface ServerAnswers {
  readonly httpPort: number;
}
