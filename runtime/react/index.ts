/** Entry point `hawser/react`: hooks for a client and its watches, for React 18 and 19. */
export type { ConnectionState, ConnectionStatus } from "./connection.ts";
export { type ClientProviderProps, createHooks, type Hooks, type HooksOptions, type UseWatchOptions } from "./hooks.ts";
export type { WatchState } from "./shared-watches.ts";
