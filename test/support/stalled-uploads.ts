import { onTestFinished, vi } from "vitest";
import { Archive } from "../../runtime/operations/archive/archive.ts";
import { deferred } from "../../runtime/shared/shell/deferred.ts";

/** Makes the uploads of snapshots hang, as on a slow link, while entries pass. The result lets them fail, and later ones succeed. */
export function stallSnapshotUploads(): () => void {
  const { write } = Archive.prototype;
  const stall = deferred();
  const spy = vi.spyOn(Archive.prototype, "write").mockImplementation(function (this: Archive, path, content) {
    return content.type === "BackupPart" ? stall.promise : write.call(this, path, content);
  });
  onTestFinished(() => spy.mockRestore());
  return () => {
    spy.mockRestore();
    stall.reject(new Error("the upload has failed"));
  };
}
