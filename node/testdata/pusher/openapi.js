// @ts-check
// Generates TypeScript from the OpenAPI document with openapi-typescript, and compiles requests against it.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import generate, { astToString } from "openapi-typescript";
import ts from "typescript";

const [document, directory] = process.argv.slice(2);
const usage = `
type Body<Id extends keyof operations> =
  NonNullable<operations[Id]["requestBody"]> extends { content: { "application/json": infer B } } ? B : never;

const publish: Body<"publish"> = { users: ["ann"], client_id: "id", body: 1 };
const claim: Body<"set-claim"> = { id: "call", state: "dnd" };
const disconnect: Body<"disconnect"> = {};
const users: string[] | null | undefined = publish.users;
const rooms = (error: components["schemas"]["Error"]) => error.lobbies?.map((lobby) => lobby.room);
// @ts-expect-error: a user ID is a string
const wrong: Body<"publish"> = { ...publish, users: [1] };

type Batch = webhooks["webhook"]["post"]["requestBody"]["content"]["application/json"];
const offsets = (batch: Batch): number[] => batch.events.map((e) => (e.type === "room.edit" ? e.data.offset : 0));
// @ts-expect-error: the data depends on the type
const mixed = (batch: Batch): number[] => batch.events.map((e) => (e.type === "user.online" ? e.data.offset : 0));
`;
const file = join(directory, "api.ts");
writeFileSync(file, astToString(await generate(pathToFileURL(document))) + usage);
const program = ts.createProgram([file], { strict: true, lib: ["lib.es5.d.ts"], types: [], skipLibCheck: true });
const problems = ts.getPreEmitDiagnostics(program).map((d) => ts.flattenDiagnosticMessageText(d.messageText, "\n"));
assert.deepEqual(problems, []);
