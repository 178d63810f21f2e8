import files, { type FileHandle } from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { onTestFinished } from "vitest";

/** The calls of the system that can fail. A failed `write` or `flush` leaves its bytes in the file, as a cache does. */
export type DiskCall = "open" | "write" | "flush";

/**
 * Lets calls on the files of a directory, and on the directory itself, fail with the code that `codeFor` returns. The
 * fault ends with the test.
 */
export function disturbDisk(directory: string, codeFor: (call: DiskCall, path: string) => string | undefined): void {
  const { open } = files;
  files.open = async (path, ...rest): Promise<FileHandle> => {
    if (typeof path !== "string" || !path.startsWith(directory)) return open(path, ...rest);
    const strike = (call: DiskCall): void => {
      const code = codeFor(call, path);
      if (code !== undefined) throw Object.assign(new Error(`${code}: ${call} '${path}'`), { code });
    };
    strike("open");
    const handle = await open(path, ...rest);
    const writeFile = handle.writeFile.bind(handle);
    const sync = handle.sync.bind(handle);
    handle.writeFile = (...given) => writeFile(...given).then(() => strike("write"));
    handle.sync = () => sync().then(() => strike("flush"));
    handle.datasync = handle.sync;
    return handle;
  };
  syncBuiltinESMExports();
  onTestFinished(() => {
    files.open = open;
    syncBuiltinESMExports();
  });
}
