import { shapes } from "./shapes.js";

const zeros: Record<string, () => unknown> = {
  number: () => 0,
  boolean: () => false,
  string: () => "",
  "[]": () => [],
  "{}": () => ({}),
};

/** @internal Adds the fields that the server has omitted from a decoded value because they are empty or zero. */
export function fillDefaults(value: unknown, shape: string): void {
  if (typeof value !== "object" || value === null) return;
  if (shape.startsWith("[]") || shape.startsWith("{}")) {
    for (const item of Object.values(value)) fillDefaults(item, shape.slice(2));
    return;
  }
  const fields = value as Record<string, unknown>;
  for (const [name, inner] of Object.entries(shapes[shape] ?? {})) {
    const zero = zeros[inner] ?? zeros[inner.slice(0, 2)];
    if (name in fields) fillDefaults(fields[name], inner);
    else if (zero) fields[name] = zero();
  }
}
