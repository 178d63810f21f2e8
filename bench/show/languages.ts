import { count, factor, table } from "../markdown.ts";
import type { Show } from "./show.ts";

/** A run can leave languages out. */
export type LanguagesFigures = Partial<Readonly<Record<keyof typeof languageNames, readonly Figure[]>>>;

const languageNames = { go: "Go", python: "Python", rust: "Rust" } as const;

/** The time that a library takes to encode or to decode a message. */
interface Figure {
  readonly case: string;
  readonly direction: "encode" | "decode";
  readonly library: string;
  readonly nanoseconds: number;
  /** Allocations for each message, in Go. */
  readonly allocations?: number;
}

export const languages: Show<LanguagesFigures> = {
  result: (all) =>
    `the fastest other library takes ${measured(all)
      .map(([name, figures]) => `${range(figures)} times hawser's time in ${name}`)
      .join(", ")}`,
  details(all) {
    const heads = ["message", "hawser encodes in", "the other", "hawser decodes in", "the other"];
    return table(
      heads,
      measured(all).flatMap(([name, figures]) => rowsOf(name, figures)),
    );
  },
};

function measured(all: LanguagesFigures): readonly (readonly [name: string, readonly Figure[]])[] {
  return Object.entries(all).map(([key, figures]) => [languageNames[key as keyof LanguagesFigures], figures]);
}

function range(figures: readonly Figure[]): string {
  const ratios = pairsOf(figures).map(({ ratio }) => ratio);
  return `${factor(Math.min(...ratios))} to ${factor(Math.max(...ratios))}`;
}

function rowsOf(language: string, figures: readonly Figure[]): readonly (readonly string[])[] {
  const pairs = pairsOf(figures);
  const allocated = ({ allocations }: Figure): string => (allocations === undefined ? "" : ` (${allocations})`);
  return [...new Set(figures.map((figure) => figure.case))].map((name) => {
    const cells = ["encode", "decode"]
      .flatMap((direction) => pairs.filter(({ own }) => own.case === name && own.direction === direction))
      .flatMap(({ own, other, ratio }) => [
        `${count(own.nanoseconds)} ns${allocated(own)}`,
        `${other.library} × ${factor(ratio)}${allocated(other)}`,
      ]);
    return [`${language}: ${name}`, ...cells];
  });
}

/** Each figure of hawser, with that of the fastest other library for the same work. */
function pairsOf(figures: readonly Figure[]) {
  const others = figures
    .filter(({ library }) => library !== "hawser")
    .sort((one, other) => one.nanoseconds - other.nanoseconds);
  return figures
    .filter(({ library }) => library === "hawser")
    .flatMap((own) => {
      const other = others.find((one) => one.case === own.case && one.direction === own.direction);
      return other === undefined ? [] : [{ own, other, ratio: other.nanoseconds / own.nanoseconds }];
    });
}
