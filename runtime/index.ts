/**
 * Entry point `hawser`: what most programs need to write a service, to run it and to call it. The entry points
 * `hawser/service`, `hawser/run`, `hawser/client` and `hawser/transport/websocket` have the same functions and all of their types.
 *
 * @module
 */
export * from "./browser.ts";
export { ListenError, type ListenErrorCode } from "./protocol/shared/errors.ts";
export {
  type RunningService,
  type RunOptions,
  runService,
  type StartedService,
  type StartServiceOptions,
  startService,
} from "./run/index.ts";
export {
  DuplicateError,
  type Handlers,
  type Service,
  type ServiceCommandContext,
  type ServiceContext,
  type ServiceHandlers,
  type ServiceOptions,
  type ServiceQueryContext,
  service,
} from "./service/machine/index.ts";
export { EngineError, type EngineErrorCode } from "./storage/engine/consensus.ts";
