// In the element's script, this module takes the place of the emoji picker's library, and loads it on first use.
import type { EmojiPicker as Library, EmojiPickerRootProps } from "frimousse";
import * as React from "react";
import * as jsxRuntime from "react/jsx-runtime";
import { useKit } from "../ui/context.js";

let library: typeof Library | undefined;

async function loadLibrary(): Promise<typeof Library> {
  const { default: instantiate } = await import("./pickerlibrary.js");
  library ??= instantiate((name) => (name === "react" ? React : jsxRuntime)).EmojiPicker;
  return library;
}

function Root(props: EmojiPickerRootProps): React.ReactNode {
  const { attempt } = useKit();
  const [loaded, setLoaded] = React.useState(library);
  const root = React.useRef<HTMLDivElement>(null);
  React.useLayoutEffect(() => {
    if (!loaded) attempt(() => loadLibrary().then(setLoaded));
    else if (root.current?.closest("dialog[open]")) root.current.querySelector("input")?.focus(); // it opened empty
  }, [loaded, attempt]);
  return loaded ? <loaded.Root {...props} ref={root} /> : <div className={props.className} aria-busy="true" />;
}

/** The other parts render only inside the root, and therefore after the library has loaded. */
const PARTS = ["Search", "SkinToneSelector", "Viewport", "Loading", "Empty", "List", "ActiveEmoji"] as const;
const parts = PARTS.map((name) => [name, (props: object) => React.createElement(library?.[name] as React.FC, props)]);

export const EmojiPicker = { Root, ...Object.fromEntries(parts) };
