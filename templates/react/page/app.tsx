import { useState } from "react";
import { ClientProvider, useClient } from "../src/generated/react.ts";
import { Shelves } from "./shelves.tsx";

const isDev = import.meta.env.MODE === "development";

export function App() {
  const [token, setToken] = useState(() => sessionStorage.getItem("token") ?? "");
  const logIn = (next: string) => {
    sessionStorage.setItem("token", next);
    setToken(next);
  };
  if (token === "") return <Login logIn={logIn} />;
  return (
    // Without a URL the provider connects to the page's own origin.
    <ClientProvider url={import.meta.env["VITE_SERVICE_URL"]} token={isDev ? nameAsToken(token) : token}>
      <main>
        <header>
          <h1>Warehouse</h1>
          <Status />
          <button type="button" onClick={() => logIn("")}>
            Log out {isDev && token}
          </button>
        </header>
        <Shelves />
      </main>
    </ClientProvider>
  );
}

/** In development any name is a token. Replace this form by the login of your provider. */
function Login({ logIn }: { logIn: (token: string) => void }) {
  return (
    <main>
      <header>
        <h1>Warehouse</h1>
      </header>
      <form action={(form) => logIn(String(form.get("token")).trim())}>
        <label>
          {isDev ? "Your name" : "Your token"}
          <input name="token" type={isDev ? "text" : "password"} required />
        </label>
        <button type="submit">Log in</button>
      </form>
    </main>
  );
}

/** A token cannot have spaces, brackets or accents. */
function nameAsToken(name: string): string {
  return encodeURIComponent(name).replaceAll("(", "%28").replaceAll(")", "%29");
}

function Status() {
  const { status, isOutdated } = useClient();
  return (
    <>
      {isOutdated && <a href="./">Load the new release</a>}
      <output className={status}>{status}</output>
    </>
  );
}
