/**
 * Entry point `hawser/testing`: runs a state machine in a test, without sockets and with a clock that the test moves. It
 * works in any test runner, and uses no timers. `engineConformance` tests an engine, in real time.
 */
export type {
  AnswerOf,
  Asking,
  BytesCodec,
  ClientCodec,
  CommandOf,
  Decoded,
  Encoded,
  FlowsOf,
  QueryOf,
  QueryResultOf,
  ResultOf,
  ServerRequestOf,
} from "../../client/codec.ts";
export type { TimerSummary } from "../../protocol/replicated/system-port.ts";
export { type EngineCase, engineConformance } from "./engine/conformance.ts";
export type { EngineCluster, EngineConformanceOptions, EngineFeature } from "./engine/options.ts";
export { StateMachineFault } from "./fault.ts";
export { type Replay, type Replayed, type ReplayOptions, replay } from "./replay.ts";
export { type TestApp, testApp } from "./test-app.ts";
export type { PieceOf, TestAttempt } from "./test-attempt.ts";
export {
  type TestMachine,
  type TestMachineOptions,
  type TestSessionOptions,
  testMachine,
  testSession,
} from "./test-machine.ts";
export {
  type JobOrTimer,
  type OlderRows,
  replayService,
  type TestJob,
  type TestOperator,
  type TestService,
  type TestServiceOptions,
  testService,
} from "./test-service.ts";
export type { TestSession, WithTakeJob } from "./test-session.ts";
export type { TestWatch } from "./test-watch.ts";
