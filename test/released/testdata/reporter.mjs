// A reporter for Node's test runner that writes what a Go test binary does with -test.v=test2json.
import { inspect } from "node:util";

export default async function* report(events) {
  let path = [];
  let outcome = "PASS";
  for await (const { type, data } of events) {
    if (type === "test:diagnostic") yield `${data.message}\n`;
    if (type === "test:start") path = [...path.slice(0, data.nesting), data.name.replace(/[\s/]/g, "_")];
    if (type !== "test:pass" && type !== "test:fail") continue;
    if (data.skip === "test name does not match pattern") continue;
    const name = path.slice(0, data.nesting + 1).join("/");
    if (type === "test:pass") {
      yield `\x16--- ${data.skip ? "SKIP" : "PASS"}: ${name}\n`;
    } else {
      outcome = "FAIL";
      yield `\x16--- FAIL: ${name}\n${inspect(data.details.error.cause ?? data.details.error)}\n`;
    }
  }
  yield `\x16${outcome}\n`;
}
