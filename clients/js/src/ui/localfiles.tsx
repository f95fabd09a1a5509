import { type ReactNode, useEffect, useState } from "react";
import type { Message } from "../index.js";
import { useKit } from "./context.js";

/** Opening any other type from a `blob:` URL, such as HTML or SVG, would run it in the page's origin. */
const PREVIEWED = /^(image\/(png|jpeg|gif|webp|avif|bmp)|(audio|video)\/[\w.-]+)(;|$)/;

/**
 * Returns the download URL of a message's file, or until there is one, a URL for its copy on this device. The copy
 * outlasts the unsent message, so that a picture does not disappear while its download URL is loading.
 */
export function usePreviewUrl(message: Message, index: number, url: string | undefined): string | undefined {
  const data = message.uploads?.[index]?.data;
  const [copy, setCopy] = useState<Blob>();
  const [localUrl, setLocalUrl] = useState<string>();
  const wanted = url ? undefined : (data ?? copy);
  if (wanted !== copy) setCopy(wanted);
  useEffect(() => {
    if (!copy || !PREVIEWED.test(copy.type)) return;
    const created = URL.createObjectURL(copy);
    setLocalUrl(created);
    return () => {
      setLocalUrl(undefined);
      URL.revokeObjectURL(created);
    };
  }, [copy]);
  return url ?? localUrl;
}

/** How much of an unsent message's files has been uploaded. */
export function UploadProgress({ message }: { message: Message }): ReactNode {
  const { strings } = useKit();
  const { state, files = [], uploads } = message;
  if (state !== "sending" || !uploads?.some(({ progress }) => progress < 1)) return null;
  const total = files.reduce((sum, { size }) => sum + size, 0);
  const sent = files.reduce((sum, { size }, i) => sum + size * (uploads[i]?.progress ?? 0), 0);
  return <progress className="mu-progress" value={sent} max={total || 1} aria-label={strings.sending} />;
}
