import { count, table } from "../markdown.ts";
import type { Show } from "./show.ts";

export interface BundleMeasurements {
  /** A web page that imports `connect`. */
  readonly page: Size;
  readonly libraries: readonly ClientMeasurements[];
}

/** The bytes that one library adds to a client. */
export interface ClientMeasurements {
  readonly library: string;
  /** With the messages of schema/messages.yaml. */
  readonly few: Size;
  /** With a schema of 200 messages, if the library has a compiler. */
  readonly many?: Size;
}

/** The bytes of a minified bundle, and of the bundle after gzip. */
export interface Size {
  readonly minified: number;
  readonly gzipped: number;
}

export const bundle: Show<BundleMeasurements> = {
  result: ({ page }) =>
    `a web page that imports \`connect\` loads ${count(page.minified)} bytes, or ${count(page.gzipped)} after gzip`,
  details({ libraries }) {
    const cells = (size?: Size) => (size === undefined ? ["", ""] : [size.minified, size.gzipped].map(count));
    const rows = libraries.map(({ library, few, many }) => [library, ...cells(few), ...cells(many)]);
    return table(["library", "hawser's protocol: minified", "gzipped", "200 messages: minified", "gzipped"], rows);
  },
};
