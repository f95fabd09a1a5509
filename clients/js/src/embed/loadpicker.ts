// In the element's script, this module takes the place of ui/loadpicker.ts.
import * as React from "react";
import * as jsxRuntime from "react/jsx-runtime";

export async function loadPicker() {
  const { default: instantiate } = await import("./pickerlibrary.js");
  return instantiate((name) => (name === "react" ? React : jsxRuntime)).EmojiPicker;
}
