import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readText } from "../build/project.js";
import { App, TOOL_ENV } from "./app.ts";
import { until } from "./wait.ts";

/** Returns the first code block in a language below a heading of the manual. */
function readExample(page: string, heading: string, language: string): string {
  const pattern = new RegExp(`^## ${heading}$.*?^\`{3}${language}\n(.*?)^\`{3}$`, "ms");
  const match = pattern.exec(readText(`../../docs/${page}`));
  assert.ok(match, `${page} has no ${language} block below "${heading}"`);
  return match[1];
}

/** A production build of the Next.js app in next/, whose chat page and token route are the manual's. */
export class Site {
  origin = "";
  buildLog = "";
  #app = new App();
  #server: ChildProcess | undefined;

  async start(musterUrl: string): Promise<void> {
    const app = this.#app;
    const page = readExample("reference/ui.md", "Next.js", "tsx");
    assert.match(page, /wss:\/\/chat\.example\/v1\/ws/);
    app.install("platforms/next");
    app.write("app/page.tsx", page.replace("wss://chat.example/v1/ws", musterUrl));
    app.write("app/token/route.js", readExample("guides/authentication.md", "Next.js", "js"));
    app.write(".env", `MUSTER_JWT_KEY=muster-dev\nNEXT_PUBLIC_MUSTER_HOST=${new URL(musterUrl).host}\n`);
    this.buildLog = app.run("node_modules/.bin/next", "build");
    await this.#serve();
  }

  async #serve(): Promise<void> {
    const args = ["start", "--hostname=127.0.0.1", "--port=0"];
    const server = spawn("node_modules/.bin/next", args, { cwd: this.#app.folder, env: TOOL_ENV });
    this.#server = server;
    let log = "";
    server.stdout.on("data", (text) => (log += text));
    server.stderr.pipe(process.stderr);
    [this.origin] = await until(() => {
      assert.equal(server.exitCode, null, log);
      return /http:\/\/127\.0\.0\.1:\d+(?=\s)/.exec(log);
    });
  }

  async stop(): Promise<void> {
    if (this.#server?.kill()) await once(this.#server, "exit");
    this.#app.remove();
  }
}
