import { useEffect, useState } from "react";
import type { Entry, Message, Muster, wire } from "../index.js";
import { useMuster } from "../react/index.js";
import { useKit } from "./context.js";

const PAGE = 100; // messages
const MAX_PAGES = 10; // for one step, so that a long room without pictures is not downloaded whole

export const isPicture = ({ type = "" }: wire.Attachment): boolean =>
  /^image\/(png|jpeg|gif|webp|avif|bmp)$/.test(type);

export interface Picture {
  file: wire.Attachment;
  message?: Entry | Message | undefined;
}
type Side = "older" | "newer";

/** The pictures on one side of the shown one, nearest first, and the offset beyond which there may be more. */
interface Neighbors {
  pictures: Picture[];
  cursor: number | undefined;
}

const picturesOf = (message: Entry | Message): Picture[] =>
  (message.files ?? []).filter(isPicture).map((file) => ({ file, message }));

/** Reads a room's history until it has found a picture. */
async function findMore(muster: Muster, room: string, side: Side, from: Neighbors, pages: number): Promise<Neighbors> {
  let { pictures, cursor } = from;
  const isShown = ({ from = "", edits }: Entry) => !edits && (room.startsWith("direct:") || !muster.isBlocked(from));
  for (let n = 0; n < pages && cursor && !pictures.length; n++) {
    const range = side === "older" ? { before: cursor, messages_only: true } : { after: cursor };
    const page = await muster.history(room, { ...range, limit: PAGE });
    pictures = (page.messages ?? []).filter(isShown).flatMap(picturesOf);
    if (side === "older") pictures.reverse();
    cursor = page.more ? page[side === "older" ? "from" : "to"] : undefined;
  }
  return { pictures, cursor };
}

function startAt(shown: Picture) {
  const all = shown.message ? picturesOf(shown.message) : [shown];
  const index = all.findIndex(({ file }) => file.id === shown.file.id);
  const cursor = shown.message?.offset;
  const older: Neighbors = { pictures: all.slice(0, Math.max(index, 0)).reverse(), cursor };
  const newer: Neighbors = { pictures: all.slice(index + 1), cursor };
  return { shown, older, newer };
}

/** Returns the shown picture of a room, and how to go to the next one on either side. */
export function useGallery(first: Picture) {
  const muster = useMuster();
  const { attempt } = useKit();
  const [gallery, setGallery] = useState(() => startAt(first));
  const room = first.message?.room ?? "";

  // Looking one page ahead usually tells whether there is another picture.
  // biome-ignore lint/correctness/useExhaustiveDependencies: only another picture looks ahead
  useEffect(() => {
    for (const side of ["older", "newer"] as const) {
      const known = gallery[side];
      const add = (found: Neighbors) => setGallery((now) => (now[side] === known ? { ...now, [side]: found } : now));
      if (!known.pictures.length) findMore(muster, room, side, known, 1).then(add, () => {}); // a step tries again
    }
  }, [gallery.shown]);

  const step = async (side: Side) => {
    const known = gallery[side];
    const found = known.pictures.length ? known : await findMore(muster, room, side, known, MAX_PAGES);
    const [shown, ...pictures] = found.pictures;
    const other = side === "older" ? "newer" : "older";
    setGallery((now) => {
      if (now.shown !== gallery.shown) return now;
      if (!shown) return { ...now, [side]: found };
      const behind = { ...now[other], pictures: [now.shown, ...now[other].pictures] };
      return { ...now, shown, [side]: { ...found, pictures }, [other]: behind };
    });
  };
  return {
    shown: gallery.shown,
    has: (side: Side) => gallery[side].pictures.length > 0 || !!gallery[side].cursor,
    go: (side: Side) => attempt(() => step(side)),
  };
}
