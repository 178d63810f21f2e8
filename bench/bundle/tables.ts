import type { BundleSize, Size } from "./bundle.ts";

/** The bytes that one library adds to a client. */
export interface BundleFigures {
  readonly library: string;
  /** The number of messages from schema/messages.yaml. */
  readonly messageCount: number;
  /** The size with these messages. */
  readonly few: BundleSize;
  /** The size with a schema of 200 messages, if the library has a compiler. */
  readonly many?: BundleSize;
}

/** The table for bench/README.md. */
export function sizesTable(figures: readonly BundleFigures[]): string {
  const head = `| library | ${figures[0]?.messageCount} messages: minified | gzipped | each | gzipped | 200 messages: minified | gzipped | each | gzipped |`;
  const rows = figures.map(({ library, messageCount, few, many }) => {
    const cells = [...cellsOf(few, messageCount), ...(many === undefined ? ["", "", "", ""] : cellsOf(many, 200))];
    return `| ${library} | ${cells.join(" | ")} |`;
  });
  return [head, `| --- |${" ---: |".repeat(8)}`, ...rows].join("\n");
}

/** The sentence about a page for bench/README.md. */
export function pageSentence({ minified, gzipped }: Size): string {
  const [all, sent] = totals({ minified, gzipped });
  return `A web page that imports \`connect\` loads ${all} bytes, which are ${sent} after gzip.`;
}

function cellsOf(size: BundleSize, messageCount: number): readonly string[] {
  const each = (bytes: number): string => Math.round(bytes / messageCount).toLocaleString("en");
  return [...totals(size), each(size.messages.minified), each(size.messages.gzipped)];
}

function totals({ minified, gzipped }: Size): readonly string[] {
  return [minified.toLocaleString("en"), gzipped.toLocaleString("en")];
}
