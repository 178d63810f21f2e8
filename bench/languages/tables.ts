/** The time that a library takes to encode or to decode a message. */
export interface Figure {
  readonly case: string;
  readonly direction: "encode" | "decode";
  readonly library: string;
  readonly nanoseconds: number;
  /** Allocations for each message, in Go. */
  readonly allocations?: number;
}

/** A table for each language. The times of other libraries are factors of hawser's. */
export function languageTables({
  go,
  python,
}: {
  readonly go: readonly Figure[];
  readonly python: readonly Figure[];
}): string {
  const copies = go.filter(({ library }) => library === "copy");
  const copy = copies.at(-1);
  const note = `To copy the payload takes ${nanoseconds(copy)} of both times for the ${copy?.case}.`;
  return `Go:\n\n${table(go, ["protobuf"])}\n\n${note}\n\nPython:\n\n${table(python, ["protobuf", "construct", "kaitai"])}`;
}

function table(figures: readonly Figure[], others: readonly string[]): string {
  const cases = [...new Set(figures.map((figure) => figure.case))];
  const directions = ["encode", "decode"] as const;
  const find = (name: string, direction: string, library: string) =>
    figures.find((one) => one.case === name && one.direction === direction && one.library === library);
  // A reader does not encode.
  const columns = directions.flatMap((direction) =>
    ["hawser", ...others]
      .filter((library) => cases.some((name) => find(name, direction, library) !== undefined))
      .map((library) => ({ direction, library })),
  );
  const rows = cases.map((name) =>
    columns.map(({ direction, library }) => {
      const own = find(name, direction, "hawser");
      const found = find(name, direction, library);
      if (own === undefined || found === undefined) return "";
      const time = found === own ? nanoseconds(own) : `× ${(found.nanoseconds / own.nanoseconds).toFixed(1)}`;
      return found.allocations === undefined ? time : `${time} (${found.allocations})`;
    }),
  );
  const heads = columns.map(({ direction, library }) => (library === "hawser" ? `hawser ${direction}s in` : library));
  const lines = [
    ["message", ...heads],
    ["---", ...columns.map(() => "---:")],
    ...rows.map((row, at) => [cases[at], ...row]),
  ];
  return lines.map((cells) => `| ${cells.join(" | ")} |`).join("\n");
}

function nanoseconds(figure: Figure | undefined): string {
  return `${Math.round(figure?.nanoseconds ?? 0).toLocaleString("en")} ns`;
}
