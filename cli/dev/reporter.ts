import { relative } from "node:path";
import type { CommandOutput } from "../command.ts";
import { devFolder } from "./dev-folder.ts";
import type { Ready } from "./dev-store.ts";
import { CRASHES_MAX, type News, SILENCE_MAX_MS } from "./loop-core.ts";
import type { ServerNotice, Serving } from "./server-messages.ts";

/** Prints what happens in the loop. It prints each lasting fact only once. */
export class Reporter {
  readonly #output: CommandOutput;
  readonly #tokenOptions: readonly string[];
  readonly #said = new Set<string>();
  #savedAt = 0;
  #serving: Serving | undefined;
  /** What the preparation of the store has found. The result applies only if the server then starts to serve. */
  #prepared: Ready | undefined;
  #exitCode: number | null = null;

  constructor(output: CommandOutput, tokenOptions: readonly string[]) {
    this.#output = output;
    this.#tokenOptions = tokenOptions;
  }

  saved(): void {
    this.#savedAt = performance.now();
  }

  /** A process has exited. There is no code if a signal killed it. */
  ended(exitCode: number | null): void {
    this.#exitCode = exitCode;
  }

  say(news: News): void {
    const code = this.#exitCode === null ? "" : ` with code ${this.#exitCode}`;
    this.#output.printError(TEXTS[news].replace("{code}", code));
  }

  hear(news: ServerNotice): void {
    const { printError } = this.#output;
    if (news.type === "loaded" && news.ignored.length > 0) this.#once(`hawser dev ignores ${news.ignored.join(", ")}.`);
    else if (news.type === "refusesEntry")
      printError(`Entry ${news.index} of the log crashes that code, and is skipped.`);
    else if (news.type === "refused")
      printError(list("The stored data does not fit the schema:", news.misfits, ADVICE));
    else if (news.type === "question") printError(`Converting the stored data needs your answer: ${news.text}.`);
    else if (news.type === "tooNew")
      printError(
        `The store has run version ${news.version}, which this code lacks. Put that version back, or start hawser dev with --reset.`,
      );
    else if (news.type === "ready") this.#prepared = news;
    else if (news.type === "needsReplay") this.#prepared = undefined;
    else if (news.type === "serving") {
      if (this.#prepared !== undefined) this.#served(this.#prepared, news);
      [this.#serving, this.#prepared] = [news, undefined];
    }
  }

  #served(
    { changes, misfits, changedMessages, stalled, formerName }: Ready,
    { previous, adminAddress }: Serving,
  ): void {
    const { print, printError } = this.#output;
    if (previous !== undefined) {
      const carried = [...changes, ...misfits.map((text) => `left out: ${text}`)];
      const kept = `${relative(".", previous.store)} has the store as it was.`;
      print(list("The stored data was converted to the new schema:", carried, kept));
      for (const { field, store } of previous.earlier)
        print(`${relative(".", store)} has the former values of ${field}.`);
    }
    if (formerName !== undefined)
      this.#once(
        `The service is renamed. A server with a store of ${formerName} needs otherServiceNames: ["${formerName}"].`,
      );
    if (changedMessages.length > 0) {
      const names = changedMessages.map(({ family, name }) => `${family} ${name}`);
      printError(list("These messages now mean something else to clients and workers that still run:", names, RESTART));
    }
    const access = [adminAddress ?? "URL", ...this.#tokenOptions].join(" ");
    for (const [noun, command, names] of [
      ["timers", "timers", stalled.timers],
      ["jobs", "jobs", stalled.jobs.map(String)],
    ] as const) {
      const retry = `After you have fixed the handlers, run: hawser ${command} ${access} --retry --failed`;
      if (names.length > 0)
        printError(list(`These ${noun} stay failed, because their handlers crashed the server:`, names, retry));
    }
  }

  ready(): void {
    const { address, httpAddress, adminAddress } = this.#serving ?? {};
    const rows = adminAddress && `hawser rows ${[adminAddress, ...this.#tokenOptions].join(" ")}`;
    const places = {
      clients: address,
      HTTP: httpAddress,
      admin: adminAddress,
      data: relative(".", devFolder.data),
      rows,
    };
    const lines = Object.entries(places).flatMap(([name, place]) => (place ? `  ${name.padEnd(8)} ${place}` : []));
    this.#once(lines.join("\n"));
    const seconds = ((performance.now() - this.#savedAt) / 1_000).toFixed(1);
    this.#output.print(`${this.#output.paint("added", "Ready")} in ${seconds} s.`);
  }

  #once(text: string): void {
    if (!this.#said.has(text)) this.#output.print(text);
    this.#said.add(text);
  }
}

function list(head: string, items: readonly string[], tail: string): string {
  return [head, ...items.map((item) => `  ${item}`), tail].join("\n");
}

const ADVICE =
  "Correct the conversion or migration that has failed, or change the schema, for example by making a new field optional. Or start hawser dev again with --accept-loss, which leaves this data out, or with --reset.";
const RESTART = "Start those programs again. Until then such calls fail, or are misread if they are frames over HTTP.";

const TEXTS: Readonly<Record<News, string>> = {
  keepsOld: "The last good server keeps running.",
  waits: "No server is running. The next save tries again.",
  goesBack: "The new server did not start, so the last good one starts again.",
  isBack: "The last good server runs again.",
  crashed: "The server exited{code}, and is restarting.",
  crashesOften: `The server exited{code}. After ${CRASHES_MAX} crashes in a minute, hawser dev waits for the next save.`,
  hangs: `The server has been silent for ${SILENCE_MAX_MS / 1_000} s, and is killed.`,
  replays: "The store had no clean shutdown, so the code that wrote it replays its log first.",
  cannotReplay:
    "That code cannot replay its log, so no server is running. After an upgrade of hawser, start once with the unchanged schema. " +
    "hawser dev --reset starts with a new store.",
};
