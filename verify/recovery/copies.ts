import { cpSync, linkSync, lstatSync, readdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";

/** `snapshot` replaces the directory, like a volume's. `rsync` writes over what is there. */
export type Tool = "snapshot" | "rsync";

export function copyVolume(from: string, to: string, tool: Tool): void {
  if (tool === "snapshot") rmSync(to, { recursive: true, force: true });
  // Releases up to 0.5.0 tell a copy by the inode of an empty file, so a hard link is a perfect snapshot of that.
  const isMark = (path: string) => basename(path).startsWith("home-");
  cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() && !isMark(path) });
  if (tool === "snapshot")
    for (const name of readdirSync(from).filter(isMark)) linkSync(join(from, name), join(to, name));
}
