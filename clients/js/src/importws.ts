/**
 * @internal Imports the package `ws`, or resolves to undefined. The build replaces this module for React Native,
 * because Hermes rejects any file with a dynamic import.
 *
 * The variable keeps an app's bundler from resolving the import. In the presence entry, the minifier inlines it, and
 * bundles for Node rely on that to contain the package. The `try` marks it as optional there.
 */
export async function importWs(): Promise<{ WebSocket: typeof WebSocket } | undefined> {
  const name = "ws";
  try {
    return await import(/* @vite-ignore */ /* webpackIgnore: true */ name);
  } catch {
    return undefined;
  }
}
