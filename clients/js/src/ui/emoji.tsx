import { type EmojiDataResolver, type EmojiPickerListComponents, EmojiPicker as Picker } from "frimousse";
import { type ReactNode, createContext, useContext, useLayoutEffect, useState } from "react";
import { replaceable, useKit } from "./context.js";
import { IconButton } from "./controls.js";
import { Dialog } from "./dialogs.js";

const FREQUENT = ["👍", "❤️", "😂", "🎉", "😮", "🙏", "👀", "✅"];

// The app's bundler makes a chunk of the data, which therefore loads on demand from the app's own origin.
const loadEnglish: EmojiDataResolver = async () => (await import("./emojidata.js")).default;

// The picker sorts its results by category and selects the first. The emoji with exactly this name takes its place.
const WantedName = /* @__PURE__ */ createContext("");

/**
 * Selects an emoji until the returned function is called. The picker publishes its state once per frame, so new results
 * in the same frame undo a selection without a render.
 */
function repeatEachFrame(select: () => void): () => void {
  let frame = 0;
  const run = () => {
    select();
    frame = requestAnimationFrame(run);
  };
  run();
  return () => cancelAnimationFrame(frame);
}

// The picker counts rows and columns from 0, and ARIA from 1. The picker therefore scrolls to the row before the active
// one, and the rows' scroll margin in layout.css makes up for that.
const plusOne = (index: number | undefined) => (index === undefined ? index : index + 1);
const GRID: Partial<EmojiPickerListComponents> = {
  Row: (props) => <div {...{ ...props, "aria-rowindex": plusOne(props["aria-rowindex"]) }} />,
  Emoji({ emoji, ...props }) {
    const select = useContext(WantedName) === emoji.label.toLowerCase() && !emoji.isActive && props.onPointerEnter;
    useLayoutEffect(() => (select ? repeatEachFrame(select as () => void) : undefined), [select]);
    const column = { "aria-colindex": plusOne(props["aria-colindex"]) };
    return <button {...props} {...column} type="button">{emoji.emoji}</button>;
  },
};

/** A searchable grid of emoji. */
export const EmojiPicker = replaceable<{ onPick(emoji: string): void }>("EmojiPicker", ({ onPick }) => {
  const { strings, emoji } = useKit();
  const [wanted, setWanted] = useState(""); // until the user moves the selection
  const data = emoji ? { emojibaseUrl: emoji.url, locale: emoji.locale } : { resolveEmojiData: loadEnglish };
  return (
    <Picker.Root className="mu-emoji" columns={FREQUENT.length} onEmojiSelect={(one) => onPick(one.emoji)} {...data}
      onKeyDown={({ key }) => key.startsWith("Arrow") && setWanted("")}>
      <div className="mu-line">
        <Picker.Search className="mu-input" placeholder={strings.searchEmoji} aria-label={strings.searchEmoji}
          onChange={(event) => setWanted(event.currentTarget.value.trim().toLowerCase())} />
        <Picker.SkinToneSelector aria-label={strings.skinTone} title={strings.skinTone} />
      </div>
      <div className="mu-frequent">
        {FREQUENT.map((one) => <button key={one} type="button" onClick={() => onPick(one)}>{one}</button>)}
      </div>
      <Picker.Viewport tabIndex={0} role="group" aria-label={strings.emoji} onPointerMove={() => setWanted("")}>
        <Picker.Loading className="mu-placeholder">{strings.loading}</Picker.Loading>
        <Picker.Empty className="mu-placeholder">{strings.noResults}</Picker.Empty>
        <WantedName.Provider value={wanted}>
          <Picker.List components={GRID} aria-label={strings.emoji} />
        </WantedName.Provider>
      </Picker.Viewport>
    </Picker.Root>
  );
});

/** A button that opens the emoji picker. */
export function EmojiButton({ label, onPick }: { label: string; onPick(emoji: string): unknown }): ReactNode {
  const { showDialog, attempt } = useKit();
  const pick = (emoji: string) => {
    showDialog(undefined);
    attempt(() => onPick(emoji));
  };
  const open = (anchor: Element) =>
    showDialog(<Dialog label={label} anchor={anchor}><EmojiPicker onPick={pick} /></Dialog>);
  return <IconButton icon="emoji" label={label} aria-haspopup="dialog" onClick={(e) => open(e.currentTarget)} />;
}
