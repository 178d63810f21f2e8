/** How the client reaches the server. `npm run dev` needs no token; README.md makes one for `npm start`. */
export const address: readonly string[] = (process.env["URLS"] ?? "http://127.0.0.1:8080").split(",");

export function credentials(): { readonly token: string | undefined } {
  return { token: process.env["TOKEN"] };
}
