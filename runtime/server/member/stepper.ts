import type { Answers, MemberCall, MemberEvent } from "../../protocol/member/member-events.ts";

/** How the parts of a member reach its core. */
export interface Stepper {
  step(event: MemberEvent): void;
  call<Call extends MemberCall>(call: Call): Promise<Answers[Call["type"]]>;
}
