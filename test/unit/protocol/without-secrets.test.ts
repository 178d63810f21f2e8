import { describe, expect, test } from "vitest";
import { withoutSecrets } from "../../../runtime/protocol/shared/without-secrets.ts";
import { sampleSecret, sampleSecretKeys } from "../../support/sample-secrets.ts";

describe("a message", () => {
  const [secretKey = ""] = sampleSecretKeys(1);
  test.each([
    ["a key", secretKey],
    ["a key as an option", `--${secretKey}`],
    ["half a key and more", `KEY=${secretKey.slice(0, 25)}`],
    ["a token in hexadecimal", sampleSecret(0).toString("hex")],
    ["a token in Base64", sampleSecret(0).toString("base64")],
    ["a token in Base64 for URLs", sampleSecret(0).toString("base64url")],
    ["a key with signs only at its beginning", "?=lyW/yA:jO3D7B2g15Cv@iKZutkvD1x0r:HZ8f"],
    ["a key without signs", "lyW/yA:jO3D7B2g15Cv@iKZutkvD1x0r:HZ8fq.T"],
    ["a key that contains the end of a scheme", "lyW/yA:jO3D7B2g15C{v@iKZutkvD1x0r:H-ab://"],
  ])("with %s does not show it", (_what, secret) => {
    const message = withoutSecrets(`address "${secret}" cannot be used: write it like tcp://[::1]:7000`);
    expect(message).not.toContain(secret.slice(8, 24));
    expect(message).toMatch(/^address ".*" cannot be used: write it like tcp:\/\/\[::1\]:7000$/);
  });

  test("hides a secret beside a stack frame, and in the URL of one", () => {
    const frame = "\n    at webhook (file:///srv/my-service/dist/server.js:12:9)";
    expect(withoutSecrets(`${secretKey}${frame} ${secretKey}${frame}`)).toBe(`(hidden)${frame} (hidden)${frame}`);
    expect(withoutSecrets("    at https://root:hunter2@example.com/a.js:1:2")).not.toContain("hunter2");
  });

  test("shows none of 20,000 keys", () => {
    const shown = sampleSecretKeys(20_000).filter((key) => withoutSecrets(`"${key}"`).includes(key.slice(8, 24)));
    expect(shown).toEqual([]);
  });

  test.each(["AkeGtH7YMFUzQYd<p3iG*c-y0]>]/7ryq!uk#-.u", "MDEyMzQ1Njc4OWFiY2RlZmdoaWprbG1ub3BxIQ=="])(
    "with %s as the host of a URL does not show it",
    (secret) => {
      expect(withoutSecrets(`address "tcp://${secret}:7000" cannot be used`)).toBe(
        'address "tcp://(hidden)" cannot be used',
      );
    },
  );

  test("shows an address without the password in it", () => {
    expect(withoutSecrets('endpoint "https://root:p@ss/word@10.0.0.1:2379" is none')).toBe(
      'endpoint "https://(hidden)@10.0.0.1:2379" is none',
    );
  });

  test.each([
    "address tcp://[2001:db8:85a3::8a2e:370:7334]:7000 cannot be used",
    "http://127.0.0.1:7001/api/sessions?filter=zebra&order=age is not there",
    "endpoint https://etcd-0.example.com:2379, https://etcd-1.example.com:2379 gave no answer",
    "write it like tcp://127.0.0.1:7000 (or tcp://[::1]:7000)",
    "key file /home/alice/projects(old)/hawser/keys/alice.key cannot be read",
    "session 0b9f3c1e-6a52-4d7e-9a3b-2f1c5d7e8a90 is none",
    "/Users/Bob/0b9f3c1e-6a52-4d7e-9a3b-2f1c5d7e8a90 is in use",
    "/tmp/hawser-QxZaBW/README.md cannot be read since 2026-01-01T00:00:00.000Z",
    "memberId is a-long-name-of-a-member.in.a.cluster.example.com",
    "give the key by the environment (keyPairFromEnvironment): it is text",
    "frame 7a72616674010300000019b76daa800 is short",
    "give the server a larger heap with node --max-old-space-size=MIB, because it is full",
    "set NODE_OPTIONS=--max-semi-space-size=16",
    "Error: down\n    at webhook (file:///srv/my-service/dist/server.js:12:9)",
    "    at async file:///srv/node_modules/@scope/package/dist/index.js:1:20",
    "    at Object.<anonymous> (/srv/my service/app/[id]/(shop)/route.js:3:4)",
    "    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)",
    "    at #answer (file:///C:/Users/Bob/my-service/server.js:3:4)",
  ])("without secrets stays as it is: %s", (message) => {
    expect(withoutSecrets(message)).toBe(message);
  });
});
