import { createElement, type ReactElement } from "react";
import { addressOf, type ServiceUrl } from "../service-client.ts";
import type { ClientProviderProps, Hooks } from "./hooks.ts";

/** Props of the generated `ClientProvider`. */
export interface UrlProviderProps extends Omit<ClientProviderProps, "members"> {
  /** The address of the HTTP API, or those of a cluster's members. Default: the page's own origin. */
  readonly url?: ServiceUrl | undefined;
}

/** For generated code: a provider that takes a URL in place of `members`. */
export function urlProvider({
  ClientProvider,
}: Pick<Hooks, "ClientProvider">): (props: UrlProviderProps) => ReactElement {
  // A server that renders the page has no origin, and connects to nothing.
  return function UrlProvider({ url = Reflect.get(globalThis, "location")?.origin ?? [], ...props }) {
    const members = Object.fromEntries([url].flat().map((one, at) => [`url-${at + 1}`, addressOf(one)]));
    return createElement(ClientProvider, { ...props, members });
  };
}
