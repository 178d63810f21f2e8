import { open } from "node:fs/promises";

/** Makes the names of files in `directory` durable, because flushing a file does not include its name. */
export async function syncDirectory(directory: string): Promise<void> {
  // Windows has no such operation, because its file systems log names by themselves.
  if (process.platform === "win32") return;
  const handle = await open(directory, "r");
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}
