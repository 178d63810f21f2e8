import { copyOf, found, part, setText } from "./elements.ts";

const notices = new Map<string, HTMLElement>();

/** Shows a notice until the customer closes it. It replaces only an earlier one about the same subject, such as a seat. */
export function showNotice(subject: string, text: string): void {
  removeNotice(subject);
  const notice = copyOf("notice");
  setText(part(notice, "span"), text);
  part(notice, "button").addEventListener("click", () => removeNotice(subject));
  found("notices", HTMLElement).prepend(notice);
  notices.set(subject, notice);
}

export function removeNotice(subject: string): void {
  notices.get(subject)?.remove();
  notices.delete(subject);
}
