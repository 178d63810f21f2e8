import type { Shape } from "../show/calls.ts";

/** Requests of the benchmark to its processes. Servers take only `cpu`. */
export type CallsRequest = { readonly kind: "cpu" } | { readonly kind: "lists" } | Turn;

/** Makes calls of one shape, until there are `answers` or until `durationMs` has passed. */
export interface Turn {
  readonly kind: "turn";
  readonly shape: Shape;
  readonly until: { readonly answers: number } | { readonly durationMs: number };
}

export interface CallsAnswers {
  /** The processor time of all threads in microseconds. */
  readonly cpu: number;
  /** Whether the stack has calls with several answers. */
  readonly lists: boolean;
  readonly turn: TurnMeasurements;
}

export interface TurnMeasurements {
  readonly answers: number;
  readonly elapsedMs: number;
  readonly cpuUs: number;
}

export function cpuUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}
