import type { Check } from "./releases/world/violation.ts";
import type { GuaranteeName } from "./simulator/violation.ts";

/** The checks of one sentence of docs/explanations/guarantees.md. */
export interface Evidence {
  /** Names of checks in `nemesis/features/`. Each has its negative control beside it. */
  readonly nemesis?: readonly string[];
  /** Names of the simulator's checks. simulator/mutation-hints.json must have a planted bug that breaks each of them. */
  readonly simulator?: readonly GuaranteeName[];
  /** Names of the checks of the oracle for releases. releases/planted-bugs.ts has a bug for each. */
  readonly releases?: readonly Check[];
  /** The sentence promises nothing: it names a limit of a guarantee, or points to another page. */
  readonly isNotAGuarantee?: true;
}

const notAGuarantee: Evidence = { isNotAGuarantee: true };
const kept = "answered commands are kept";
const once = "commands are applied once";
const inOrder = "a client's commands keep their order";
const refusedStart = "a damaged or busy directory is refused, and stays as it is";
const endReason = "a session ends for the right reason";

/** Each sentence above "What is not promised", by its beginning. A row of a table counts as one sentence. */
export const guarantees: Readonly<Record<string, Evidence>> = {
  "These hold when": notAGuarantee,
  "Old peers get less": notAGuarantee,
  "The threat model": notAGuarantee,
  "The known bugs": notAGuarantee,

  "An answered command is committed": { nemesis: [kept], simulator: ["answered means committed"] },
  "A command is applied at most once": {
    nemesis: [once, "a session's commands count once"],
    simulator: ["exactly once"],
  },
  "A caller over HTTP has no session": notAGuarantee,
  "The commands of one client": { nemesis: [inOrder, "the client waits for a closed table"], simulator: ["order"] },
  "A failed call reports": { nemesis: ["outcomes are true"], simulator: ["honest outcome"] },
  "It never guesses": { nemesis: ["outcomes are true"], simulator: ["honest outcome"] },
  "A refused command stays refused": { nemesis: ["a key gives its first answer"], simulator: ["honest outcome"] },
  "It sends nothing": {
    nemesis: ["refused commands change nothing", "rows follow the journal"],
    simulator: ["changes kept", "handlers obeyed"],
  },
  "While an idempotency key is kept": { nemesis: [once, "a key gives its first answer"], simulator: ["idempotency"] },
  "Another command with the key": { nemesis: ["a key refuses another command"], simulator: ["idempotency"] },
  "With `tenantOf`": {
    nemesis: ["no tenant gets the answer of another", "a tenant finds its own key again"],
    simulator: ["one tenant"],
  },
  "A query sees every command": { nemesis: ["linearizable", "queries are fresh"], simulator: ["linearizable"] },
  "The same holds for a watch's first answer": { nemesis: ["watches never go back"], simulator: ["watch answers"] },
  "The same holds for a refusal": {
    nemesis: ["no server refuses a caller by an old state", "a ban holds at every server"],
  },
  "When changes stop": { nemesis: ["watches catch up"], simulator: ["quiescence"] },
  "With `consistentWatches`": { nemesis: ["own writes are shown"], simulator: ["consistent watches"] },
  "An answer that has read the session": { simulator: ["watch answers"] },
  "No command or query sees a table halfway": {
    nemesis: ["nobody sees half a migration", "rows follow the journal"],
    simulator: ["migrations"],
  },
  "Timers and job results that have waited": {
    nemesis: [
      "no command overtakes a timer that is due",
      "timers fire in their order",
      "no command overtakes an accepted result",
    ],
    simulator: ["events in order"],
  },
  "A cancelled migration": {
    nemesis: [
      "a stalled migration shows, and can be called off",
      "rows follow the journal",
      "changed sees every change",
    ],
    simulator: ["called off"],
  },

  "A session survives": { nemesis: ["a session lasts for its lease"], simulator: ["session kept", "lease kept"] },
  "A handshake that is refused for now": { simulator: ["lease kept"] },
  "Leases restart": { simulator: ["lease kept"] },
  "Once a session's end is in the log": { simulator: ["end respected"] },
  "A client that continues its session": {
    nemesis: ["each command gets its own answer"],
    simulator: ["own answer", "honest outcome"],
  },
  "Server requests arrive in order": {
    nemesis: ["server requests arrive once and in order"],
    simulator: ["server requests"],
  },
  "A session ends as `ClientShutdown`": { nemesis: [endReason] },
  "It ends as `Expired`": { nemesis: [endReason, "a silent session ends"], simulator: ["sessions end"] },
  "Protocol 1 has two more": notAGuarantee,

  "The service's time never stops": {
    nemesis: ["time never goes back", "a repeating timer keeps its times, and never stops"],
    simulator: ["steady time"],
  },
  "A timer fires once": {
    nemesis: ["a timer fires once", "a timer never fires early"],
    simulator: ["timers", "members agree"],
  },
  "A job that is not cancelled": {
    nemesis: [
      "a job ends once",
      "a job has at most its attempts",
      "an attempt has one worker",
      "a failure counts, whatever its text",
    ],
    simulator: ["attempts"],
  },
  "A late report": { nemesis: ["a job ends with the result of its own run"], simulator: ["attempts"] },
  "One attempt has one worker": { nemesis: ["an attempt has one worker"] },
  "A result that was acknowledged": { nemesis: ["an accepted result is never lost"] },
  "If a worker's session ends": { nemesis: ["a job ends once"], simulator: ["attempts"] },
  "The concurrency and the rate": { nemesis: ["a job type keeps to its concurrency"], simulator: ["job limits"] },
  "A backlog of one job type": { simulator: ["job order"] },
  "No attempt begins while": {
    nemesis: ["a job that is added during a pause waits for its end"],
    simulator: ["pause"],
  },
  "If `mayHaveRun` is false": {
    nemesis: ["a job that is cancelled as not started has never run"],
    simulator: ["not started"],
  },
  "A job in an ordered queue": {
    nemesis: ["jobs of an ordered queue run in order", "combined jobs have each part once, in order"],
    simulator: ["ordered queues"],
  },
  "A granted extension holds": { nemesis: ["an extension holds"] },
  "A timer, `done` or `failed` that throws": { simulator: ["events kept"] },
  "A job whose last attempt fails": { simulator: ["events kept"] },

  "Invalid bytes": {
    nemesis: ["a call fails only for its own bad input", "no process fails"],
    simulator: ["fair share"],
  },
  "A refusal names the limit": {
    nemesis: ["a refusal names its limit"],
    simulator: ["rates", "retry delay", "quiescence"],
  },
  "An error that your own function throws": {
    nemesis: ["an error of a handler reaches its caller", "no process fails"],
  },
  "The exceptions are": { nemesis: ["no process fails"] },
  "A command that does not end": notAGuarantee,
  "An error in a promise, timer or call": { nemesis: ["no process fails", "a faulty handler has its planned outcome"] },
  "Buffers are never shared": { nemesis: ["a call fails only for its own bad input"], simulator: ["honest outcome"] },

  "Each answer waits until": { nemesis: [kept, refusedStart] },
  "a kill or crash": { nemesis: [kept, once, inOrder, "what was read stays"] },
  "a power cut": { nemesis: [kept, once, inOrder, "what was read stays"] },
  "a flipped bit": { nemesis: [refusedStart] },
  "a second process": { nemesis: [kept, "a displaced server answers nothing"] },

  "A value crosses a release": {
    releases: ["right answers", "right access", "right jobs", "right events", "edited conversions"],
  },
  "Otherwise the call or the upgrade": { releases: ["confirmed refusals", "right rows"] },
  "The state from before each": { releases: ["kept states"] },
  "A rollback changes nothing": { releases: ["lossless rollbacks"] },
  "An answered command keeps its outcome": { nemesis: [kept], simulator: ["divergence found"] },
  "The log has a digest": { simulator: ["divergence found", "equal outcomes pass"] },
  "Every follower and every restart": {
    releases: ["equal replays"],
    nemesis: ["all servers have the same rows"],
    simulator: ["divergence found", "wrong state kept apart"],
  },
  "The check has limits": notAGuarantee,
  "A cluster's crashed leader": notAGuarantee,
  "The next leader reports": notAGuarantee,
  "A member that differs there": notAGuarantee,
  "A follower finds a difference only": notAGuarantee,
  "Until then it answers": notAGuarantee,
  "The answers of queries": notAGuarantee,
  "A difference in the state": notAGuarantee,
  "A refusal is compared": { simulator: ["divergence found", "equal outcomes pass"] },
  "Only a service's change of version": {
    nemesis: ["the dry run passes a healthy change"],
    simulator: ["dry run first"],
  },
  "Nothing checks that": notAGuarantee,
  "A restore loses": { nemesis: [kept, "the archive has all after a clean stop"] },
};
