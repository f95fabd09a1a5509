// Small pieces of markup in the kit's look.
/** @import { ReactNode } from "/v1/ui/chat.js" */
import { Dialog, IconButton, createElement as h, useKit } from "/v1/ui/chat.js";

/** Renders the two lines of text beside an avatar. @param {ReactNode} title @param {ReactNode} [line] */
export const summary = (title, line) =>
  h("span", { className: "mu-stack" }, h("b", null, title), line && h("small", null, line));

/** Renders a text field with its label. @param {string} label @param {Record<string, unknown>} props */
export const textField = (label, props) =>
  h("label", null, label, h("input", { className: "mu-input", dir: "auto", autoComplete: "off", ...props }));

/** A dialog that has a title and a close button, but no form. @param {{ title: string, children?: ReactNode }} props */
export function Sheet({ title, children }) {
  const { showDialog, strings } = useKit();
  const close = h(IconButton, { icon: "close", label: strings.close, onClick: () => showDialog(undefined) });
  const head = h("div", { className: "title" }, h("h2", null, title), close);
  return h(Dialog, { label: title, children: h("div", { className: "mu-form sheet" }, head, children) });
}
