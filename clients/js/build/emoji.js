// Converts the part of emojibase-data that the picker needs. The whole package has 49 MB, so it is no dependency.
/** @import { Emoji, MessagesDataset } from "emojibase" */
import { licenseBanner, readText } from "./project.js";

const MAX_VERSION = 15; // newer emoji are blank boxes on many devices
const TONES = ["light", "medium-light", "medium", "medium-dark", "dark"];

/** Returns muster.emoji.js: the English emoji in the format of the picker. */
export function emojiModule() {
  /** @type {Emoji[]} */
  const all = JSON.parse(readText("node_modules/emojibase-data/en/data.json"));
  /** @type {MessagesDataset} */
  const messages = JSON.parse(readText("node_modules/emojibase-data/en/messages.json"));
  const groups = messages.groups.filter(({ key }) => key !== "component");
  const emojis = all
    .filter(({ version, group }) => version <= MAX_VERSION && groups.some(({ order }) => order === group))
    .sort((a, b) => (a.order ?? 0) - (b.order ?? 0))
    .map(convertEmoji);
  const categories = groups.map(({ order, message }) => ({ index: order, label: capitalize(message) }));
  const skinTones = Object.fromEntries(messages.skinTones.map(({ key, message }) => [key, capitalize(message)]));
  const data = { locale: "en", emojis, categories, skinTones };
  return `${licenseBanner(["emojibase-data"])}export default ${JSON.stringify(data)};\n`;
}

/** @param {Emoji} source */
function convertEmoji({ emoji, group, label, version, tags = [], skins }) {
  const byTone = skins?.flatMap(({ tone, emoji }) => (typeof tone === "number" ? [[TONES[tone - 1], emoji]] : []));
  return { emoji, category: group, label, version, tags, skins: byTone && Object.fromEntries(byTone) };
}

/** @param {string} text */
function capitalize(text) {
  return text[0].toUpperCase() + text.slice(1);
}
