/** The bytes of a size such as `64MiB`. */
export function byteCount(size: string): number {
  const [, count, unit = ""] = /^([0-9]+)(KiB|MiB|GiB)?$/.exec(size) ?? [];
  return Number(count) * 1024 ** ["", "KiB", "MiB", "GiB"].indexOf(unit);
}

/** Bytes of a frame in a stream, if the schema has no `maxSize`: the same as `frameSizeMax` of the runtime for TypeScript. */
export const defaultMaxSize = 67_108_864;
