/** Numbers the programs that builds have given. Two builds that give the same program have the same number. */
export type ProgramId = number;

/**
 * Why a process runs. `serve`: as the server. `replay`: the program that has left the store without a clean shutdown
 * applies its own log once more and stops, because other code could give other results. `replayButLast`: the same
 * without the last entry, which may be the one that crashed the process.
 */
export type Purpose = "serve" | "replay" | "replayButLast";

export type LoopEvent =
  | { readonly type: "saved" }
  /** `program` is `undefined` after an error, which the build has printed. */
  | { readonly type: "built"; readonly program: ProgramId | undefined }
  /** `loaded`: the program has called `runService`, and waits. `needsReplay`: it has not started, and waits again. `alive`: its event loop turns. */
  | { readonly type: "loaded" | "needsReplay" | "serving" | "alive" | "ended"; readonly process: number }
  | { readonly type: "timePassed" }
  | { readonly type: "quit" };

export type LoopEffect =
  | { readonly type: "build" }
  /** `stored` is the program that has last run on the store. */
  | { readonly type: "launch"; readonly process: number; readonly program: ProgramId | "stored" }
  | { readonly type: "start"; readonly process: number; readonly purpose: Purpose }
  | { readonly type: "stop" | "kill"; readonly process: number }
  | { readonly type: "say"; readonly news: News }
  /** The server with the newest program serves. */
  | { readonly type: "ready" }
  | { readonly type: "exit" };

export type News =
  "keepsOld" | "waits" | "goesBack" | "isBack" | "crashed" | "crashesOften" | "hangs" | "replays" | "cannotReplay";

interface Running {
  readonly process: number;
  readonly program: ProgramId | "stored";
  readonly purpose: Purpose;
  stage: "loading" | "loaded" | "starting" | "serving" | "stopping" | "killed";
  /** The last heartbeat, or the moment at which the process was told to start or stop. */
  heardAt: number;
  /** Whether the process runs the last good program in place of a newer one, or after a crash. */
  readonly isFallback: boolean;
  hasAskedForReplay: boolean;
}

/**
 * Decides when `hawser dev` builds, and which process runs. It has no I/O and no clock.
 *
 * A new program is loaded beside the server. Only when it has called `runService` does the server stop. One process at a time has
 * the store and the ports. If the new one then fails to start, the last good program starts again.
 */
export class LoopCore {
  /** The process that has the store. */
  #owner: Running | undefined;
  /** The process that gets the store next. */
  #next: Running | undefined;
  #good: ProgramId | undefined;
  #build: "idle" | "running" | "outdated" = "idle";
  #isQuitting = false;
  #processCount = 0;
  /** When servers have crashed since the last save. */
  #crashes: number[] = [];
  #effects: LoopEffect[] = [];
  #now = 0;

  step(event: LoopEvent, now: number): readonly LoopEffect[] {
    this.#effects = [];
    this.#now = now;
    if (event.type === "saved") this.#saved();
    else if (event.type === "built") this.#built(event.program);
    else if (event.type === "quit") this.#quit();
    else if (event.type !== "timePassed") this.#heard(event.type, event.process);
    this.#advance();
    return this.#effects;
  }

  /** The moment at which a silent process counts as hanging. A server may be silent while nobody waits for it, as at a breakpoint. */
  get nextDeadline(): number | undefined {
    const owner = this.#owner;
    if (owner?.stage !== "starting" && owner?.stage !== "stopping") return undefined;
    const isAwaited = owner.purpose !== "serve" || owner.stage === "stopping" || this.#next !== undefined;
    return isAwaited || this.#isQuitting ? owner.heardAt + SILENCE_MAX_MS : undefined;
  }

  /** Whether no server has served yet. `--accept-loss` covers only that start, or a later typo would drop data. */
  get isFirstStart(): boolean {
    return this.#good === undefined;
  }

  /** Whether a process runs this program, or may run it again. */
  needs(program: ProgramId): boolean {
    return [this.#good, this.#owner?.program, this.#next?.program].includes(program);
  }

  #saved(): void {
    if (this.#isQuitting) return;
    this.#crashes = [];
    // A process for which the server is already stopping is kept, or there would be no server if the next build fails.
    if (this.#next?.stage === "loading" && !this.#next.isFallback) this.#dropNext();
    if (this.#build === "idle") this.#effects.push({ type: "build" });
    this.#build = this.#build === "idle" ? "running" : "outdated";
  }

  #built(program: ProgramId | undefined): void {
    const isOutdated = this.#build === "outdated";
    this.#build = "idle";
    if (this.#isQuitting) return;
    if (isOutdated) this.#saved();
    else if (program === undefined) this.#fail();
    else if (program !== (this.#next ?? this.#server)?.program) this.#launchNext(program, false);
    else if (this.#next === undefined && this.#owner?.stage === "serving") this.#effects.push({ type: "ready" });
  }

  #quit(): void {
    const owner = this.#owner;
    if (owner !== undefined && (this.#isQuitting || owner.stage === "loading")) this.#kill(owner);
    this.#isQuitting = true;
    this.#dropNext();
  }

  #heard(type: "loaded" | "needsReplay" | "serving" | "alive" | "ended", process: number): void {
    const [owner, next] = [this.#owner, this.#next];
    if (process === next?.process && type === "loaded") next.stage = "loaded";
    if (process === next?.process && type === "ended") {
      this.#next = undefined;
      this.#notStarted(next);
    }
    if (process !== owner?.process) return;
    owner.heardAt = this.#now;
    if (type === "ended") this.#ownerEnded(owner);
    else if (owner.stage === "killed") return;
    else if (type === "loaded") this.#start(owner);
    else if (type === "needsReplay") this.#replayFor(owner);
    else if (type === "serving") this.#serves(owner);
  }

  #serves(owner: Running): void {
    owner.stage = "serving";
    if (owner.program === "stored") return;
    this.#good = owner.program;
    this.#effects.push(owner.isFallback ? { type: "say", news: "isBack" } : { type: "ready" });
  }

  #replayFor(waiting: Running): void {
    const isInVain = waiting.hasAskedForReplay;
    this.#owner = undefined;
    if (this.#next !== undefined || this.#isQuitting || isInVain) {
      this.#kill(waiting);
      if (isInVain && this.#next === undefined) this.#say("cannotReplay");
      return;
    }
    this.#next = Object.assign(waiting, { stage: "loaded", hasAskedForReplay: true });
    this.#say("replays");
    this.#owner = this.#launch("stored", "replay", false);
  }

  #ownerEnded(owner: Running): void {
    this.#owner = undefined;
    if (this.#isQuitting) return;
    if (owner.purpose !== "serve") {
      if (owner.purpose === "replay" && owner.stage !== "stopping" && this.#next !== undefined)
        this.#owner = this.#launch("stored", "replayButLast", false);
    } else if (this.#next !== undefined) return;
    else if (owner.stage === "serving") this.#crashed();
    else if (owner.stage === "starting" && (owner.isFallback || owner.program === this.#good)) this.#say("waits");
    else this.#goBack();
  }

  #crashed(): void {
    this.#crashes = [...this.#crashes.filter((at) => at > this.#now - CRASH_WINDOW_MS), this.#now];
    if (this.#good === undefined || this.#crashes.length >= CRASHES_MAX) this.#say("crashesOften");
    else {
      this.#say("crashed");
      this.#launchNext(this.#good, true);
    }
  }

  #notStarted({ isFallback }: Running): void {
    if (isFallback) this.#say("waits");
    else this.#fail();
  }

  /** The newest program cannot run. */
  #fail(): void {
    if (this.#next !== undefined || this.#server !== undefined) this.#say("keepsOld");
    else if (this.#owner?.purpose !== "serve") this.#goBack();
  }

  #goBack(): void {
    this.#say(this.#good === undefined ? "waits" : "goesBack");
    if (this.#good !== undefined) this.#launchNext(this.#good, true);
  }

  /** Hands the store over as soon as a process is ready for it. */
  #advance(): void {
    const [owner, next] = [this.#owner, this.#next];
    if (owner === undefined) {
      if (this.#isQuitting && this.#build === "idle") this.#effects.push({ type: "exit" });
      if (next?.stage !== "loaded") return;
      [this.#owner, this.#next] = [next, undefined];
      this.#start(next);
    } else if (owner.stage === "serving") {
      if (next?.stage !== "loaded" && !this.#isQuitting && owner.purpose === "serve") return;
      Object.assign(owner, { stage: "stopping", heardAt: this.#now });
      this.#effects.push({ type: "stop", process: owner.process });
    } else if (this.#now >= (this.nextDeadline ?? Number.POSITIVE_INFINITY)) {
      this.#say("hangs");
      this.#kill(owner);
    }
  }

  /** The server that serves, or is about to. */
  get #server(): Running | undefined {
    const owner = this.#owner;
    return owner?.purpose === "serve" && (owner.stage === "starting" || owner.stage === "serving") ? owner : undefined;
  }

  #launchNext(program: ProgramId, isFallback: boolean): void {
    this.#dropNext();
    this.#next = this.#launch(program, "serve", isFallback);
  }

  #launch(program: ProgramId | "stored", purpose: Purpose, isFallback: boolean): Running {
    const process = ++this.#processCount;
    this.#effects.push({ type: "launch", process, program });
    return { process, program, purpose, stage: "loading", heardAt: this.#now, isFallback, hasAskedForReplay: false };
  }

  #start(running: Running): void {
    Object.assign(running, { stage: "starting", heardAt: this.#now });
    this.#effects.push({ type: "start", process: running.process, purpose: running.purpose });
  }

  #dropNext(): void {
    if (this.#next !== undefined) this.#kill(this.#next);
    this.#next = undefined;
  }

  #kill(running: Running): void {
    running.stage = "killed";
    this.#effects.push({ type: "kill", process: running.process });
  }

  #say(news: News): void {
    this.#effects.push({ type: "say", news });
  }
}

/** A process sends a heartbeat each second. One that is silent for this long is assumed to be in an endless loop. */
export const SILENCE_MAX_MS = 8_000;
export const CRASHES_MAX = 3;
const CRASH_WINDOW_MS = 60_000;
