// What users do in the browser tests, and how they find it.

export const PHONE = { viewport: { width: 390, height: 780 }, hasTouch: true, isMobile: true };

export const see = (locator) => locator.waitFor();
export const gone = (locator) => locator.waitFor({ state: "hidden" });
export const button = (within, name) => within.getByRole("button", { name, exact: true });
export const field = (page, name = "Message") => page.getByRole("textbox", { name, exact: true });
export const row = (page, text) =>
  page.locator(".mu-main article").filter({ has: page.locator(".mu-markdown", { hasText: text }) });

export async function say(page, text, name) {
  await field(page, name).fill(text);
  await field(page, name).press("Enter");
}
export async function act(message, name) {
  await message.focus();
  await button(message, name).click();
}
export async function choose(message, item) {
  await act(message, "Message actions");
  await message.page().getByRole("menuitem", { name: item }).click();
}
export const confirm = (page, name) => button(page.getByRole("dialog"), name).click();
