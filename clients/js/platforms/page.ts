import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { error, Key, type WebDriver, type WebElement } from "selenium-webdriver";
import { pathOf } from "../build/project.js";
import { until } from "./wait.ts";

const SCREENSHOTS = pathOf("../../bin/screenshots");

/** Runs in the page. It also searches the shadow root of the widget. */
function findVisible(selector: string, text: string): Element | undefined {
  const root = document.querySelector("muster-chat")?.shadowRoot ?? document;
  return [...root.querySelectorAll(selector)].find(
    (element) => element.textContent.includes(text) && element.checkVisibility({ visibilityProperty: true }),
  );
}

/** Runs in the page. */
async function isAtRest(element: Element): Promise<boolean> {
  const measure = () => JSON.stringify(element.getBoundingClientRect());
  const before = measure();
  for (let frames = 0; frames < 3; frames++) await new Promise(requestAnimationFrame);
  return measure() === before;
}

/** Waits like `until`, and tries again if the page removes an element while the driver is using it. */
function untilInPage<T>(get: () => Promise<T>, what: string): Promise<NonNullable<T>> {
  return until(async () => {
    try {
      return await get();
    } catch (cause) {
      if (cause instanceof error.StaleElementReferenceError) return undefined;
      throw cause;
    }
  }, what);
}

/** What a user does in a browser's window. */
export class Page {
  readonly driver: WebDriver;

  constructor(driver: WebDriver) {
    this.driver = driver;
  }

  /** Opens a URL as a user who has not been there before. */
  async open(url: string, user: string): Promise<void> {
    await this.driver.get(new URL("/blank.html", url).href);
    await this.driver.executeScript(`localStorage.clear(); sessionStorage.clear(); document.cookie = "user=${user}"`);
    await this.driver.get(url);
  }

  /** Waits for a visible element that contains a text. */
  see(selector: string, text = ""): Promise<WebElement> {
    return untilInPage(() => this.#find(selector, text), `${selector} ${text}`);
  }

  async gone(selector: string): Promise<void> {
    await untilInPage(async () => !(await this.#find(selector, "")), `${selector} to disappear`);
  }

  #find(selector: string, text: string): Promise<WebElement | null> {
    return this.driver.executeScript(findVisible, selector, text);
  }

  /** Waits for an element that does not move, so that the pointer cannot miss it. */
  #findAtRest(selector: string, text = ""): Promise<WebElement> {
    return untilInPage(async () => {
      const element = await this.see(selector, text);
      return (await this.driver.executeScript(isAtRest, element)) ? element : undefined;
    }, `${selector} ${text} to stop moving`);
  }

  async hover(selector: string, text?: string): Promise<void> {
    const origin = await this.#findAtRest(selector, text);
    await this.driver.actions().move({ origin, duration: 0 }).perform();
  }

  async click(selector: string, text?: string): Promise<void> {
    const origin = await this.#findAtRest(selector, text);
    await this.driver.actions().move({ origin, duration: 0 }).click().perform();
  }

  press(label: string): Promise<void> {
    return this.click(`button[aria-label="${label}"]`);
  }

  async choose(menu: string, item: string): Promise<void> {
    await this.press(menu);
    await this.click('[role="menuitem"]', item);
  }

  /** Types into the element that has the focus. */
  type(keys: string): Promise<void> {
    return this.driver.actions().sendKeys(keys).perform();
  }

  async send(text: string, within = ".mu-main"): Promise<void> {
    await this.click(`${within} textarea`);
    await this.type(text + Key.ENTER);
  }

  async attach(path: string): Promise<void> {
    const parent = await this.see(":has(> input[type=file])");
    await parent.findElement({ css: "input[type=file]" }).sendKeys(path);
  }

  /** Returns the uncaught errors that the app's layout has collected. */
  async errors(): Promise<string[]> {
    const errors = await this.driver.executeScript<string[]>("return window.errors");
    // This notice only means that the virtual list measures some rows in the next frame.
    return errors.filter((message) => !message.startsWith("ResizeObserver loop"));
  }

  async saveScreenshot(name: string): Promise<void> {
    // WebKit captures the last frame that it has drawn, so wait for new ones.
    await this.driver.executeScript(isAtRest, this.driver.findElement({ css: "body" }));
    mkdirSync(SCREENSHOTS, { recursive: true });
    writeFileSync(join(SCREENSHOTS, `${name.replace(/\W+/g, "-")}.png`), await this.driver.takeScreenshot(), "base64");
  }
}
