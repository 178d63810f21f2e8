import { relative } from "node:path";
import type { CommandOutput } from "../command.ts";
import { devFolder } from "./dev-folder.ts";
import { type News, SILENCE_MAX_MS } from "./loop-core.ts";
import type { ServerNews, Serving } from "./server-messages.ts";

/** Words what happens in the loop. It says each lasting fact once. */
export class Reporter {
  readonly #output: CommandOutput;
  readonly #tokenOptions: readonly string[];
  readonly #said = new Set<string>();
  #savedAt = 0;
  #serving: Serving | undefined;
  /** What a carry has changed. It counts only if the server then serves. */
  #carried: readonly string[] = [];

  constructor(output: CommandOutput, tokenOptions: readonly string[]) {
    this.#output = output;
    this.#tokenOptions = tokenOptions;
  }

  saved(): void {
    this.#savedAt = performance.now();
  }

  say(news: News): void {
    this.#output.printError(TEXTS[news]);
  }

  hear(news: ServerNews): void {
    const { print, printError } = this.#output;
    if (news.type === "loaded" && news.ignored.length > 0) this.#once(`hawser dev ignores ${news.ignored.join(", ")}.`);
    else if (news.type === "refusesEntry")
      printError(`Entry ${news.index} of the log ends that code, and is left out.`);
    else if (news.type === "refused")
      printError(list("The stored data does not fit the schema:", news.misfits, ADVICE));
    else if (news.type === "ready")
      this.#carried = [...news.changes, ...news.misfits.map((text) => `left out: ${text}`)];
    else if (news.type === "serving") {
      const previous = `${relative(".", devFolder.previous)} has the store as it was.`;
      if (this.#carried.length > 0) print(list("The stored data has followed the schema:", this.#carried, previous));
      [this.#serving, this.#carried] = [news, []];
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
  "Change the schema, for example by making a new field optional. Or start hawser dev with --accept-loss, which leaves this data out, or with --reset.";

const TEXTS: Readonly<Record<News, string>> = {
  keepsOld: "The last good server keeps running.",
  waits: "No server runs. The next save tries again.",
  goesBack: "The new server did not start, so the last good one starts again.",
  isBack: "The last good server runs again.",
  crashed: "The server has ended, and starts again.",
  hangs: `The server has been silent for ${SILENCE_MAX_MS / 1_000} s, and is killed.`,
  replays: "The store had no clean shutdown, so the code that has written it repeats its log first.",
  cannotReplay: "That code cannot repeat its log, so no server runs. hawser dev --reset begins with a new store.",
};
