// Prints the members that the npm package's exported types require, and did not require in a release.
// Usage: node required.mjs RELEASE/clients/js CHECKOUT/clients/js
import { readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const [released, current] = process.argv.slice(2);
const { API, SymbolFlags } = await import(createRequire(join(current, "package.json")).resolve("typescript/sync"));

const entries = readdirSync(join(released, "dist")).filter((file) => file.endsWith(".d.cts"));
const versionsOf = (entry) => [released, current].map((folder) => join(folder, "dist", entry));
const api = new API({ cwd: current });
const program = api.createProgram(entries.flatMap(versionsOf), { strict: true, types: [] });
const { checker } = program.getProject();

const resolve = (symbol) => (symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
const exportsOf = (module) => new Map(checker.getExportsOfModule(module).map((one) => [one.name, resolve(one)]));
const membersOf = (type) => new Map(checker.getPropertiesOfType(type).map((one) => [one.name, one]));
const typeOf = (member) => checker.getNonNullableType(checker.getTypeOfSymbol(member));
const isRequired = (member) => !!member && !(member.flags & SymbolFlags.Optional);
const isInline = (type) => !type.getAliasSymbol() && type.getSymbol()?.flags & SymbolFlags.TypeLiteral;

function compareTypes(path, before, now) {
  const oldMembers = membersOf(before);
  for (const [name, member] of membersOf(now)) {
    const old = oldMembers.get(name);
    if (isRequired(member) && !isRequired(old)) console.log(`${path}.${name}`);
    else if (old && isInline(typeOf(member))) compareTypes(`${path}.${name}`, typeOf(old), typeOf(member));
  }
}

/** Compares interfaces and type aliases. A program gets the members of a class from its constructor. */
function compareModules(path, before, now) {
  const oldExports = exportsOf(before);
  for (const [name, symbol] of exportsOf(now)) {
    const old = oldExports.get(name);
    if (!old || symbol.flags & SymbolFlags.Class) continue;
    if (symbol.flags & SymbolFlags.Module) compareModules(`${path}${name}.`, old, symbol);
    else if (symbol.flags & SymbolFlags.Type)
      compareTypes(path + name, checker.getDeclaredTypeOfSymbol(old), checker.getDeclaredTypeOfSymbol(symbol));
  }
}

for (const entry of entries) {
  const modules = versionsOf(entry).map((file) => checker.getSymbolAtLocation(program.getSourceFile(file)));
  compareModules("", ...modules);
}
api.close();
