/** The bytes of a size such as `64MiB`. */
export function byteCount(size: string): number {
  const [, count, unit = ""] = /^([0-9]+)(KiB|MiB|GiB)?$/.exec(size) ?? [];
  return Number(count) * 1024 ** ["", "KiB", "MiB", "GiB"].indexOf(unit);
}
