const MAX_SCALE = 8;
const WHEEL_PX = 300; // of scrolling, which double the size
const LINE_PX = 30;

/** Returns whether a picture is so tall that it is read by scrolling, like a screenshot of a whole page. */
export const isTall = (width: number, height: number): boolean => height > 2.5 * width;

interface Point {
  clientX: number;
  clientY: number;
}

/** Zooms a picture in a scrolling frame. The browser does the panning, except by mouse. */
export class Zoom {
  #frame: HTMLElement;
  readonly image: HTMLImageElement;
  #scale = 1;
  #spread = 0; // the distance between two fingers

  /** Its listeners last as long as the frame. */
  constructor(frame: HTMLElement, image: HTMLImageElement) {
    this.#frame = frame;
    this.image = image;
    frame.addEventListener("wheel", (event) => this.#onWheel(event), { passive: false });
    frame.addEventListener("touchstart", (event) => this.#onTouch(event), { passive: false });
    frame.addEventListener("touchmove", (event) => this.#onTouch(event), { passive: false });
    frame.addEventListener("dblclick", (event) => (this.#scale > this.#initial ? this.reset() : this.by(2.5, event)));
    frame.addEventListener(
      "mousemove",
      (event) => event.buttons === 1 && frame.scrollBy(-event.movementX, -event.movementY),
    );
    this.reset();
  }

  /** The scale at which the whole picture is visible. */
  get #whole(): number {
    const { naturalWidth, naturalHeight } = this.image;
    return Math.min(1, this.#frame.offsetWidth / naturalWidth, this.#frame.offsetHeight / naturalHeight);
  }
  get #isTall(): boolean {
    return isTall(this.image.naturalWidth, this.image.naturalHeight);
  }
  get #initial(): number {
    return this.#isTall ? Math.min(1, this.#frame.clientWidth / this.image.naturalWidth) : this.#whole;
  }
  #resize(scale: number): void {
    this.#scale = Math.min(MAX_SCALE, Math.max(this.#whole, scale));
    this.image.style.width = `${Math.floor(this.image.naturalWidth * this.#scale)}px`;
  }

  reset(): void {
    this.#resize(this.#initial);
    this.#resize(this.#initial); // a scroll bar may have come or gone
  }
  /** Multiplies the size. The part of the picture at a point stays in place, by default the one in the middle. */
  by(factor: number, point?: Point): void {
    const frame = this.#frame.getBoundingClientRect();
    const { clientX: x = frame.x + frame.width / 2, clientY: y = frame.y + frame.height / 2 } = point ?? {};
    const before = this.image.getBoundingClientRect();
    this.#resize(this.#scale * factor);
    const after = this.image.getBoundingClientRect();
    const growth = after.width / before.width;
    this.#frame.scrollBy(after.x + (x - before.x) * growth - x, after.y + (y - before.y) * growth - y);
  }

  #onWheel(event: WheelEvent): void {
    const { ctrlKey, metaKey, deltaX, deltaY, deltaMode } = event; // a pinch on a touchpad sets `ctrlKey`
    if (!ctrlKey && !metaKey && (this.#isTall || Math.abs(deltaX) > Math.abs(deltaY))) return;
    event.preventDefault();
    this.by(2 ** ((-deltaY * (deltaMode ? LINE_PX : 1)) / WHEEL_PX), event);
  }
  #onTouch(event: TouchEvent): void {
    const [a, b] = [event.touches[0], event.touches[1]];
    if (!a || !b) return;
    if (event.cancelable) event.preventDefault();
    const spread = Math.hypot(a.clientX - b.clientX, a.clientY - b.clientY);
    const middle = { clientX: (a.clientX + b.clientX) / 2, clientY: (a.clientY + b.clientY) / 2 };
    if (event.type === "touchmove" && this.#spread) this.by(spread / this.#spread, middle);
    this.#spread = spread;
  }
}
