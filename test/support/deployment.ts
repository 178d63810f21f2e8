import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type HttpApi, type HttpApiOptions, httpApi } from "hawser/http";
import { type Server, type ServerReport, type StateMachine, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import { onTestFinished } from "vitest";
import { freePort } from "../../examples/free-ports.ts";

/** One store and one address, on which releases take turns until the end of the test. */
export class Deployment {
  server!: Server;
  url = "";
  readonly reports: ServerReport[] = [];
  readonly directory: string = mkdtempSync(join(tmpdir(), "hawser-versions-"));
  #http: HttpApi | undefined;
  #address = "";

  constructor() {
    onTestFinished(async () => {
      await this.#stop();
      rmSync(this.directory, { recursive: true });
    });
  }

  get members(): Record<string, string> {
    return { a: this.#address };
  }

  async deploy(stateMachine: StateMachine, options: Omit<HttpApiOptions, "server">): Promise<void> {
    await this.#stop();
    const engine = lmdbEngine({ directory: this.directory });
    const onReport = (report: ServerReport) => this.reports.push(report);
    this.#address ||= `tcp://127.0.0.1:${await freePort()}`;
    const place = { memberId: "a", address: this.#address, engine };
    this.server = await startServer({ ...place, stateMachine, onReport, admitAnonymous: true });
    this.#http = httpApi({ server: this.server, ...options });
    this.url = await this.#http.listen({ address: "http://127.0.0.1:0" });
  }

  async #stop(): Promise<void> {
    await this.#http?.stop();
    await this.server?.stop();
  }
}
