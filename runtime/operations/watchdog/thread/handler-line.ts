import { readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { isAbsolute } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { frameOfProgram } from "../../../shared/telemetry/error-location.ts";
import type { CallSite } from "../thread-messages.ts";
import type { MainThread } from "./main-thread.ts";

/** Finds the line at which the running handler is. Source maps are applied here, because Node's own code for them is not safe in a call. */
export async function findHandlerLine(main: MainThread, ownFolder: string | undefined): Promise<string | undefined> {
  const sites = (await main.probe())?.sites ?? [];
  if (sites.length === 0) return undefined;
  const urls = await main.sourceMapUrls(new Set(sites.map(([file]) => urlOf(file))));
  const maps = new Map([...urls].map(([script, url]) => [script, loadMap(script, url)]));
  const frames = sites.map((site) => frameOf(originalOf(site, maps.get(urlOf(site[0])))));
  return frameOfProgram(frames, ownFolder?.replace(/^file:\/\//, ""));
}

interface LoadedMap {
  readonly map: SourceMap;
  /** The address against which the sources are resolved. */
  readonly base: URL;
}

/** Returns `undefined` for a map that cannot be read. The position in the compiled file is better than none. */
function loadMap(script: string, url: string): LoadedMap | undefined {
  try {
    const isInline = url.startsWith("data:");
    const base = isInline ? new URL(script) : new URL(url, script);
    const text = isInline ? Buffer.from(url.slice(url.indexOf(",") + 1), "base64") : readFileSync(base);
    return { map: new SourceMap(JSON.parse(text.toString())), base };
  } catch {
    return undefined;
  }
}

function originalOf(site: CallSite, loaded: LoadedMap | undefined): CallSite {
  const [, line, column, name] = site;
  if (loaded === undefined || line === null || column === null) return site;
  const entry = loaded.map.findEntry(line - 1, column - 1);
  if (!("originalSource" in entry) || entry.originalSource === undefined) return site;
  const source = new URL(urlOf(`${loaded.map.payload.sourceRoot ?? ""}${entry.originalSource}`), loaded.base);
  const file = source.protocol === "file:" ? fileURLToPath(source) : source.href;
  return [file, entry.originalLine + 1, entry.originalColumn + 1, name];
}

function frameOf([file, line, column, name]: CallSite): string {
  const place = file ? `${file}:${line}:${column}` : "<anonymous>";
  return name ? `${name} (${place})` : place;
}

/** The stack has a path for a CommonJS module, where the inspector has a URL. */
function urlOf(file: string | null): string {
  return file !== null && isAbsolute(file) ? pathToFileURL(file).href : (file ?? "");
}
