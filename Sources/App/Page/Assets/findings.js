// Each finding with the buttons that deal with it.
import { workCard } from "./activity.js";
import { act, ask, button, show, showOutcome, start, toast } from "./dialogs.js";
import { address, advice, h, prose, quiet, row } from "./dom.js";
import { hasNetwork } from "./features.js";
import { icon } from "./icons.js";
import { restoreEverythingButton, restoreSelections } from "./restoring.js";
import { applied } from "./saving.js";
import { access, live, loadOverview, overview } from "./state.js";

/** @typedef {(about: string, finding: Finding) => Child} Remedy */

/** @type {(label: string, view: string, key?: string) => Remedy} */
const link = (label, view, key) => (about) => h("a.button", { href: address(view, key && about ? { [key]: about } : {}) }, label);
/** @type {(label: string, route: string, said: string) => () => Child} */
const work = (label, route, said) => () => button(label, () => start(route, {}, said));

/**
 * The node accepts a second backup of a set as a job that fails at once, so the first is shown instead, with its controls.
 * @type {(set: string) => Promise<void>}
 */
async function startBackup(set) {
  const isBackup = (/** @type {string} */ title) => [`Backup of ${set}`, `Backing up ${set}`].includes(title);
  const unfinished = () => overview.work.find((work) => isBackup(work.title));
  // Its schedule or another browser may have started one since the page was drawn.
  await loadOverview();
  const other = unfinished();
  if (!other) return start("backup", { set }, `the backup of ${set} has started`);
  show(`A backup of ${set} is ${other.operation?.isPaused ? "paused" : "already running"}`, live(() => (unfinished() ? workCard(isBackup) : quiet("It has ended."))));
}

/** @type {(set: string) => HTMLElement} */
export function backUpButton(set) {
  return button("Back up now", () => startBackup(set), { "aria-label": `Back up ${set} now` });
}

/** @type {(request: string) => HTMLElement} */
export function vetoButton(request) {
  return button("Veto", () => start("veto", { request }, "the request was vetoed"));
}

export const audit = work("Audit now", "audit", "the audit has started");
export const drill = work("Test a restore", "drill", "the restore drill has started");
export const resume = work("Resume", "resume", "background work has resumed");
const heal = work("Repair now", "heal", "the repair has started");
const [settings, sharing] = [link("Open Settings", "settings"), link("Open Sharing", "sharing")];
/** @type {Remedy} */
const friends = (about, finding) => hasNetwork() && link("Open Members", "friends")(about, finding);

/** @type {Remedy} */
const rehearse = (about) => button("Rehearse again", () => start("rehearse", { destinations: [about] }, "the rehearsal has started"));

/** @type {Remedy} */
const accept = (_, { accepts: set }) => set !== undefined && button("This is intended", async () => {
  const text = `This ends the warnings about ${set}. Retention may then forget its held snapshots, and with them the files that are gone.`;
  await showOutcome("Accepted", await ask("Accept the backup as it is?", h("p", {}, text), "Accept", () => act("accept", { set })));
  await loadOverview();
});

/**
 * The browser would fail again at what only root may restore. The hint has the command for that.
 * @type {Remedy}
 */
function endHold(set, { hint, snapshot }) {
  const mayRestore = !hint.startsWith("to restore the rest, run `sudo ");
  if (snapshot === undefined) return [mayRestore && restoreEverythingButton({ class: "primary" }), backUpButton(set)];
  const isRevived = overview.status.machine.recoveryGaps?.some(({ newer }) => newer?.snapshot === snapshot && newer.isRevived);
  if (isRevived) return [h("a.button", { href: address("restore", { snapshot }) }, "Look at the snapshot"), keepFiles(set)];
  const restore = () => restoreSelections(`the newest snapshot of ${set}`, [{ snapshot, paths: [] }], "overwrite");
  return [mayRestore && button("Restore the newest…", restore, { class: "primary" }), keepFiles(set)];
}

/** @type {(set: string) => HTMLElement} */
const keepFiles = (set) => button("Keep the files as they are", async () => {
  const text = `The next backup then makes the present files of ${set} its latest snapshot, and retention may forget the newer ones.`;
  await showOutcome("Accepted", await ask("Go on without the newer snapshots?", h("p", {}, text), "Go on", () => act("accept", { set })));
  await loadOverview();
});

/** @type {(set: string) => boolean} */
const isOutdated = (set) => overview.status.findings.some(({ name, about, snapshot }) => name === "paused" && about === set && snapshot !== undefined);

/** @type {Remedy} */
const prune = () => button("Free space", async () => {
  const text = "This releases the data of forgotten snapshots and of unfinished backups, which then start over. "
    + "Members free the space once the deletion lock has ended, or their administrator has lifted it.";
  await ask("Prune what no snapshot needs?", h("p", {}, text), "Prune", () => start("prune", { dropsUnfinished: true }, "pruning has started"));
});

/** @type {(label: string) => Remedy} */
const openStore = (label) => (about, finding) => !location.hash.startsWith(address("settings/store")) && link(label, "settings/store", "name")(about, finding);

/** @type {Remedy} */
const acceptLoss = () => button("Accept the loss", async () => {
  const text = "The node first repairs what it can. It then stops reporting the data that has no copy left, and the snapshots that need it stay incomplete.";
  await ask("Accept the loss?", h("p", {}, text), "Accept", () => start("accept-losses", {}, "the repair has started"));
});

/** @type {Remedy} */
const goOnWithout = (_, { about: name }) => button("Go on without it", async () => {
  const text = "Do this only if it is gone for good, or has no newer backups than those that are listed now. "
    + "If it turns up with newer ones, backups stop until you recover again.";
  await ask(`Stop waiting for ${name}?`, h("p", {}, text), "Stop waiting", () => act("recovery/without", { name }));
  await loadOverview();
});

/** @type {Remedy} */
const lastGood = (_, { snapshot }) => snapshot !== undefined && h("a.button", { href: address("restore", { snapshot }) }, "Restore files");

/**
 * A finding can also be about paths that were backed up without a set, which the page cannot back up or edit.
 * @type {(remedy: Remedy) => Remedy}
 */
const forSet = (remedy) => (about, finding) => {
  const name = finding.accepts ?? about;
  return (overview.status.owner?.sets ?? []).some((set) => set.name === name) && remedy(name, finding);
};
const [backUp, editSet] = [forSet((set) => !isOutdated(set) && backUpButton(set)), forSet(link("Edit the set", "backups/edit", "name"))];

/** @type {Remedy} */
const reload = () => button("Apply the file", async () => {
  await act("reload");
  await applied();
  toast("the node runs with the file's settings");
});

/**
 * Findings that are missing here need something that no button does, such as a look at a disk or a clock.
 * @type {[names: string, ...remedies: Remedy[]][]}
 */
const REMEDIES = [
  ["backup_failed", backUp, editSet, accept],
  ["backup_late set_unsaved drill_differs", backUp],
  ["backup_partial", link("Show the files", "backups/set", "name")],
  ["command_failed", link("Open the set", "backups/set", "name")],
  ["keep_ambiguous", link("Edit the set", "backups/edit", "name")],
  ["nothing_backed_up no_snapshot", link("Open Backups", "backups")],
  ["own_store_full own_store_filling", openStore("Make room")],
  ["own_store_away own_store_failed own_store_damaged own_store_replacing", openStore("Manage the store")],
  ["backups_old", backUp, accept],
  ["source_shrunk source_replaced source_damaged dump_failed", lastGood, backUp, accept],
  ["source_skipped server_live", editSet, accept],
  ["holds_large", accept],
  ["recovery_waits", goOnWithout],
  ["chunks_lost", heal, acceptLoss],
  ["snapshots_unlearnt leases_ended head_thin logs_stuck settings_unsaved", heal],
  ["chunks_below_quorum not_restorable redundancy_weak", heal, friends],
  ["site_only", () => hasNetwork() && heal(), friends, settings],
  ["holder_full", heal, prune, friends],
  ["replicas_suspect replicas_unproved audit_failed", audit],
  ["drill_old drill_unfinished", drill],
  ["drill_failed", heal, drill],
  ["rehearsal_failed", audit, heal, rehearse],
  ["rehearsal_old rehearsal_unfinished", rehearse],
  ["holder_silent holder_store_failed recovery_needs_machine holder_leaving holder_avoided friend_missed grant_full strangers_only node_leaving version_incompatible", friends],
  ["store_full disk_full messages_stuck port_unmapped", settings],
  ["key_asked", vetoButton],
  ["key_unobtainable key_released", sharing],
  ["configuration_changed", reload],
  ["paused", (set, finding) => (set ? endHold(set, finding) : resume())],
];

/** @type {[Tone, string][]} */
const SEVERITIES = [["good", "Good"], ["note", "Note"], ["attention", "Attention"], ["loss", "Loss"]];

/** @type {(tone: Tone, text: Child, hint: Child, ...buttons: Child[]) => HTMLElement} */
export function findingLine(tone, text, hint, ...buttons) {
  const name = SEVERITIES.find(([one]) => one === tone)?.[1];
  return h(`li.${tone}`, {}, icon(tone), h("div", {}, h("p", {}, h("span.spoken", {}, `${name}: `), text), hint ? h("p.hint", {}, hint) : null), row(buttons));
}

/** @type {(finding: Finding) => HTMLElement} */
export function findingView(finding) {
  const { severity, name, about, text, hint } = finding;
  const [, ...remedies] = REMEDIES.find(([names]) => names.split(" ").includes(name ?? "")) ?? [""];
  const buttons = access.isSignedIn ? remedies.map((remedy) => remedy(about, finding)).filter(Boolean) : [];
  // A hint that is only the command behind the button would say the same twice.
  const isSaid = buttons.length > 0 && /^(quloud |run `quloud|to refuse, run)/.test(hint);
  return findingLine(SEVERITIES[severity][0], prose(text, about), hint && !isSaid && advice(hint), buttons);
}
