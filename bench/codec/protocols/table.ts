import type { MessageFigures, SideFigures } from "./measure-protocols.ts";

/** The table for bench/README.md: hawser's time for each message, and how many times as long the package takes. */
export function protocolTable(figures: readonly MessageFigures[]): string {
  const rows = figures.map(
    ({ protocol, package: rival, message, ...sides }) =>
      `| ${protocol}: ${message} | ${rival} | ${cells(sides, "encodeNs")} | ${cells(sides, "decodeNs")} |`,
  );
  return [
    "| message | package | hawser encodes in | the package | hawser decodes in | the package |",
    "| --- | --- | ---: | ---: | ---: | ---: |",
    ...rows,
  ].join("\n");
}

/** Prints the same in a terminal. */
export function printProtocols(figures: readonly MessageFigures[]): void {
  console.table(
    figures.map(({ protocol, package: rival, message, ...sides }) => ({
      message: `${protocol}: ${message}`,
      package: rival,
      "encode ns": whole(sides.hawser.encodeNs) ?? "",
      "encode to hawser": ratio(sides, "encodeNs") ?? "",
      "decode ns": whole(sides.hawser.decodeNs) ?? "",
      "decode to hawser": ratio(sides, "decodeNs") ?? "",
    })),
  );
}

type Sides = Pick<MessageFigures, "hawser" | "rival">;

function cells(sides: Sides, part: keyof SideFigures): string {
  const times = ratio(sides, part);
  return times === undefined ? " | " : `${whole(sides.hawser[part])} ns | × ${times}`;
}

function ratio({ hawser, rival }: Sides, part: keyof SideFigures): string | undefined {
  const [own, other] = [hawser[part], rival[part]];
  return own === undefined || other === undefined ? undefined : (other / own).toFixed(1);
}

function whole(nanoseconds: number | undefined): number | undefined {
  return nanoseconds === undefined ? undefined : Math.round(nanoseconds);
}
