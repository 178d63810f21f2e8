import { createHash } from "node:crypto";
import { renameSync, rmSync, writeFileSync } from "node:fs";
import type { ClientHttp2Session } from "node:http2";
import { createRequire } from "node:module";
import type { PreparedWrite } from "../../../storage/engine/query-notes.ts";
import { type NoteTemplates, WRITE_TIMEOUT_MS } from "../thread-messages.ts";

/** Writes the notes of one member, in order. The main thread notices a failed write when it reads. */
export class NoteWriter {
  /** Resolves when the writes so far are done or have failed. */
  written: Promise<void> = Promise.resolve();
  #templates: NoteTemplates | undefined;
  #newest: PreparedWrite | undefined;
  #connection: { readonly endpoint: string; readonly session: ClientHttp2Session } | undefined;

  setTemplates(templates: NoteTemplates): void {
    this.#templates = templates;
  }

  noteQuery(kind: "slow" | "stuck", query: Uint8Array): void {
    if (this.#templates === undefined) return;
    const { placeholder, [kind]: template } = this.#templates;
    const bytes = Buffer.from(template.bytes as Uint8Array);
    createHash("sha256").update(query).digest().copy(bytes, bytes.indexOf(placeholder), 0, placeholder.length);
    void this.write({ ...template, bytes });
  }

  noteHandler(path: string): void {
    const write = this.#templates?.stuckHandlers.get(path);
    if (write !== undefined) void this.write(write);
  }

  /** Each note replaces the last one, so of those that wait only the newest is written. */
  write(write: PreparedWrite): Promise<void> {
    this.#newest = write;
    this.written = this.written.then(() => this.#writeNewest()).catch(() => {});
    return this.written;
  }

  close(): void {
    this.#connection?.session.destroy();
  }

  async #writeNewest(): Promise<void> {
    const write = this.#newest;
    this.#newest = undefined;
    if (write?.type === "file") writeFile(write);
    else if (write !== undefined) await this.#send(write);
  }

  #send({ endpoint, tls, headers, bytes }: PreparedWrite & { readonly type: "http2" }): Promise<void> {
    const session = this.#sessionFor(endpoint, tls);
    return new Promise((resolve, reject) => {
      session.request(headers).on("error", reject).on("close", resolve).resume().end(bytes);
    });
  }

  #sessionFor(endpoint: string, tls: object): ClientHttp2Session {
    const known = this.#connection;
    if (known?.endpoint === endpoint && !known.session.closed && !known.session.destroyed) return known.session;
    this.close();
    // A single server never needs this large module.
    const http2: typeof import("node:http2") = createRequire(process.execPath)("node:http2");
    const session = http2.connect(endpoint, tls).on("error", () => {});
    // An idle connection may die unnoticed, and then lose the one note that matters.
    session.setTimeout(WRITE_TIMEOUT_MS, () => session.destroy());
    this.#connection = { endpoint, session };
    return session;
  }
}

function writeFile({ path, draft, bytes }: PreparedWrite & { readonly type: "file" }): void {
  try {
    if (bytes !== undefined) writeFileSync(draft, bytes, { mode: 0o600 });
  } finally {
    // A full disk must not keep a note that was withdrawn.
    rmSync(path, { force: true });
  }
  if (bytes !== undefined) renameSync(draft, path);
}
