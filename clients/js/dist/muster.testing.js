import { spawn } from "node:child_process";
import { createHmac, randomUUID } from "node:crypto";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
// src/testing/index.ts
const DEV_KEY = "muster-dev";
const TOKEN_SECONDS = 3600;
const SERVE = [
	"serve",
	"--dev",
	"--listen",
	"127.0.0.1:0",
	"--api-listen",
	"127.0.0.1:0"
];
async function startNode(options = {}) {
	const binary = options.binary ?? process.env.TEST_MUSTER_BINARY ?? "muster";
	const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("MUSTER_")));
	const args = [...SERVE, ...options.flags ?? []];
	if (args.some((arg) => /^--config(=|$)/.test(arg))) args.push("--fixture");
	const child = spawn(binary, args, {
		env,
		stdio: [
			"ignore",
			"ignore",
			"pipe"
		]
	});
	const kill = () => child.kill();
	process.once("exit", kill);
	const closed = new Promise((resolve) => child.once("close", resolve)).then(() => process.off("exit", kill));
	const addresses = await readAddresses(child, child.stderr);
	return {
		createApp: () => createApp(addresses),
		async stop() {
			kill();
			await closed;
		}
	};
}
function readAddresses(child, log) {
	return new Promise((resolve, reject) => {
		let output = "";
		const lines = createInterface({ input: log });
		lines.on("line", (line) => {
			output += `\n${line}`;
			const [, listen, api] = /^ready listen=(\S+) api=(\S+)/.exec(line) ?? [];
			if (!listen || !api) return;
			lines.removeAllListeners("line");
			resolve({
				listen,
				api
			});
		});
		child.once("error", ({ message }) => {
			reject(/* @__PURE__ */ new Error(`cannot start Muster (${message}): put it on the PATH or set TEST_MUSTER_BINARY`));
		});
		child.once("close", () => reject(/* @__PURE__ */ new Error(`Muster exited before it was ready:${output}`)));
	});
}
function createApp({ listen, api }) {
	const name = randomUUID();
	return {
		name,
		backend: {
			urls: [`http://${api}`],
			key: DEV_KEY,
			app: name
		},
		client: (user, claims) => ({
			url: `ws://${listen}/v1/ws`,
			token: signToken({
				...claims,
				sub: user,
				app: name
			}),
			storagePrefix: `${name}.${user}.`,
			WebSocket: findSocketClass()
		})
	};
}
function findSocketClass() {
	try {
		return createRequire(resolve("package.json"))("ws").WebSocket;
	} catch {
		return;
	}
}
function signToken(claims) {
	const now = Math.floor(Date.now() / 1e3);
	const encode = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");
	const signed = `${encode({ alg: "HS256" })}.${encode({
		iat: now,
		exp: now + TOKEN_SECONDS,
		...claims
	})}`;
	return `${signed}.${createHmac("sha256", DEV_KEY).update(signed).digest("base64url")}`;
}
export { startNode };
