import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect } from "hawser/client";
import { type Server, type ServerOptions, type ServerReport, startServer } from "hawser/server";
import { lmdbEngine } from "hawser/server/lmdb";
import type { FamilyCodec } from "hawser/service";
import { onTestFinished, vi } from "vitest";
import { MemberCore } from "../../runtime/protocol/member/member-core.ts";
import type { BuiltService } from "./build-service.ts";
import { type Club, clubOf, type Own, runner, type Types } from "./club.ts";

export interface RunningClub {
  readonly server: Server;
  readonly reports: readonly ServerReport[];
  readonly run: Club["run"];
  /** Sends a command with each of this many idempotency keys. */
  useKeys(count: number): Promise<void>;
  stop(): Promise<void>;
}

/** Runs releases of the club on one store, and counts the rows, answers and jobs that they decode. */
export class CountedClub {
  reads = 0;
  /** The most reads of one step of the member, such as an entry or the verdict of a build. */
  stepReadsMax = 0;
  readonly #directory = mkdtempSync(join(tmpdir(), "hawser-counted-"));
  readonly #options: Partial<ServerOptions>;

  constructor(options: Partial<ServerOptions>) {
    const club = this;
    const spy = vi.spyOn(MemberCore.prototype, "step").mockImplementation(function (this: MemberCore, event, now) {
      const before = club.reads;
      const effects = step.call(this, event, now);
      club.stepReadsMax = Math.max(club.stepReadsMax, club.reads - before);
      return effects;
    });
    this.#options = options;
    onTestFinished(() => {
      spy.mockRestore();
      rmSync(this.#directory, { recursive: true });
    });
  }

  async start(built: BuiltService<Types>, own: Own = {}): Promise<RunningClub> {
    const { codecs, versions } = built.definition;
    const counting = (codec: FamilyCodec | undefined): FamilyCodec => ({
      ...(codec as FamilyCodec),
      decode: (frame) => {
        this.reads += 1;
        return (codec as FamilyCodec).decode(frame);
      },
    });
    const counted = {
      ...codecs,
      row: counting(codecs.row),
      result: counting(codecs.result),
      work: counting(codecs.work),
    };
    const definition = { ...built.definition, codecs: counted };
    const work = { Mail: { done() {}, failed() {} } };
    const reports: ServerReport[] = [];
    const server = await startServer({
      memberId: "a",
      address: "tcp://127.0.0.1:0",
      engine: lmdbEngine({ directory: this.#directory }),
      stateMachine: clubOf({ ...built, definition }, { work, ...own }, { oldestVersion: versions[0] ?? 1 }),
      onReport: (report) => reports.push(report),
      ...this.#options,
    });
    const client = await connect({ members: { a: server.address }, codec: built.clientCodec(server.status().version) });
    const stop = async () => {
      await client.close();
      await server.stop();
    };
    onTestFinished(stop);
    const useKey = (key: number) => client.submit({ type: "Run", n: NO_SCRIPT }, { idempotencyKey: `${key}` });
    const useKeys = async (count: number) => {
      for (let first = 0; first < count; first += KEYS_AT_ONCE)
        await Promise.all(Array.from({ length: KEYS_AT_ONCE }, (_, offset) => useKey(first + offset)));
    };
    return { server, reports, stop, useKeys, run: runner((command) => client.submit(command)) };
  }
}

const { step } = MemberCore.prototype;
const NO_SCRIPT = 2 ** 40;
const KEYS_AT_ONCE = 10;
