import { existsSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";

/**
 * Resolves an import path. It is relative to the importer's real folder, after following symbolic links. If no file is
 * there, the path is tried relative to the link, and then as a file of a package in a `node_modules` above the importer.
 */
export function locate(importer: string, path: string): string {
  const written = join(dirname(importer), path);
  const folder = dirname(realPath(importer));
  const packages = /^\.\.?\//.test(path) ? [] : ancestors(folder).map((one) => join(one, "node_modules", path));
  const found = [join(folder, path), written, ...packages].find((candidate) => existsSync(candidate));
  if (found === undefined || realPath(found) === realPath(written)) return written;
  return isAbsolute(importer) ? found : relative(".", found);
}

/** The absolute path after following symbolic links. A file that is not on the disk keeps its path. */
export function realPath(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return resolve(path);
  }
}

function ancestors(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...ancestors(dirname(folder))];
}
