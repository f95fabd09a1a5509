import { type MouseEvent, type SyntheticEvent, useState } from "react";
import type { Message, wire } from "../index.js";
import { useFileUrls } from "../react/index.js";
import { type PictureSize, readBody } from "../stores/index.js";
import { replaceable, useKit } from "./context.js";
import { Icon } from "./controls.js";
import { displayText } from "./format.js";
import { isPicture } from "./gallery.js";
import { UploadProgress, usePreviewUrl } from "./localfiles.js";
import { Link } from "./markdown.js";
import { Viewer } from "./viewer.js";
import { isTall } from "./zoom.js";

const BOX = 320; // pixels; the longer side of a picture
const MIN_SIDE = 80;
const MAX_MEASURED = 5_000_000; // bytes of a recording that may be read to find its length

export interface AttachmentProps {
  file: wire.Attachment;
  /** The download URL. It is undefined while it loads, and until the message is stored. */
  url: string | undefined;
  size?: Pick<PictureSize, "width" | "height"> | undefined;
  /** The file's message. The enlarged picture closes when it is deleted. */
  message?: Message | undefined;
}

/**
 * Makes a player find the length of a recording that states none, as MediaRecorder writes them. Until then it has no
 * seek bar. Seeking beyond the end reads the whole file.
 */
function findDuration({ currentTarget: player }: SyntheticEvent<HTMLMediaElement>): void {
  if (player.duration !== Infinity || !player.paused || player.currentTime) return;
  player.addEventListener("seeked", () => (player.currentTime = 0), { once: true });
  player.currentTime = Number.MAX_SAFE_INTEGER;
}

function boxOf({ width, height }: Pick<PictureSize, "width" | "height">) {
  // A tall picture shows its top, instead of becoming a thin strip.
  const [w, h] = isTall(width, height) ? [width, Math.max(width / 0.75, Math.min(height, BOX))] : [width, height];
  const scaled = (side: number) => Math.max(MIN_SIDE, Math.round(side * Math.min(1, BOX / Math.max(w, h))));
  return { width: scaled(w), aspectRatio: `${scaled(w)} / ${scaled(h)}` };
}

/** One picture, player or download. A picture has its final size before it loads, so the list does not move. */
export const Attachment = replaceable<AttachmentProps>("Attachment", ({ file, url, size, message }) => {
  const { format, showDialog } = useKit();
  const { type = "", size: bytes = 0 } = file; // an import can leave them out
  const name = displayText(file.name);
  const [broken, setBroken] = useState<string>();
  const media = { src: url, onError: () => setBroken(url) };
  const kind = url && url === broken ? "file" : isPicture(file) ? "picture" : type.toLowerCase().split("/")[0];
  if (kind === "picture") {
    const { width = BOX, height = BOX * 0.75 } = size ?? {};
    const enlarge = (event: MouseEvent) => {
      if (!url || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      showDialog(<Viewer url={url} file={file} message={message} />);
    };
    return (
      <a className="mu-picture" style={boxOf({ width, height })} data-tall={isTall(width, height) || undefined}
        href={url} target="_blank" rel="noreferrer" onClick={enlarge}>
        {url ? <img {...media} alt={name} /> : name}
      </a>
    );
  }
  if (kind === "audio" || kind === "video") {
    const Player = kind;
    return (
      <Player className="mu-player" {...media} controls preload="metadata" aria-label={name}
        onLoadedMetadata={kind === "audio" && bytes <= MAX_MEASURED ? findDuration : undefined} />
    );
  }
  return (
    <a className="mu-file" href={url} download={file.name} target="_blank" rel="noreferrer">
      <Icon name="file" />
      <span className="mu-stack"><b>{name}</b><small>{format.bytes(bytes)}</small></span>
    </a>
  );
});

function MessageFile({ index, ...props }: AttachmentProps & { message: Message; index: number }) {
  return <Attachment {...props} url={usePreviewUrl(props.message, index, props.url)} />;
}

/** All files of a message. */
export const Attachments = replaceable<{ message: Message }>("Attachments", ({ message }) => {
  const { files } = useFileUrls(message);
  const { pictures, links } = readBody(message);
  return !!(message.files?.length || links.length) && (
    <div className="mu-attachments">
      {message.files?.map((file, i) => (
        // biome-ignore lint/suspicious/noArrayIndexKey: a file keeps its position, but its ID changes with its upload
        <MessageFile key={i} index={i} file={file} url={files[i]?.url} message={message}
          size={pictures.find(({ index }) => index === i)} />
      ))}
      <UploadProgress message={message} />
      {links.map(({ name, url }) => <Link key={url} url={url} text={displayText(name)} />)}
    </div>
  );
});
