// The runs of a set: a chart, a list, and the result of each.
import { get } from "./api.js";
import { growthChart, runChart } from "./charts.js";
import { destinationName } from "./copies.js";
import { button, show } from "./dialogs.js";
import { address, advice, badge, card, facts, h, more, notice, prose, quiet, row, table } from "./dom.js";
import { findingLine } from "./findings.js";
import { bytes, count, date, duration } from "./format.js";

/** @type {Record<Run["outcome"], [Tone, string]>} */
const OUTCOMES = {
  complete: ["good", "Complete"], partial: ["attention", "With problems"], failed: ["loss", "Failed"], skipped: ["note", "Skipped"], stopped: ["note", "Stopped"],
};
const CHARTED = 30;

/** @type {(run: Run) => string} */
function outcomeText({ outcome, times }) {
  return `${OUTCOMES[outcome][1]}${times ? ` ${times} times` : ""}`;
}

/** @type {(report: FailedFiles) => Child} */
export function failedFilesTable({ files, unlisted }) {
  return [table(["File", "Reason"], files.map((file) => [file.path, file.reason])), unlisted > 0 && quiet(`${count(unlisted, "more file")} failed, too.`)];
}

/** @type {(destination: RunDestination) => HTMLElement} */
function destinationLine({ name, isWhole, problem, hint }) {
  const text = [h("b", {}, destinationName(name)), isWhole ? " got the snapshot" : " did not get all of it", problem ? `: ${problem}.` : "."];
  return findingLine(isWhole && !problem ? "good" : "attention", text, hint && advice(hint));
}

/** @type {(run: Run, isKept: boolean) => Promise<void>} */
function showRun(run, isKept) {
  const { outcome, seconds, snapshot, files, addedBytes, problems, failedFiles, destinations, problem, hint, firstAt } = run;
  const [tone] = OUTCOMES[outcome];
  const close = () => document.querySelector("dialog")?.close();
  return show(`Backup of ${date(run.startedAt)}`,
    h("div", {}, badge(tone, outcomeText(run)), firstAt !== undefined && h("span.quiet", {}, ` in a row, since ${date(firstAt)}`)),
    problem && notice(tone, h("p", {}, prose(problem)), hint && h("p.hint", {}, advice(hint))),
    outcome === "stopped" && notice(tone, "It was paused or cancelled, or the node stopped. The next backup goes on from there."),
    facts([
      seconds !== undefined && ["Took", duration(seconds)], addedBytes !== undefined && ["Added", bytes(addedBytes)],
      files !== undefined && ["Snapshot", `${count(files, "file")}, ${bytes(run.bytes ?? 0)}`],
    ]),
    Boolean(destinations?.length) && h("ul.list.findings", {}, destinations?.map(destinationLine)),
    failedFiles ? [h("h3", {}, "Files with problems"), failedFilesTable(failedFiles)]
      : Boolean(problems) && !problem && quiet(`It had ${count(problems ?? 0, "problem")} with files. Their list is not kept.`),
    snapshot !== undefined && seconds === undefined && quiet("Only the snapshot is known of this run."),
    snapshot !== undefined && (isKept ? row(h("a.button", { href: address("restore", { snapshot }), onclick: close }, "Browse its files")) : quiet("Its snapshot has been forgotten.")));
}

/** @type {(name: string, snapshots: Snapshot[]) => Promise<Child>} */
export async function runsAndGrowth(name, snapshots) {
  /** @type {Run[]} */
  const runs = await get("runs", { set: name });
  const open = (/** @type {Run} */ run) => showRun(run, snapshots.some((one) => one.id === run.snapshot));
  const bars = runs.slice(-CHARTED).map((run) =>
    ({ time: run.startedAt, tone: OUTCOMES[run.outcome][0], text: outcomeText(run), size: run.addedBytes, open: () => open(run) }));
  const rows = runs.toReversed().map((run) => [
    date(run.startedAt), badge(OUTCOMES[run.outcome][0], outcomeText(run)), run.seconds !== undefined && duration(run.seconds),
    run.addedBytes !== undefined && bytes(run.addedBytes), button("Open", () => open(run), { "aria-label": `Open the run of ${date(run.startedAt)}` })]);
  // Retention thins the snapshots out, and the runs still know their sizes.
  const forgotten = runs.filter((run) => run.snapshot !== undefined && !snapshots.some((one) => one.id === run.snapshot));
  const sizes = [...snapshots, ...forgotten.map((run) => ({ createdAt: run.startedAt, bytes: run.bytes ?? 0 }))];
  return [runs.length > 0 && card("Runs", [
    quiet("What each backup added. Choose a bar to see its result."),
    runChart(bars, [["good", "complete"], ["attention", "with problems"], ["loss", "failed"], ["note", "skipped or stopped"]]),
    more(runs.length > 1 ? `List the last ${runs.length} runs` : "List the run", table(["Started", "Result", "Took", "Added", ""], rows)),
  ]), sizes.length > 1 && card("Growth", growthChart(sizes))];
}
