import { type KeyboardEvent, type ReactNode, useEffect, useRef } from "react";
import type { Message } from "../index.js";
import { useFileUrls } from "../react/index.js";
import { useCurrent, useKit } from "./context.js";
import { Icon, IconButton } from "./controls.js";
import { Dialog } from "./dialogs.js";
import { displayText } from "./format.js";
import { type Picture, useGallery } from "./gallery.js";
import { Zoom } from "./zoom.js";

const STEP = 1.5;

/** Shows a picture in the whole window, with zoom and the room's other pictures. It closes when that one is deleted. */
export function Viewer({ url: firstUrl, ...first }: Picture & { url: string }): ReactNode {
  const { strings, showDialog } = useKit();
  const { shown, has, go } = useGallery(first);
  const { file, message } = shown;
  const close = () => showDialog(undefined);
  useCurrent(message as Message | undefined, close);
  const stored = useFileUrls(message).files.find((one) => one.file.id === file.id);
  const url = stored?.url ?? (file.id === first.file.id ? firstUrl : undefined);
  const name = displayText(file.name);
  const frame = useRef<HTMLElement>(null);
  const zoom = useRef<Zoom>(undefined);
  // biome-ignore lint/correctness/useExhaustiveDependencies: each picture has a frame of its own
  useEffect(() => {
    // A button that the user has pressed keeps the focus, so that they can press it again.
    const isStepping = frame.current?.parentElement?.querySelector("[data-side]:focus");
    if (!isStepping) frame.current?.focus();
  }, [file.id]);

  const onKeyDown = (event: KeyboardEvent) => {
    const { scrollWidth = 0, clientWidth = 0 } = frame.current ?? {};
    const pans = scrollWidth > clientWidth;
    const isRtl = getComputedStyle(event.currentTarget).direction === "rtl";
    const actions: Record<string, (() => void) | false> = {
      "+": () => zoom.current?.by(STEP),
      "=": () => zoom.current?.by(STEP),
      "-": () => zoom.current?.by(1 / STEP),
      0: () => zoom.current?.reset(),
      ArrowLeft: !pans && (() => go(isRtl ? "newer" : "older")),
      ArrowRight: !pans && (() => go(isRtl ? "older" : "newer")),
    };
    const action = actions[event.key];
    if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  };
  const stepButton = (side: "older" | "newer", label: string) => (
    <IconButton icon="back" data-side={side} label={label} aria-disabled={!has(side)} onClick={() => go(side)} />
  );
  const zoomButton = (factor: number, label: string, outline: string) => (
    <button
      type="button"
      className="mu-icon-button"
      aria-label={label}
      title={label}
      onClick={() => zoom.current?.by(factor)}
    >
      <svg className="mu-icon" viewBox="0 0 24 24" aria-hidden="true">
        <path d={outline} />
      </svg>
    </button>
  );
  return (
    <Dialog label={name}>
      {/* biome-ignore lint/a11y/noStaticElementInteractions: the keys are shortcuts for its buttons */}
      <div className="mu-lightbox" onKeyDown={onKeyDown}>
        <div className="mu-header">
          <div className="mu-stack">
            <h2>{name}</h2>
          </div>
          {url && (
            <a className="mu-icon-button" href={url} target="_blank" rel="noreferrer" title={strings.openFile}>
              <Icon name="file" label={strings.openFile} />
            </a>
          )}
          <IconButton icon="close" label={strings.close} onClick={close} />
        </div>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it */}
        <section key={file.id} ref={frame} className="mu-frame" aria-label={name} tabIndex={0}>
          <img
            className="mu-viewer"
            src={url}
            alt={name}
            draggable={false}
            onLoad={({ currentTarget: image }) => {
              if (zoom.current?.image !== image) zoom.current = new Zoom(frame.current as HTMLElement, image);
            }}
          />
        </section>
        <div className="mu-line">
          {stepButton("older", strings.previousPicture)}
          {zoomButton(1 / STEP, strings.zoomOut, "M5 12h14")}
          {zoomButton(STEP, strings.zoomIn, "M12 5v14M5 12h14")}
          {stepButton("newer", strings.nextPicture)}
        </div>
      </div>
    </Dialog>
  );
}
