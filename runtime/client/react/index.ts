/** Entry point `hawser/react`: hooks for a client, its watches and its commands, for React 18 and 19. */
export type { WatchState } from "../watches.ts";
export type { ConnectionState, ConnectionStatus } from "./connection.ts";
export { type ClientProviderProps, createHooks, type Hooks, type HooksOptions, type UseWatchOptions } from "./hooks.ts";
export { type UrlProviderProps, urlProvider } from "./url-provider.ts";
export {
  type CommandOutcome,
  type CommandState,
  commandHook,
  type RefusalOf,
  type Refusals,
  type UseCommand,
} from "./use-command.ts";
export { pagesHook, type UsePages } from "./use-pages.ts";
