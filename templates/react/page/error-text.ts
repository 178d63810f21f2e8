import { isRequestError } from "hawser/client";

/** What a customer reads about an error. The error's own `message` is written for developers. */
export function errorText(error: Error | undefined): string | undefined {
  if (error === undefined) return undefined;
  if (isRequestError(error) && error.outcome !== "not-applied")
    return "We could not confirm this. Please check the list before you try again.";
  if (error.cause === "Outdated" || error.cause === "Ahead") return "The service has changed. Please reload this page.";
  switch ((error as { code?: string }).code) {
    case "ERR_INVALID_ARGUMENT":
    case "ERR_INVALID_REQUEST":
      return "That was not accepted. Please check what you have entered.";
    case "ERR_FORBIDDEN":
      return "You are not allowed to do that.";
    default:
      return "That did not work. Please try again, or log in again.";
  }
}
