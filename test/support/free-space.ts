import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { onTestFinished, vi } from "vitest";

/** Until the test ends, the directory of each name has the free space that `freeMiB` has for it at that moment. */
export function pretendFreeSpace<Name extends string>(
  directoryOf: (name: Name) => string,
  freeMiB: Readonly<Record<Name, number>>,
): void {
  const { statfsSync } = fs;
  const spy = vi.spyOn(fs, "statfsSync").mockImplementation((path) => {
    const name = (Object.keys(freeMiB) as Name[]).find((each) => String(path).startsWith(directoryOf(each)));
    return { ...statfsSync(path), ...(name && { bavail: freeMiB[name] * 256, bsize: 4096, frsize: 4096 }) };
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    spy.mockRestore();
    syncBuiltinESMExports();
  });
}
