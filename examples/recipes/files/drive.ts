/**
 * Files in S3. Every member stores all rows, and a command has at most 1 MiB. So the service keeps only a row for each
 * file, and the browser moves the bytes through signed URLs. objects.ts signs them, and upload.ts runs in the page.
 * Start the service with `await run(drive(), app)`.
 *
 * The row exists before the upload, so every object in S3 has a row. Whenever a row is deleted, even by an operator,
 * `changed` adds a job that removes its object.
 *
 * A restore brings back rows, but not deleted objects. If restored rows must find their files, set `delayMs` to the
 * time for which you keep backups.
 */
import { type ReadTables, type Service, service } from "./generated/server.ts";

const HOUR_MS = 3_600_000;

const isOwner = (
  _: unknown,
  { id }: { id: number },
  { tables, user }: { tables: ReadTables; user?: string | undefined },
) => user !== undefined && tables.files.get(id)?.owner === user;

export function drive(): Service {
  return service({
    allow: {
      BeginUpload: (_, __, { user }) => user !== undefined,
      FinishUpload: isOwner,
      Remove: isOwner,
      Get: isOwner,
      RemoveObject: ({ role }) => role === "Worker",
    },
    commands: {
      BeginUpload({ name, size }, { tables, timers, session, id, atUnixMs }) {
        tables.files.insert({ id, owner: session.user ?? "", name, size, isReady: false });
        timers.abandoned.set(id, atUnixMs + HOUR_MS);
        return { id };
      },
      FinishUpload({ id }, { tables, timers }) {
        tables.files.patch(id, { isReady: true });
        timers.abandoned.cancel(id);
      },
      Remove: ({ id }, { tables }) => void tables.files.delete(id),
    },
    timers: { abandoned: (id, { tables }) => tables.files.delete(id) },
    changed: { files: ({ after, row }, { jobs }) => after ?? jobs.add({ type: "RemoveObject", id: row.id }) },
    // The delay outlasts every signed URL, so that no late upload brings the object back.
    jobs: { RemoveObject: { delayMs: HOUR_MS } },
    queries: {
      Get({ id }, { tables }) {
        const file = tables.files.get(id);
        return file ? { file } : { type: "NotFound" };
      },
    },
  });
}
