import type { ReactNode } from "react";

/** Classic WebDriver does not report a page's errors, such as a failed hydration. */
const COLLECT_ERRORS = `
  window.errors = [];
  addEventListener("error", (event) => errors.push(event.message));
  addEventListener("unhandledrejection", (event) => errors.push(String(event.reason)));`;

export default function Layout({ children }: { children: ReactNode }) {
  return (
    <html lang="en">
      <body style={{ margin: 0 }}>
        <script>{COLLECT_ERRORS}</script>
        <style>{"* { transition: none !important }"}</style>
        {children}
      </body>
    </html>
  );
}
