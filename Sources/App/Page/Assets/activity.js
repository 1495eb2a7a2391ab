// What the node is doing, and what it has done.
import { get } from "./api.js";
import { button, start } from "./dialogs.js";
import { address, advice, badge, card, h, heading, more, prose, quiet, row, table } from "./dom.js";
import { ago, bytes, count, date } from "./format.js";
import { later, live, overview } from "./state.js";

/** @type {(operation: RunningOperation) => HTMLElement} */
function controls({ id, canPause, isPaused }) {
  /** @type {(label: string, order: string, said: string) => HTMLElement} */
  const control = (label, order, said) => button(label, () => start(`operations/${order}`, { id }, said));
  const pausing = isPaused ? control("Resume", "resume", "Resumed") : control("Pause", "pause", "Paused");
  return row(canPause && pausing, control("Cancel", "cancel", "Cancelled"));
}

/** @type {(title: string, text: Child, share?: number, operation?: RunningOperation) => HTMLElement} */
function running(title, text, share, operation) {
  // Whole numbers, so that the part is only drawn again for a change that shows.
  const value = share === undefined ? undefined : Math.floor(share * 100);
  return h("li", {}, h("h3", {}, title), !operation?.isPaused && h("progress", { max: 100, value, "aria-label": title }), quiet(text), operation && controls(operation));
}

/** @type {(job: Job) => HTMLElement} */
function finished({ title, text, hint, hasProblem, isPartial, isCancelled, warnings, finishedAt = 0 }) {
  return h("li", {},
    h("h3", {}, title, " ", isCancelled ? badge("attention", "Stopped") : isPartial ? badge("attention", "Done, with warnings") : hasProblem ? badge("loss", "Failed") : badge("good", "Done"), " ", h("span.quiet", {}, ago(finishedAt, overview.now))),
    h("p.lines", {}, prose(text)), hint && h("p.hint", {}, advice(hint)),
    warnings.length > 0 && more(`${count(warnings.length, "warning")} from ${title}`, h("ul.list", {}, warnings.map((line) => h("li", {}, line)))));
}

/**
 * Work in progress, and the results of what was started here. `about` narrows it by title.
 * @type {(about?: (title: string) => boolean) => Child}
 */
export function workCard(about = () => true) {
  const jobs = overview.jobs.filter((job) => about(job.title)).toReversed();
  const isListed = overview.work.some((work) => work.operation?.origin === "page");
  const items = [
    ...overview.work.filter((work) => about(work.title)).map((work) => running(work.title, work.text, work.share, work.operation)),
    ...jobs.filter((job) => !job.isDone && !job.hasProgress && !isListed).map((job) => running(job.title, job.text ? prose(job.text) : "Starting…")),
    ...jobs.filter((job) => job.isDone).slice(0, 3).map(finished),
  ];
  return items.length > 0 && card("Activity", h("ul.list.work", {}, items));
}

/** @type {(limit: number, withAudits: boolean) => Promise<Child>} */
async function eventList(limit, withAudits) {
  /** @type {NodeEvent[]} */
  const all = await get("events");
  const events = all.filter(({ event, severity }) => withAudits || event !== "audit.finished" || ["warning", "error"].includes(severity)).slice(0, limit);
  if (!events.length) return quiet("Nothing has happened yet.");
  return h("ul.list.events", {}, events.map(({ time, severity, text, fields }) => {
    const unsaid = (/** @type {unknown[]} */ parts) => parts.filter((one) => typeof one === "string" && !text.includes(one)).map(String);
    const [subject] = unsaid([fields.subject]);
    // Other subjects are names, whose case matters.
    const line = prose([subject, text, ...unsaid([fields.reason, fields.error])].filter(Boolean).join(": "), /^(store|snapshot) /.test(subject) ? undefined : subject);
    const level = severity === "error" ? badge("loss", "Error") : severity === "warning" && badge("attention", "Warning");
    return h("li", {}, h("time.quiet", { title: date(time) }, ago(time, overview.now)), h("p", {}, level, " ", line));
  }));
}

/** @type {() => Child} */
export function recentEvents() {
  return card("Recent events", later(() => eventList(5, false)), h("a", { href: address("overview/events") }, "All events"));
}

/** @type {View} */
export function eventsView(query) {
  const withAudits = query.has("audits");
  const toggle = h("a.button", { href: address("overview/events", withAudits ? {} : { audits: "1" }) }, withAudits ? "Hide routine audits" : "Show routine audits");
  return [heading("Events", "The newest 300 events at this node.", toggle), live(() => workCard()), h("section.card", {}, later(() => eventList(300, withAudits)))];
}

/** @type {() => Child} */
export function databasesAndLogs() {
  const { databases, logs, now } = overview;
  return [
    databases.length > 0 && card("Databases", table(["Database", "Size", "Backed up", "Drill"], databases.map((one) => [
      one.path, bytes(one.bytes), ago(one.takenAt, now), one.problem ?? (one.drilledAt ? ago(one.drilledAt, now) : "not yet")]))),
    logs.length > 0 && card("Event logs", table(["Log", "Events", "Not uploaded yet"], logs.map((one) => [one.name, one.events, one.waiting]))),
  ];
}
