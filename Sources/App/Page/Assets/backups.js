// The backup sets, and the history of each.
import { databasesAndLogs, workCard } from "./activity.js";
import { get } from "./api.js";
import { growthChart } from "./charts.js";
import { copiesCard, destinationName, usesMembers } from "./copies.js";
import { act, ask, button, showOutcome, start, toast } from "./dialogs.js";
import { address, badge, card, facts, fill, h, heading, more, problemBox, quiet, row, table } from "./dom.js";
import { backUpButton } from "./findings.js";
import { ago, bytes, count, date, relative } from "./format.js";
import { emptyState, icon } from "./icons.js";
import { failedFilesTable, runsAndGrowth } from "./runs.js";
import { access, afterJobs, later, live, overview, redraw } from "./state.js";

/** @type {(set: SetState) => Safety | undefined} */
function safetyOf(set) {
  return overview.status.owner?.recoverability?.items.find((item) => item.kind === "set" && item.name === set.name);
}

/** @type {(set: SetState) => HTMLElement} */
function stateBadge(set) {
  const safety = safetyOf(set);
  const isFlagged = overview.status.findings.some((one) => [one.about, one.accepts].includes(set.name) && one.severity > 1);
  if (set.isRunning) return badge(isFlagged ? "attention" : "note", "Running");
  if (set.problem) return badge("attention", "Failed");
  if (!set.lastAt) return badge(isFlagged ? "attention" : "note", "Not backed up yet");
  if (safety?.isUnchecked) return badge("attention", "Not checked");
  if (safety && !safety.isRestorable) return badge("loss", "Cannot be restored now");
  if (set.missed || safety?.shrunk.length) return badge("attention", "Files missing");
  if (set.isSuspended) return badge(isFlagged ? "attention" : "note", "Suspended");
  if (overview.status.owner?.isUnchecked) return badge("note", "Not checked yet");
  return isFlagged || !safety?.survivesMachineLoss ? badge("attention", "Needs attention") : badge("good", "Restorable");
}

/** @type {(set: SetState) => HTMLElement} */
function setFacts(set) {
  const [{ now }, spare] = [overview, safetyOf(set)?.spareHolders];
  const copies = overview.status.owner?.copies?.find((one) => one.set === set.name)?.destinations ?? [];
  const places = copies.filter((copy) => copy.state !== "excluded").map((copy) => destinationName(copy.destination));
  return facts([
    ["Last backup", !set.lastAt ? "never" : ago(set.lastAt, now)],
    ["Next", set.isRunning ? "running" : set.isSuspended ? "suspended" : !set.nextAt ? "on demand" : set.nextAt <= now ? "due now" : relative(set.nextAt, now)],
    set.bytes !== undefined && ["Size", bytes(set.bytes)],
    spare !== undefined && ["Survives the loss of", spare < 0 ? "nothing" : spare ? `this machine and ${count(spare, usesMembers() ? "holder" : "store")}` : "this machine"],
    places.length > 0 && ["Goes to", places.join(", ")],
    [`Schedule (${overview.timeZone})`, set.schedule ?? "none"],
    ["Keeps", set.keeps ?? "all snapshots"],
  ]);
}

/** @type {(set: SetState) => HTMLElement} */
function setCard(set) {
  const link = h("a", { href: address("backups/set", { name: set.name }) }, set.name);
  return h("section.card", { "aria-label": set.name },
    h("header", {}, h("h2", {}, link, " ", stateBadge(set)), access.isSignedIn && row(!set.isRunning && backUpButton(set.name),
      h("a.button", { href: address("backups/set", { name: set.name }), "aria-label": `History of ${set.name}` }, "History"))),
    set.problem && problemBox({ message: set.problem, hint: "" }), setFacts(set));
}

/** @type {View} */
export function backupsView() {
  const add = () => access.isSignedIn && h("a.button.primary", { href: address("backups/edit") }, icon("add"), "Add a set");
  if (!overview.status.owner) return [heading("Backups", null), emptyState("backups", "This node only stores for others", "It has no backups of its own.")];
  return [heading("Backups", "A set is a group of folders with a schedule.", add()), live(() => {
    const { sets = [], snapshots = 0 } = overview.status.owner ?? {};
    const others = snapshots - sets.reduce((sum, set) => sum + set.snapshots, 0);
    return [
      workCard((title) => title.startsWith("Back")),
      sets.length ? sets.map(setCard) : emptyState("backups", "No backup sets yet", "Choose the folders that matter, and when to back them up."),
      access.isSignedIn && quiet(h("a", { href: address("backups/set") }, others > 0 ? `${count(others, "snapshot")} outside these sets` : "Forgotten snapshots outside these sets")),
      databasesAndLogs(),
    ];
  })];
}

/** @type {(name: string) => Promise<Child>} */
async function failedFiles(name) {
  /** @type {FailedFiles} */
  const report = await get("failed-files", { set: name });
  return report.files.length ? failedFilesTable(report) : quiet("The next backup will list them.");
}

/** @type {(snapshot: Snapshot) => Promise<void>} */
async function forget({ id, createdAt, files }) {
  const text = `The snapshot of ${date(createdAt)} has ${count(files, "file")}. Those that are in no other snapshot will be deleted from your backups.`;
  /** @type {Outcome} */
  const outcome = await ask("Forget this snapshot?", h("p", {}, text), "Forget", () => act("forget", { snapshots: [id] }));
  if (outcome.problem) showOutcome("Forgotten", outcome);
  else toast(outcome.text);
  redraw();
}

/** @type {(snapshot: Snapshot, isFirst: boolean) => Child[]} */
function historyRow(snapshot, isFirst) {
  const { id, createdAt, files, problems, isPinned, label, hold, doubts } = snapshot;
  const when = date(createdAt);
  const pin = () => act("pin", { snapshots: [id], isPinned: !isPinned }).then(redraw);
  return [
    [h("a", { href: address("restore", { snapshot: id }) }, when), label && ` ${label}`, " ", isPinned && badge("note", "Pinned"),
      hold && hold.until > overview.now && badge("note", `Held until ${date(hold.until)}`),
      doubts && badge("attention", "Incomplete"), problems > 0 && badge("attention", count(problems, "problem"))],
    files.toLocaleString("en"), bytes(snapshot.bytes),
    row(!isFirst && h("a.button", { href: address("restore/compare", { to: id }), "aria-label": `Changes of ${when}` }, "Changes"),
      button(isPinned ? "Unpin" : "Pin", pin, { "aria-label": `${isPinned ? "Unpin" : "Pin"} ${when}`, title: "Retention never forgets a pinned snapshot" }),
      !isPinned && button("Forget", () => forget(snapshot), { "aria-label": `Forget ${when}` })),
  ];
}

/** @type {(snapshots: Snapshot[]) => HTMLElement} */
function history(snapshots) {
  const box = h("div.stack");
  /** @type {(limit: number) => void} */
  const draw = (limit) => fill(box, table(["Snapshot", "Files", "Size", ""], snapshots.slice(-limit).toReversed().map((one) => historyRow(one, one === snapshots[0]))),
    snapshots.length > limit && row(button(`Show all ${snapshots.length}`, () => draw(snapshots.length))));
  draw(15);
  return box;
}

/** @type {(snapshots: Snapshot[]) => Child} */
function forgotten(snapshots) {
  const rows = snapshots.toSorted((one, other) => other.createdAt - one.createdAt).map(({ id, createdAt, files, bytes: size }) => [
    date(createdAt), files.toLocaleString("en"), bytes(size),
    button("Undelete", () => start("undelete", { snapshot: id }, "the snapshot is being brought back"), { "aria-label": `Undelete ${date(createdAt)}` })]);
  return rows.length > 0 && h("section.card", {}, more(count(rows.length, "forgotten snapshot"),
    quiet("They can be brought back for as long as their data is still stored."), table(["Snapshot", "Files", "Size", ""], rows)));
}

/** @type {View} */
export function setView(query) {
  const name = query.get("name");
  const sets = () => overview.status.owner?.sets ?? [];
  const current = () => sets().find((set) => set.name === name);
  const edit = name !== null && current() && h("a.button", { href: address("backups/edit", { name }) }, "Edit");
  const lastRun = () => [current()?.lastAt, current()?.problem].join();
  let known = lastRun();
  return [
    heading(name ?? "Other snapshots", !name && "Made with the backup command, or by sets that were removed.", name !== null && current() && backUpButton(name), edit),
    live(() => {
      const set = current();
      if (lastRun() !== known) setTimeout(redraw);
      known = lastRun();
      return set && [workCard((title) => title.endsWith(` ${set.name}`)), h("section.card", {}, h("div", {}, stateBadge(set)), set.problem && problemBox({ message: set.problem, hint: "" }), setFacts(set)),
        copiesCard(set.name)];
    }),
    name && current()?.missed && card("Files that the last backup could not save", later(() => failedFiles(name))),
    live(() => workCard((title) => title === "Undelete")),
    afterJobs(async () => {
      /** @type {Snapshot[][]} */
      const all = await Promise.all([get("snapshots"), get("forgotten")]);
      const [own, gone] = all.map((list) => list.filter((one) => (name ? one.set === name : !sets().some((set) => set.name === one.set))));
      return [
        name && (current() ? await runsAndGrowth(name, own) : own.length > 1 && card("Growth", growthChart(own))),
        own.length ? card("History", history(own)) : emptyState("restore", "No snapshots yet", "Each backup adds one here."), forgotten(gone),
      ];
    }),
  ];
}
