// Builds the page. Strings only ever become text nodes, so no name or message can turn into markup.

const SVG = new Set(["svg", "path", "circle", "rect", "line", "text", "title", "g"]);
// Control characters, and those that reverse the direction of the text around them.
const MISLEADING = /[^\P{Cc}\n\t]|[\u202a-\u202e\u2066-\u2069]/gu;
const COMMAND = /(?<![^\s(])`([^`]+)`(?![^\s.,;:)])/u;

/** @type {(text: string) => string} */
function visible(text) {
  return text.replace(MISLEADING, (one) => `\\u{${one.charCodeAt(0).toString(16)}}`);
}

/** @type {(child: Child) => (Node | string)[]} */
function flatten(child) {
  if (Array.isArray(child)) return child.flatMap(flatten);
  if (child instanceof Node) return [child];
  return child === false || child === null || child === undefined ? [] : [visible(String(child))];
}

/** @type {(parent: Element, ...children: Child[]) => void} */
export function fill(parent, ...children) {
  parent.replaceChildren(...flatten(children));
}

/**
 * An element. `spec` is its tag and classes, such as "p.quiet".
 * @type {(spec: string, props?: Props, ...children: Child[]) => HTMLElement}
 */
export function h(spec, props = {}, ...children) {
  const [tag, ...classes] = spec.split(".");
  const element = SVG.has(tag) ? document.createElementNS("http://www.w3.org/2000/svg", tag) : document.createElement(tag);
  element.classList.add(...classes.filter(Boolean));
  for (const [name, value] of Object.entries(props)) {
    if (typeof value === "function") element.addEventListener(name.slice(2), value);
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? "" : String(value));
  }
  fill(element, children);
  return /** @type {HTMLElement} */ (element);
}

/** @type {(...children: Child[]) => HTMLElement} */
export function quiet(...children) {
  return h("p.quiet", {}, children);
}

/**
 * A message of the node as a sentence. It may name files, so nothing in it is markup.
 * If it begins with `name`, that keeps its case.
 * @type {(text: string, name?: string) => string}
 */
export function prose(text, name) {
  const isWord = !(name && text.startsWith(name)) && !text.startsWith("quloud ") && /^\p{L}+(\s|$)/u.test(text);
  const capital = isWord ? text[0].toUpperCase() + text.slice(1) : text;
  return /[\p{L}\p{N})`]$/u.test(text) ? `${capital}.` : capital;
}

/**
 * A hint of the node as a sentence, with its commands as code. The node escapes the backticks of their arguments.
 * @type {(text: string) => Child}
 */
export function advice(text) {
  if (text.startsWith("quloud ") && !text.includes("`")) return h("code", {}, text);
  const parts = prose(text).split(COMMAND);
  if (parts.some((part) => part.includes("`"))) return prose(text);
  return parts.map((part, index) => (index % 2 ? h("code", {}, part) : part));
}

/**
 * The address of a view.
 * @type {(view: string, query?: Record<string, string>) => string}
 */
export function address(view, query = {}) {
  const text = new URLSearchParams(query).toString();
  return `#/${view}${text && `?${text}`}`;
}

/** @type {(title: string, lead: Child, ...actions: Child[]) => HTMLElement} */
export function heading(title, lead, ...actions) {
  return h("header.heading", {}, h("div", {}, h("h1", { tabindex: -1 }, title), lead ? quiet(lead) : null), row(actions));
}

/** @type {(title: string, content: Child, ...actions: Child[]) => HTMLElement} */
export function card(title, content, ...actions) {
  return h("section.card", { "aria-label": title }, h("header", {}, h("h2", {}, title), row(actions)), content);
}

/** @type {(...children: Child[]) => HTMLElement} */
export function row(...children) {
  return h("div.row", {}, children);
}

/** @type {(tone: Tone, ...children: Child[]) => HTMLElement} */
export function badge(tone, ...children) {
  return h(`span.badge.${tone}`, {}, children);
}

/** @type {(tone: Tone, ...children: Child[]) => HTMLElement} */
export function notice(tone, ...children) {
  return h(`div.notice.${tone}`, {}, children);
}

/** @type {(problem: Problem) => HTMLElement} */
export function problemBox({ message, hint }) {
  return h("div.notice.loss", { role: "alert" }, h("p", {}, prose(message)), hint && h("p.hint", {}, advice(hint)));
}

/** @type {(pairs: ([string, Child] | false | undefined)[]) => HTMLElement} */
export function facts(pairs) {
  return h("dl.facts", {}, pairs.map((pair) => pair && h("div", {}, h("dt", {}, pair[0]), h("dd", {}, pair[1]))));
}

/**
 * On a phone each row becomes a block. A column without a title holds controls.
 * @type {(titles: string[], rows: Child[][]) => HTMLElement}
 */
export function table(titles, rows) {
  const heads = titles.map((title) => h("th", { scope: "col" }, title || h("span.spoken", {}, "Actions")));
  const cells = rows.map((values) =>
    h("tr", {}, values.map((value, index) => h(titles[index] ? "td" : "td.controls", { "data-title": titles[index] }, value))));
  return h("table", {}, h("thead", {}, h("tr", {}, heads)), h("tbody", {}, cells));
}

/** @type {(summary: string, ...children: Child[]) => HTMLElement} */
export function more(summary, ...children) {
  return h("details", {}, h("summary", {}, summary), children);
}

/** @type {(label: string, value: Child, ...controls: Child[]) => HTMLElement} */
export function settingRow(label, value, ...controls) {
  return h("li.setting", {}, h("span", {}, label), h("div.quiet", {}, value), row(controls));
}
