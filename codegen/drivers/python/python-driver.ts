import { join } from "node:path";
import { snakeCase } from "../../model/naming.ts";
import { copySources } from "../copy-sources.ts";
import { caseLine, type Driver, reportedProblem } from "../driver.ts";
import { PythonText } from "./python-text.ts";

export const pythonDriver: Driver = {
  name: "Python",
  version: ["python3", "--version"],

  write(folder) {
    copySources("python", ["check_codec.py"], folder);
    return [];
  },

  command: (folder) => ["python3", "-B", join(folder, "check_codec.py")],

  request: (codec, one) =>
    caseLine(codec, one, {
      // As a subpackage, it hides no other module.
      package: codec.path.replaceAll("/", "."),
      functions: snakeCase(one.family.typeName),
      text: one.message && new PythonText(codec.model, one.family, one.version).message(one.message),
    }),

  problem: reportedProblem,
};
