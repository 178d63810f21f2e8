import type { SamplesAnswer } from "../answers.ts";
import type { SeriesId } from "../series.ts";
import { type ChartSpecification, chartGroups, problemCharts } from "./chart-catalogue.ts";
import { element, setText } from "./element.ts";
import { explained, meaningOf } from "./explanation.ts";
import { formatDuration, formatTime } from "./format.ts";
import { type ChartData, LineChart } from "./line-chart.ts";
import { isNarrow } from "./narrow.ts";

/** All charts. They share one chosen moment, whose values they show. */
export class Charts {
  readonly #charts: { readonly chart: LineChart; readonly lines: ChartSpecification["lines"] }[] = [];
  readonly #slider: HTMLInputElement;
  readonly #moment: HTMLElement = element("output", { for: "moment" });
  readonly #live: HTMLButtonElement;
  #series: readonly SeriesId[] = [];
  #samples: SamplesAnswer["samples"] = [];
  /** The position of the sample that the user has chosen; `undefined` for the newest. */
  #chosen: number | undefined;
  /**
   * When the newest sample arrived, by a clock that does not jump. The server's clock may differ from this machine's.
   */
  #newestAtMs = 0;
  #isCurrent = true;

  constructor(container: HTMLElement) {
    this.#slider = element("input", {
      id: "moment",
      type: "range",
      oninput: () => this.#choose(Number(this.#slider.value)),
    });
    this.#live = element("button", { type: "button", onclick: () => this.#choose(undefined) }, "Back to now");
    const label = element("label", { for: "moment" }, "Moment");
    container.append(
      element("div", { class: "moment" }, label, this.#slider, this.#moment, this.#live),
      this.#gridOf(problemCharts),
      ...chartGroups.map(({ heading, charts }) => {
        const summary = element("summary", {}, element("h2", {}, heading));
        return element("details", { class: "group", open: !isNarrow() }, summary, this.#gridOf(charts));
      }),
    );
  }

  /** The number of the newest sample. */
  get newest(): number {
    return this.#samples.at(-1)?.number ?? 0;
  }

  /** Whether the newest sample is up to date. */
  get isCurrent(): boolean {
    return this.#isCurrent;
  }

  /** When each sample was taken, by the server's clock, oldest first. */
  get unixMs(): readonly number[] {
    return this.#samples.map((sample) => sample.unixMs);
  }

  /** The values of a line, one for each sample. */
  valuesOf(id: SeriesId): readonly (number | null)[] {
    const index = this.#series.indexOf(id);
    return this.#samples.map(({ values }) => values[index] ?? null);
  }

  /** Adds the samples that arrived since the last call. `null`: the server has no telemetry. */
  add(answer: SamplesAnswer | null): void {
    this.#isCurrent = true;
    if (answer === null) return;
    const { series, samples, intervalMs } = answer;
    this.#series = series;
    if (samples.length > 0) this.#newestAtMs = performance.now();
    const oldest = (samples.at(-1)?.unixMs ?? Date.now()) - SPAN_MAX_MS - intervalMs;
    const before = this.#samples.length;
    this.#samples = [...this.#samples, ...samples].filter(({ unixMs }) => unixMs >= oldest);
    if (this.#chosen !== undefined) {
      const gone = before + samples.length - this.#samples.length;
      this.#chosen = Math.max(0, this.#chosen - gone);
    }
    this.#draw();
  }

  /** Drops all samples, because another process now answers. */
  reset(): void {
    this.#samples = [];
    this.#chosen = undefined;
  }

  /** Shows that the newest sample is out of date, because no new samples arrive. Call this again as time passes. */
  age(): void {
    this.#isCurrent = false;
    this.#showMoment();
  }

  #gridOf(specifications: readonly ChartSpecification[]): HTMLElement {
    const charts = specifications.map(({ title, unit, lines }) => {
      const heading = explained(element("h3", {}, title), meaningOf(lines));
      const labels = lines.map(([, label]) => label);
      const chart = new LineChart({ title, heading, unit, labels, chosen: (place) => this.#choose(place) });
      this.#charts.push({ chart, lines });
      return chart.element;
    });
    return element("div", { class: "chart-grid" }, ...charts);
  }

  #choose(place: number | undefined): void {
    const isNewest = place !== undefined && place >= this.#samples.length - 1;
    this.#chosen = isNewest ? undefined : place;
    this.#draw();
  }

  #draw(): void {
    const { unixMs } = this;
    const toUnixMs = unixMs.at(-1) ?? Date.now();
    const spanMs = Math.min(SPAN_MAX_MS, Math.max(SPAN_MIN_MS, toUnixMs - (unixMs[0] ?? toUnixMs)));
    const common = { unixMs, fromUnixMs: toUnixMs - spanMs, toUnixMs, chosen: this.#chosen };
    for (const { chart, lines } of this.#charts) {
      const data: ChartData = {
        ...common,
        lines: lines.map(([id, label]) => ({ label, values: this.valuesOf(id) })),
      };
      chart.show(data);
    }
    this.#showMoment();
  }

  #showMoment(): void {
    const { unixMs } = this;
    const last = Math.max(0, unixMs.length - 1);
    this.#slider.max = String(last);
    this.#slider.value = String(this.#chosen ?? last);
    const text = this.#momentText(unixMs[this.#chosen ?? last], unixMs[last]);
    setText(this.#moment, text);
    this.#slider.setAttribute("aria-valuetext", text);
    const isLive = this.#chosen === undefined;
    if (isLive && document.activeElement === this.#live) this.#slider.focus();
    this.#live.hidden = isLive;
    setText(this.#live, this.#isCurrent ? "Back to now" : "To the newest");
  }

  #momentText(shown: number | undefined, newest: number | undefined): string {
    if (shown === undefined || newest === undefined) return this.#isCurrent ? "now" : "unknown";
    if (this.#chosen === undefined && this.#isCurrent) return "now";
    const sinceNewestMs = this.#isCurrent ? 0 : performance.now() - this.#newestAtMs;
    return `${formatTime(shown)}, ${formatDuration(newest - shown + sinceNewestMs)} ago`;
  }
}

const SPAN_MIN_MS = 120_000;
const SPAN_MAX_MS = 600_000;
