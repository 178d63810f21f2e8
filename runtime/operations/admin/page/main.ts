import type { AdminStatus, Readiness } from "../answers.ts";
import { Charts } from "./charts.ts";
import { Connection, Refusal, TokenNeeded } from "./connection.ts";
import { element, found, showChanged } from "./element.ts";
import { formatDuration, formatTime } from "./format.ts";
import { isLoading, MemberHead } from "./member-head.ts";
import { ProblemList, type Problems } from "./problem-list.ts";
import { ServiceSection } from "./service-section.ts";
import { SessionsTable } from "./sessions-table.ts";
import { offerThemes } from "./theme.ts";

/** The page. It regularly requests the server's status and shows it, or shows that no answer arrives. */
class Page {
  readonly #connection = new Connection("hawser-token");
  readonly #content = found("content", HTMLDivElement);
  readonly #loaded = found("loaded", HTMLDivElement);
  readonly #noCharts = found("no-charts", HTMLParagraphElement);
  readonly #loading = found("loading", HTMLParagraphElement);
  readonly #notice = found("notice", HTMLDivElement);
  readonly #parts = found("parts", HTMLElement);
  readonly #tokenForm = found("token-form", HTMLFormElement);
  readonly #token = found("token", HTMLInputElement);
  readonly #tokenProblem = found("token-problem", HTMLParagraphElement);
  readonly #head = new MemberHead(found("member", HTMLElement), found("about", HTMLElement));
  readonly #chartsContainer = found("charts", HTMLDivElement);
  readonly #charts = new Charts(this.#chartsContainer);
  readonly #service = new ServiceSection(found("service", HTMLElement));
  readonly #sessions = new SessionsTable(found("sessions", HTMLElement), this.#connection);
  readonly #trouble = new ProblemList(found("trouble", HTMLElement), this.#charts, () => this.#sessions.showFull());
  #instanceId: string | undefined;
  #readiness: Readiness = { ready: true, reason: null };
  #problems: Problems = [];
  #timer: number | undefined;
  #isAsking = false;
  /** When the server last gave its status, by this machine's clock. */
  #lastAnswer: number | undefined;
  /** Since when the page has had no status; `undefined` while it gets one. */
  #goneSince: number | undefined;

  begin(): void {
    offerThemes(found("theme", HTMLFieldSetElement));
    this.#tokenForm.addEventListener("submit", (event) => {
      event.preventDefault();
      this.#connection.setToken(this.#token.value.trim());
      this.#token.value = "";
      this.#tokenProblem.textContent = "";
      void this.#ask();
    });
    // A hidden page sends no requests. The server keeps the samples that the page will need later.
    document.addEventListener("visibilitychange", () => void this.#ask());
    setInterval(() => this.#showElapsed(), 1_000);
    void this.#ask();
  }

  async #ask(): Promise<void> {
    clearTimeout(this.#timer);
    if (this.#isAsking || document.hidden) return;
    this.#isAsking = true;
    let pauseMs = PAUSE_MS;
    try {
      const status = await this.#connection.get<AdminStatus>(`/api/status?after=${this.#charts.newest}`);
      pauseMs = status.samples?.intervalMs ?? PAUSE_MS;
      await this.#show(status);
    } catch (error) {
      if (error instanceof TokenNeeded) {
        this.#isAsking = false;
        this.#askForToken(error);
        return;
      }
      this.#gone(error);
    }
    this.#isAsking = false;
    this.#timer = setTimeout(() => void this.#ask(), pauseMs);
  }

  async #show(status: AdminStatus): Promise<void> {
    if (this.#instanceId !== undefined && this.#instanceId !== status.instanceId) {
      this.#instanceId = undefined;
      this.#charts.reset();
      this.#service.reset();
      // The first answer contained samples after a number that belonged to another process.
      status = await this.#connection.get<AdminStatus>("/api/status?after=0");
    }
    this.#instanceId = status.instanceId;
    this.#lastAnswer = Date.now();
    this.#clearNotice();
    this.#head.show(status);
    this.#service.show(status);
    this.#readiness = status.readiness;
    this.#problems = status.problems ?? [];
    this.#chartsContainer.hidden = status.samples === null;
    this.#noCharts.hidden = status.samples !== null;
    this.#charts.add(status.samples);
    // A member that is loading has only a part of its rows, timers, jobs and sessions, so its counts would be wrong.
    this.#loaded.hidden = isLoading(status.member);
    this.#loading.hidden = true;
    this.#tokenForm.hidden = true;
    this.#content.hidden = false;
    this.#parts.hidden = this.#loaded.hidden;
    await Promise.all([this.#sessions.refresh(), this.#service.refreshOperatorPart()]);
    this.#trouble.show(this.#readiness, this.#sessions.full, this.#problems);
  }

  #askForToken({ wasWrong }: TokenNeeded): void {
    this.#loading.hidden = true;
    this.#content.hidden = true;
    this.#parts.hidden = true;
    this.#tokenForm.hidden = false;
    this.#clearNotice();
    this.#tokenProblem.textContent = wasWrong ? "This is not the token." : "";
    this.#token.focus();
  }

  #clearNotice(): void {
    this.#goneSince = undefined;
    this.#content.classList.remove("stale");
    showChanged(this.#notice, "", () => []);
  }

  #gone(error: unknown): void {
    this.#goneSince ??= this.#lastAnswer ?? Date.now();
    this.#loading.hidden = true;
    this.#content.classList.add("stale");
    this.#head.gone();
    this.#sessions.gone();
    const since = `since ${formatTime(this.#goneSince)}`;
    const [what, why] =
      error instanceof Refusal
        ? [`The server has refused to give its status ${since}`, `: ${error.message}`]
        : [`The server has not answered ${since}`, ""];
    const rest = this.#content.hidden ? "keeps retrying" : "shows the data from that time, and keeps retrying";
    showChanged(this.#notice, [what, why, rest], () => {
      // Screen readers skip the seconds, because they change all the time.
      const elapsed = element("span", { id: "elapsed", "aria-hidden": "true" });
      return [element("p", { class: "notice bad" }, what, elapsed, `${why}. The page ${rest}.`)];
    });
    this.#showElapsed();
  }

  #showElapsed(): void {
    const elapsed = document.getElementById("elapsed");
    if (elapsed === null || this.#goneSince === undefined) return;
    elapsed.textContent = `, for ${formatDuration(Date.now() - this.#goneSince)}`;
    this.#charts.age();
    this.#trouble.show(this.#readiness, this.#sessions.full, this.#problems);
  }
}

/** The pause between two requests, unless the server gives another one. */
const PAUSE_MS = 2_000;

new Page().begin();
