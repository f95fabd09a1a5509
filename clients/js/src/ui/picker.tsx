// The build puts this module in the place of the emoji picker's library, so that the library loads on first use.
import type { EmojiPicker as Library, EmojiPickerRootProps } from "frimousse";
import { type FC, type ReactNode, createElement, useLayoutEffect, useRef, useState } from "react";
import { useKit } from "./context.js";
import { loadPicker } from "./loadpicker.js";

let library: typeof Library | undefined;

async function loadLibrary(): Promise<typeof Library> {
  const loaded = await loadPicker();
  library ??= loaded;
  return library;
}

function Root(props: EmojiPickerRootProps): ReactNode {
  const { attempt } = useKit();
  const [loaded, setLoaded] = useState(library);
  const root = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (!loaded) attempt(() => loadLibrary().then(setLoaded));
    else if (root.current?.closest("dialog[open]")) root.current.querySelector("input")?.focus(); // it opened empty
  }, [loaded, attempt]);
  return loaded ? <loaded.Root {...props} ref={root} /> : <div className={props.className} aria-busy="true" />;
}

/** The other parts render only inside the root, and therefore after the library has loaded. */
const PARTS = ["Search", "SkinToneSelector", "Viewport", "Loading", "Empty", "List", "ActiveEmoji"] as const;
const parts = /* @__PURE__ */ PARTS.map((name) => [
  name,
  (props: object) => createElement(library?.[name] as FC, props),
]);

export const EmojiPicker = /* @__PURE__ */ Object.fromEntries([["Root", Root], ...parts]);
