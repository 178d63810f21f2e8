import type { Client } from "../generated/client.ts";
import type { AlreadyOrdered, NotHeld, SeatTaken, TooManyHeld } from "../generated/types.ts";
import { HELD_MAX } from "../hall.ts";
import { AccountView } from "./account-view.ts";
import { connectAs, customerOfTab } from "./connection.ts";
import { runCrowd } from "./crowd.ts";
import { found, setText } from "./elements.ts";
import { removeNotice, showNotice } from "./notices.ts";
import { SeatMapView } from "./seat-map-view.ts";
import { type Click, type Command, WaitingClicks } from "./waiting-clicks.ts";

const REFUSALS: Record<(SeatTaken | TooManyHeld | NotHeld | AlreadyOrdered)["type"], (seat: string) => string> = {
  SeatTaken: (seat) => `Somebody else was faster with ${seat}.`,
  TooManyHeld: (seat) => `You did not get ${seat}. You can hold ${HELD_MAX} seats at a time.`,
  NotHeld: (seat) => `You no longer hold ${seat}.`,
  AlreadyOrdered: (seat) => `You have already ordered ${seat}.`,
};

const customer = customerOfTab();
const connecting = connectAs(customer);
const waiting = new WaitingClicks(customer);
const seats = new SeatMapView(clicked);
const account = new AccountView(clicked);
const crowd = found("crowd", HTMLInputElement);

setText(found("customer", HTMLElement), customer);
// The first half of a double click may close a notice, and the second half must not press a button that was behind it.
document.addEventListener("click", (event) => event.detail > 1 && event.stopPropagation(), { capture: true });
found("kill", HTMLElement).addEventListener("click", () => void fetch("/kill", { method: "POST" }).catch(() => {}));
crowd.addEventListener("change", () => void runCrowd(seats, () => crowd.checked).catch(showProblem), { once: true });

try {
  const client = await connecting;
  // These are from before a reload. If the service has already applied one, its key gets the first answer.
  for (const click of waiting.all) void send(click);
  await Promise.all([showSeats(client), showAccount(client), showStatus(client)]);
} catch (error) {
  seats.showTaken(undefined);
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

function clicked(command: Command): void {
  const click = waiting.add(command);
  if (click !== undefined) void send(click);
}

/** The watches show what a command has changed, so only a refusal needs words. */
async function send(click: Click): Promise<void> {
  const { command, idempotencyKey } = click;
  const { seat } = command;
  removeNotice(seat);
  showWaiting();
  try {
    const { type } = await (await connecting).$client.submit(command, { idempotencyKey });
    if (type !== "Held" && type !== "Released" && type !== "Ordered") showNotice(seat, REFUSALS[type](seat));
  } catch (error) {
    console.error(error);
    showNotice(seat, `The shop has not confirmed your click for ${seat}. Please check your seats and orders.`);
  }
  waiting.remove(click);
  showWaiting();
}

function showWaiting(): void {
  seats.showWaiting(waiting.seats);
  account.showWaiting(waiting.seats);
}

function showConnection(tone: "good" | "warn" | "bad", text: string): void {
  const connection = found("connection", HTMLElement);
  connection.dataset["tone"] = tone;
  setText(connection, text);
}

function showProblem(error: unknown): void {
  showNotice("problem", error instanceof Error ? error.message : String(error));
}
