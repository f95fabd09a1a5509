// build/bundles.js generates this module, as dist/muster.picker.js. It receives the script's own copy of Preact.
export default function instantiate(require: (name: string) => unknown): typeof import("frimousse");
