import { join } from "node:path";
import type { CallsDriver } from "../calls-driver.ts";
import { copySources } from "../copy-sources.ts";

export const pythonCallsDriver: CallsDriver = {
  write(folder) {
    copySources("python", ["steer_calls.py"], folder);
    return [];
  },

  // As a subpackage, it hides no other module.
  command: (folder, { path }) => ["python3", join(folder, "steer_calls.py"), path.replaceAll("/", ".")],
};
