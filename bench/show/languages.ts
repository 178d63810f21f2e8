import { count, factor, table } from "../markdown.ts";
import type { Show } from "./show.ts";

/** A run can leave languages out. */
export type LanguagesMeasurements = Times & { readonly flash?: readonly FlashMeasurement[] };

type Times = Partial<Readonly<Record<keyof typeof languageNames, readonly Measurement[]>>>;

const languageNames = { go: "Go", python: "Python", rust: "Rust", java: "Java", c: "C" } as const;

/** The time that a library takes to encode or to decode a message. */
interface Measurement {
  readonly case: string;
  readonly direction: "encode" | "decode";
  readonly library: string;
  readonly nanoseconds: number;
  /** Allocations for each message, in Go. */
  readonly allocations?: number;
}

/** The size of a codec in C on a Cortex-M0. */
export interface FlashMeasurement {
  readonly library: string;
  /** Whether errors have a text: hawser's path, or nanopb's message. */
  readonly hasTexts: boolean;
  readonly bytes: number;
}

export const languages: Show<LanguagesMeasurements> = {
  result: (all) =>
    `the fastest other library takes ${measured(all)
      .map(([name, measurements]) => `${range(measurements)} times hawser's time in ${name}`)
      .join(", ")}`,
  details(all) {
    const heads = ["message", "hawser encodes in", "the other", "hawser decodes in", "the other"];
    const times = table(
      heads,
      measured(all).flatMap(([name, measurements]) => rowsOf(name, measurements)),
    );
    return all.flash === undefined ? times : `${times}\n\n${flashTable(all.flash)}`;
  },
};

function flashTable(measurements: readonly FlashMeasurement[]): string {
  const rows = [...new Set(measurements.map(({ library }) => library))].map((name) => [
    name,
    ...measurements.filter(({ library }) => library === name).map(({ bytes }) => count(bytes)),
  ]);
  return table(["C: bytes of flash on a Cortex-M0", "with the texts of errors", "without"], rows);
}

function measured({
  flash: _flash,
  ...all
}: LanguagesMeasurements): readonly (readonly [name: string, readonly Measurement[]])[] {
  return Object.entries(all).map(([key, measurements]) => [languageNames[key as keyof Times], measurements]);
}

function range(measurements: readonly Measurement[]): string {
  const ratios = pairsOf(measurements).map(({ ratio }) => ratio);
  return `${factor(Math.min(...ratios))} to ${factor(Math.max(...ratios))}`;
}

function rowsOf(language: string, measurements: readonly Measurement[]): readonly (readonly string[])[] {
  const pairs = pairsOf(measurements);
  const allocated = ({ allocations }: Measurement): string => (allocations === undefined ? "" : ` (${allocations})`);
  return [...new Set(measurements.map((measurement) => measurement.case))].map((name) => {
    const cells = ["encode", "decode"]
      .flatMap((direction) => pairs.filter(({ own }) => own.case === name && own.direction === direction))
      .flatMap(({ own, other, ratio }) => [
        `${count(own.nanoseconds)} ns${allocated(own)}`,
        `${other.library} × ${factor(ratio)}${allocated(other)}`,
      ]);
    return [`${language}: ${name}`, ...cells];
  });
}

/** Each measurement of hawser, with that of the fastest other library for the same work. */
function pairsOf(measurements: readonly Measurement[]) {
  const others = measurements
    .filter(({ library }) => library !== "hawser")
    .sort((one, other) => one.nanoseconds - other.nanoseconds);
  return measurements
    .filter(({ library }) => library === "hawser")
    .flatMap((own) => {
      const other = others.find((one) => one.case === own.case && one.direction === own.direction);
      return other === undefined ? [] : [{ own, other, ratio: other.nanoseconds / own.nanoseconds }];
    });
}
