import type { Client } from "../generated/client.ts";
import { HELD_MAX } from "../hall.ts";
import { AccountView } from "./account-view.ts";
import { type Command, connectAs, customerOfTab } from "./connection.ts";
import { runCrowd } from "./crowd.ts";
import { found, setText } from "./elements.ts";
import { SeatMapView } from "./seat-map-view.ts";

const customer = customerOfTab();
const connecting = connectAs(customer);
const seats = new SeatMapView((command) => void submit(command));
const account = new AccountView((command) => void submit(command));
const crowd = found("crowd", HTMLInputElement);

setText(found("customer", HTMLElement), customer);
found("kill", HTMLElement).addEventListener("click", () => void fetch("/kill", { method: "POST" }).catch(() => {}));
crowd.addEventListener("change", () => void runCrowd(customer, seats, () => crowd.checked).catch(showProblem), {
  once: true,
});

try {
  const client = await connecting;
  await Promise.all([showSeats(client), showAccount(client), showStatus(client)]);
} catch (error) {
  showConnection("bad", "Not connected");
  showProblem(error);
}

/** A watch gives the newest answer after each change, and after each reconnection. */
async function showSeats(client: Client): Promise<void> {
  for await (const { taken } of client.getSeats.watch()) seats.showTaken(taken);
}

async function showAccount(client: Client): Promise<void> {
  for await (const answer of client.getAccount.watch()) {
    seats.showOwn(answer.claims);
    account.show(answer);
  }
}

async function showStatus(client: Client): Promise<void> {
  for await (const status of client.$client.status()) {
    if (status.type === "connected" || status.type === "watchesResumed") showConnection("good", "Live");
    if (status.type === "watchesPostponed") showConnection("warn", "The server is busy. Seats may be out of date");
    if (status.type === "disconnected") showConnection("warn", "No server. Your clicks wait here");
  }
}

/** The watches show what a command has changed, so only a refusal needs words. */
async function submit(command: Command): Promise<void> {
  const { seat } = command;
  showNotice("");
  seats.showWaiting(seat, true);
  try {
    const { type } = await (await connecting).$client.submit(command);
    if (type === "SeatTaken") showNotice(`Somebody else has ${seat}.`);
    if (type === "TooManyHeld") showNotice(`You can hold ${HELD_MAX} seats at a time.`);
    if (type === "NotHeld") showNotice(`You no longer hold ${seat}.`);
  } catch (error) {
    showProblem(error);
  } finally {
    seats.showWaiting(seat, false);
  }
}

function showConnection(tone: "good" | "warn" | "bad", text: string): void {
  const connection = found("connection", HTMLElement);
  connection.dataset["tone"] = tone;
  setText(connection, text);
}

function showProblem(error: unknown): void {
  showNotice(error instanceof Error ? error.message : String(error));
}

function showNotice(text: string): void {
  const notice = found("notice", HTMLElement);
  notice.hidden = text === "";
  setText(notice, text);
}
