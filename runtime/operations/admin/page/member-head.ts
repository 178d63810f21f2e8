import type { AdminStatus } from "../answers.ts";
import { element, setText } from "./element.ts";
import { formatDate, formatDuration, formatNumber } from "./format.ts";

/** The most important facts about a member, at the top of the page. */
export class MemberHead {
  readonly #heading: HTMLElement = element("h1");
  readonly #readiness: HTMLElement = element("span", { class: "badge" });
  readonly #role: HTMLElement = element("p", { class: "role" });
  readonly #facts = new Map<string, HTMLElement>();
  readonly #about: HTMLElement;
  #member: AdminStatus["member"] | undefined;

  constructor(section: HTMLElement, about: HTMLElement) {
    this.#about = about;
    const facts = element("dl", { class: "facts" });
    for (const name of ["Role", "Leader", "Term", "Applied", "Committed", "Sessions"]) {
      const value = element("dd", {}, "–");
      this.#facts.set(name, value);
      facts.append(element("div", {}, element("dt", {}, name), value));
    }
    section.append(element("div", { class: "title" }, this.#heading, this.#readiness), this.#role, facts);
  }

  show({ member, readiness, hawserVersion, startedAtUnixMs, nowUnixMs }: AdminStatus): void {
    this.#member = member;
    const { memberId, role, leader, term, appliedIndex, committedIndex, sessionCount, phase } = member;
    setText(this.#heading, memberId);
    setText(this.#readiness, readiness.ready ? "ready" : "not ready");
    this.#readiness.className = readiness.ready ? "badge good" : "badge bad";
    setText(this.#role, roleText(member));
    if (phase === "starting") this.#set("Role", phase);
    else this.#set("Role", phase === "serving" ? role : `${role}, ${phase}`);
    this.#set("Leader", leader ?? "unknown");
    this.#set("Term", term === null ? "–" : WHOLE.format(term));
    this.#set("Applied", WHOLE.format(appliedIndex));
    this.#set("Committed", committedIndex === null ? "–" : WHOLE.format(committedIndex));
    this.#set("Sessions", isLoading(member) ? "–" : formatNumber(sessionCount));
    const since = `started ${formatDate(startedAtUnixMs)}, ${formatDuration(nowUnixMs - startedAtUnixMs)} ago`;
    setText(this.#about, `hawser ${hawserVersion}, clients at ${member.address}, this endpoint ${since}`);
    document.title = `${memberId}, ${role} · hawser`;
  }

  /** Shows that the displayed status is out of date, because the member does not answer. */
  gone(): void {
    const { role, leader } = this.#member ?? {};
    if (role !== undefined) this.#set("Role", `was ${role}`);
    if (leader !== undefined) this.#set("Leader", leader === null ? "unknown" : `was ${leader}`);
    setText(this.#role, "");
    setText(this.#readiness, "no answer");
    this.#readiness.className = "badge";
    document.title = "no answer · hawser";
  }

  #set(name: string, text: string): void {
    const value = this.#facts.get(name);
    if (value !== undefined) setText(value, text);
  }
}

export function isLoading({ phase, loading }: AdminStatus["member"]): boolean {
  return phase === "starting" || loading !== undefined;
}

function roleText(member: AdminStatus["member"]): string {
  if (isLoading(member)) return "This member is loading its state. The page shows the rest once it has finished.";
  const { role, leader } = member;
  if (role === "leader" || leader === null) return "";
  return `This member follows ${leader}. Only ${leader} knows the connections, leases and pending requests: open the page of ${leader}.`;
}

const WHOLE = new Intl.NumberFormat("en");
