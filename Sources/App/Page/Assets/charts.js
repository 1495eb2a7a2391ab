// Drawings. Each has a text for screen readers, and colour never says what words do not.
import { h } from "./dom.js";
import { bytes, count, date, day } from "./format.js";

/** @typedef {{ createdAt: number, bytes: number }} Size */

/** @type {(rows: string[], label: string) => HTMLElement} */
export function qrCode(rows, label) {
  const d = rows.flatMap((line, y) => [...line].map((module, x) => (module === "1" ? `M${x} ${y}h1v1h-1z` : ""))).join("");
  const side = rows.length + 8;
  return h("svg.qr", { viewBox: `-4 -4 ${side} ${side}`, role: "img", "aria-label": label },
    h("rect", { x: -4, y: -4, width: side, height: side }), h("path", { d }));
}

/**
 * The size of each snapshot over time, from zero.
 * @type {(snapshots: Size[]) => HTMLElement}
 */
export function growthChart(snapshots) {
  const sorted = snapshots.toSorted((one, other) => one.createdAt - other.createdAt);
  const [first, last] = [sorted[0], sorted[sorted.length - 1]];
  const top = sorted.reduce((most, one) => Math.max(most, one.bytes), 1) * 1.15;
  const x = (/** @type {Size} */ one) => (100 * (one.createdAt - first.createdAt)) / (last.createdAt - first.createdAt || 1);
  const y = (/** @type {Size} */ one) => 100 - (100 * one.bytes) / top;
  const line = sorted.map((one, index) => `${index ? "L" : "M"}${x(one)} ${y(one)}`).join("");
  const dots = sorted.length > 60 ? [] : sorted.map((one) =>
    h("path.dot", { d: `M${x(one)} ${y(one)}h0` }, h("title", {}, `${date(one.createdAt)}: ${bytes(one.bytes)}`)));
  const label = `From ${bytes(first.bytes)} on ${day(first.createdAt)} to ${bytes(last.bytes)} on ${day(last.createdAt)}`;
  const when = day(first.createdAt) === day(last.createdAt) ? date : day;
  return h("figure.growth", { role: "img", "aria-label": label },
    h("div.scale", {}, [top, top / 2, 0].map((value) => h("span", {}, bytes(value)))),
    h("svg", { viewBox: "0 0 100 100", preserveAspectRatio: "none" },
      h("path.grid", { d: "M0 0h100M0 50h100M0 100h100" }), h("path.area", { d: `${line}V100H0z` }), h("path.line", { d: line }), dots),
    h("div.ends", {}, h("span", {}, when(first.createdAt)), h("span", {}, when(last.createdAt))));
}

/**
 * A bar for each run, as high as what it added. Each is a button that opens the run.
 * @type {(bars: { time: number, tone: Tone, text: string, size?: number, open: () => unknown }[], keys: [Tone, string][]) => HTMLElement}
 */
export function runChart(bars, keys) {
  const top = bars.reduce((most, one) => Math.max(most, one.size ?? 0), 0);
  const buttons = bars.map(({ time, tone, text, size, open }) => {
    const label = `${text}, ${date(time)}${size === undefined ? "" : `: ${bytes(size)} added`}`;
    const bar = h(size === undefined ? "span.sizeless" : "span");
    if (size !== undefined) bar.style.height = `${(100 * size) / (top || 1)}%`;
    return h(`button.${tone}`, { type: "button", title: label, "aria-label": label, onclick: open }, bar);
  });
  return h("figure.growth", {},
    h("div.scale", {}, [top, top / 2, 0].map((value) => h("span", {}, top > 0 && bytes(value)))), h("div.runs", {}, buttons),
    h("div.ends", {}, h("span", {}, date(bars[0].time)), bars.length > 1 && h("span", {}, date(bars[bars.length - 1].time))),
    h("p.legend", {}, keys.filter(([tone]) => bars.some((bar) => bar.tone === tone)).map(([tone, label]) => h("span", {}, h(`i.${tone}`), label))));
}

/** @type {(record: Day) => string} */
function dayTone({ proofs, failures, presence }) {
  if (failures > 0) return "loss";
  if (presence !== undefined && presence < 0.5) return "attention";
  if (proofs > 0) return "good";
  return presence === undefined ? "none" : "note";
}

/**
 * A cell for each of the last days.
 * @type {(days: Day[]) => HTMLElement}
 */
export function dayStrip(days) {
  const cells = days.map((record, index) => {
    const ago = days.length - 1 - index;
    const online = record.presence === undefined ? "" : `, online ${Math.round(record.presence * 100)} %`;
    const lost = record.failures ? `, ${count(record.failures, "replica")} lost` : "";
    return h(`span.${dayTone(record)}`, { title: `${ago ? `${count(ago, "day")} ago` : "Today"}: ${count(record.proofs, "proof")}${online}${lost}` });
  });
  const sum = (/** @type {string} */ tone) => count(days.filter((record) => dayTone(record) === tone).length, "day");
  const label = `Proofs passed on ${sum("good")}, mostly offline on ${sum("attention")}, replicas lost on ${sum("loss")}`;
  return h("div", {}, h("div.strip", { role: "img", "aria-label": label }, cells),
    h("div.ends", {}, h("span", {}, `${days.length} days ago`), h("span", {}, "today")));
}

/** @type {[tone: string, label: string, from: number, to?: number][]} */
const AGES = [["age-1", "under a week", 0, 7], ["age-2", "1 to 2 weeks", 7, 14], ["age-3", "2 weeks to a month", 14, 30], ["attention", "older", 30]];

/**
 * How long ago the copies were stored or proved.
 * @type {(ages: number[]) => Child}
 */
export function ageBar(ages) {
  const sums = AGES.map(([, , from, to]) => ages.slice(from, to).reduce((sum, one) => sum + one, 0));
  const texts = AGES.map(([, label], index) => `${label}: ${count(sums[index], "replica")}`);
  const parts = AGES.map(([tone], index) => {
    const part = h(`span.${tone}`, { title: texts[index] });
    part.style.flexGrow = String(sums[index]);
    return sums[index] > 0 && part;
  });
  return h("div.strip", { role: "img", "aria-label": `Age of proofs; ${texts.join(", ")}` }, parts.some(Boolean) ? parts : h("span.none"));
}

/** @type {() => HTMLElement} */
export function legends() {
  const legend = (/** @type {string} */ title, /** @type {[string, string, ...unknown[]][]} */ keys) =>
    h("p.legend", {}, h("b", {}, title), keys.map(([tone, label]) => h("span", {}, h(`i.${tone}`), label)));
  return h("div.legends", {},
    legend("Availability", [["good", "proofs passed"], ["note", "online, no proof due"], ["attention", "mostly offline"], ["loss", "replicas lost"], ["none", "no record"]]),
    legend("Age of proofs", AGES));
}
