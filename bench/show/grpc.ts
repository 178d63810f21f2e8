import { count, factor, table, tenths } from "../markdown.ts";
import { type CallsCell, type ShapeName, shapes } from "./calls.ts";
import type { Show } from "./show.ts";

export interface GrpcMeasurements {
  readonly cells: readonly GrpcCell[];
}

/** One language in one shape, with hawser's calls and with gRPC. */
export interface GrpcCell {
  readonly language: LanguageName;
  readonly shape: ShapeName;
  readonly ours: Rates;
  readonly theirs: Rates;
}

export type Rates = Pick<CallsCell, "perSecond" | "serverCpuUs" | "clientCpuUs">;

export type LanguageName = "asyncio" | "threads" | "go" | "java";

export const languageTitles: Readonly<Record<LanguageName, string>> = {
  asyncio: "Python with asyncio",
  threads: "Python with threads",
  go: "Go",
  java: "Java",
};

export const grpc: Show<GrpcMeasurements> = {
  result({ cells }) {
    const own = cells.filter(({ shape }) => shape === cells[0]?.shape);
    const rates = own.map((cell) => `${languageTitles[cell.language]} ${ratioOf(cell)}`);
    return `rate, of gRPC's (${own.map(({ shape }) => shapes[shape].title)[0]}): ${rates.join(", ")}`;
  },
  details({ cells }) {
    const timeOf = ({ serverCpuUs, clientCpuUs }: Rates) => `${tenths(serverCpuUs)} + ${tenths(clientCpuUs)}`;
    const rows = cells.map((cell) => [
      `${languageTitles[cell.language]}: ${shapes[cell.shape].title}`,
      ...[count(cell.ours.perSecond), count(cell.theirs.perSecond), ratioOf(cell)],
      ...[timeOf(cell.ours), timeOf(cell.theirs)],
    ]);
    return table(["Answers a second", "hawser", "gRPC", "rate", "hawser's server µs + client µs", "gRPC's"], rows);
  },
};

function ratioOf({ ours, theirs }: GrpcCell): string {
  return factor(ours.perSecond / theirs.perSecond);
}
