import { existsSync, realpathSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";

/**
 * The file that `importer` means by a path. The path begins at the folder in which the importer really is, behind all links.
 * If nothing is there, it begins beside the link, or names a file of a package in a `node_modules` above the importer.
 */
export function locate(importer: string, path: string): string {
  const written = join(dirname(importer), path);
  const folder = dirname(realPath(importer));
  const packages = /^\.\.?\//.test(path) ? [] : ancestors(folder).map((one) => join(one, "node_modules", path));
  const found = [join(folder, path), written, ...packages].find((candidate) => existsSync(candidate));
  if (found === undefined || realPath(found) === realPath(written)) return written;
  return isAbsolute(importer) ? found : relative(".", found);
}

/** The absolute path behind all links. A file that is not on the disk keeps its path. */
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
