import { cpSync, existsSync, linkSync, lstatSync, readdirSync, rmSync } from "node:fs";
import { basename, join } from "node:path";

/** `cp` gives new inodes. `snapshot` keeps them, like a volume's. `rsync` writes over what is there, and skips what is unchanged. */
export type Tool = "cp" | "snapshot" | "rsync";

export function copyVolume(from: string, to: string, tool: Tool): void {
  if (tool !== "rsync") rmSync(to, { recursive: true, force: true });
  // A server looks only at the inode of its home mark. That file is empty, so a hard link is a perfect snapshot of it.
  const isMark = (path: string) => basename(path).startsWith("home-");
  cpSync(from, to, { recursive: true, filter: (path) => !lstatSync(path).isSocket() && !isMark(path) });
  for (const name of readdirSync(from).filter(isMark)) {
    const [source, target] = [join(from, name), join(to, name)];
    if (tool === "snapshot") linkSync(source, target);
    else if (!existsSync(target)) cpSync(source, target);
  }
}
