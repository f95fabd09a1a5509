// The part of react-dom that the adapter uses. The package has no types of its own.
declare module "react-dom/client" {
  export function createRoot(container: unknown): { render(node: import("react").ReactNode): void; unmount(): void };
}
