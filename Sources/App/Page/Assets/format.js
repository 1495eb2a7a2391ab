// Numbers and times, in the units that the commands use.

/** @type {(number: number) => string} */
export function bytes(number) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
  const power = Math.min(units.length - 1, Math.floor(Math.log2(Math.max(1, Math.abs(number))) / 10));
  const value = number / 1024 ** power;
  return `${value.toFixed(power === 0 || value >= 100 ? 0 : value >= 10 ? 1 : 2)}\u00a0${units[power]}`;
}

/** @type {(number: number, one: string, many?: string) => string} */
export function count(number, one, many = `${one}s`) {
  return `${number.toLocaleString("en")} ${number === 1 ? one : many}`;
}

// Making a formatter is slow, and a history has hundreds of dates.
let formats = formatsIn(undefined, 0);
const RELATIVE = new Intl.RelativeTimeFormat("en");

/** @type {(timeZone: string | undefined, shift: number, key?: string) => { date: Intl.DateTimeFormat, day: Intl.DateTimeFormat, shift: number, key?: string }} */
function formatsIn(timeZone, shift, key) {
  const date = new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeStyle: "short", timeZone });
  return { date, day: new Intl.DateTimeFormat(undefined, { dateStyle: "medium", timeZone }), shift, key };
}

/**
 * The node's messages and schedules use its zone, so all other times do too.
 * A zone that has no name, or one that the browser does not know, is taken by its present offset.
 * @type {(name: string | undefined, offsetMinutes: number) => void}
 */
export function useTimeZone(name, offsetMinutes) {
  const key = `${name} ${offsetMinutes}`;
  if (formats.key === key) return;
  formats = formatsIn("UTC", offsetMinutes * 60_000, key);
  try {
    if (name) formats = formatsIn(name, 0, key);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
  }
}

/** @type {(time: number) => string} */
export function date(time) {
  // A file may claim a time beyond what browsers can show.
  return Math.abs(time) < 8e15 ? formats.date.format(time + formats.shift) : "unknown";
}

/** @type {(time: number) => string} */
export function day(time) {
  return formats.day.format(time + formats.shift);
}

/**
 * `now` is the node's clock, which may differ from the browser's.
 * @type {(time: number, now: number) => string}
 */
export function relative(time, now) {
  const minutes = (time - now) / 60_000;
  if (Math.abs(minutes) < 1) return minutes > 0 ? "in a moment" : "just now";
  if (Math.abs(minutes) < 90) return RELATIVE.format(Math.round(minutes), "minute");
  if (Math.abs(minutes) < 36 * 60) return RELATIVE.format(Math.round(minutes / 60), "hour");
  return RELATIVE.format(Math.round(minutes / 1440), "day");
}

/**
 * For something that has happened. Clocks may differ by two minutes; a time beyond that says nothing.
 * @type {(time: number, now: number) => string}
 */
export function ago(time, now) {
  return time > now + 120_000 ? "at an unknown time" : relative(Math.min(time, now), now);
}

/** @type {(seconds: number) => string} */
export function duration(seconds) {
  if (seconds < 1) return "under a second";
  const [size, unit] = seconds < 90 ? [1, "second"] : seconds < 5400 ? [60, "minute"] : seconds < 129_600 ? [3600, "hour"] : [86_400, "day"];
  return count(Math.round(seconds / size), unit);
}

/** @type {(friend: Friend) => string} */
export function friendName(friend) {
  return friend.name ?? (friend.label || friend.node.slice(0, 12));
}

/** @type {(path: string) => string} */
export function baseName(path) {
  return path.split("/").findLast(Boolean) ?? "/";
}

/**
 * The lines of a text area that are not empty.
 * @type {(text: string) => string[]}
 */
export function lines(text) {
  return text.split("\n").map((line) => line.trim()).filter(Boolean);
}

/**
 * A percent-encoded path as text. Bytes that are not UTF-8 show as replacement characters.
 * @type {(encoded: string) => string}
 */
export function readable(encoded) {
  return encoded.replace(/(%[\da-f]{2})+/gi, (run) =>
    new TextDecoder().decode(Uint8Array.from(run.split("%").slice(1), (digits) => parseInt(digits, 16))));
}

/** @type {(entry: Entry) => string} */
export function entryName(entry) {
  return readable(baseName(entry.encodedPath));
}

/** As file managers sort: by the alphabet of the browser's language, and numbers by their value. */
export const byName = new Intl.Collator(undefined, { numeric: true }).compare;

/** @type {(snapshot: Snapshot) => string} */
export function seriesOf({ set, roots }) {
  return set || roots.join(", ");
}

/** @type {(destination: Destination) => string} */
export function destinationState({ state, since }) {
  const word = state[0].toUpperCase() + state.slice(1).replace("_", "-");
  return since ? `${word} since ${date(since)}` : word;
}
