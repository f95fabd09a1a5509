const MAX_AREA = 2_048 * 2_048; // pixels
const MAX_SIDE = 16_383; // WebP's limit
const QUALITY = 0.85;
const PHOTO_TYPE = /^image\/(jpeg|png|webp|avif|hei[cf])$/;
const PHOTO_NAME = /\.(jpe?g|png|webp|avif|hei[cf])$/i; // some systems report no type for HEIC
/** The first bytes of the same formats, in Latin-1, for a photo whose name and type don't reveal it. */
const PHOTO_START = /^(\xff\xd8\xff|.PNG\r\n|RIFF.{4}WEBP|.{4}ftyp(avi[fs]|hei[cx]|mif1))/s;

/** A file that is ready to upload, with its size in pixels if it is a picture. */
export interface PreparedFile {
  file: File;
  width?: number;
  height?: number;
}

/** The Blob of React Native has no `arrayBuffer`, and Node has no FileReader. */
function readBytes(blob: Blob): Promise<ArrayBuffer> {
  if (typeof blob.arrayBuffer === "function") return blob.arrayBuffer();
  return new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result as ArrayBuffer);
    reader.onerror = () => reject(reader.error);
    reader.readAsArrayBuffer(blob);
  });
}

/**
 * Encodes a JPEG, PNG, WebP, AVIF or HEIC picture again, with at most 4.2 megapixels, which removes its location and
 * all other metadata. Other files stay as they are. It rejects with UNREADABLE_PICTURE rather than pass on a photo that
 * it cannot decode. With `original`, it only measures the picture.
 */
export async function prepareFile(file: File, options?: { original?: boolean }): Promise<PreparedFile> {
  const start = String.fromCharCode(...new Uint8Array(await readBytes(file.slice(0, 12))));
  const isPhoto = PHOTO_START.test(start) || PHOTO_TYPE.test(file.type) || PHOTO_NAME.test(file.name);
  if (!isPhoto && file.type !== "image/gif") return { file };
  // It applies the EXIF orientation. React Native lacks it, so pictures can only be sent as originals there.
  const bitmap = await globalThis.createImageBitmap?.(file).catch(() => undefined);
  if (!bitmap && options?.original) return { file };
  if (!bitmap) throw Object.assign(new Error(`cannot read the picture ${file.name}`), { name: "UNREADABLE_PICTURE" });
  try {
    const size = { width: bitmap.width, height: bitmap.height };
    if (!isPhoto || options?.original) return { file, ...size }; // a GIF keeps its animation
    const longerSide = Math.max(size.width, size.height);
    const scale = Math.min(1, Math.sqrt(MAX_AREA / (size.width * size.height)), MAX_SIDE / longerSide);
    const scaled = (side: number) => Math.max(1, Math.round(side * scale));
    const [width, height] = [scaled(bitmap.width), scaled(bitmap.height)];
    const canvas = new OffscreenCanvas(width, height);
    const context = canvas.getContext("2d") as OffscreenCanvasRenderingContext2D;
    context.imageSmoothingQuality = "high";
    context.drawImage(bitmap, 0, 0, width, height);
    const type = `image/${/PNG|WEBP/.exec(start)?.[0].toLowerCase() ?? "jpeg"}`; // the first two can be transparent
    const blob = await canvas.convertToBlob({ type, quality: QUALITY });
    const name = blob.type === file.type ? file.name : `${file.name.replace(PHOTO_NAME, "")}.${blob.type.slice(6)}`;
    return { file: new File([blob], name, { type: blob.type }), width, height };
  } finally {
    bitmap.close();
  }
}
