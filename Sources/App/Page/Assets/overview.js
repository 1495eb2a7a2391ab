// Is everything safe, and what is to be done?
import { recentEvents, workCard } from "./activity.js";
import { get } from "./api.js";
import { copiesCard, usesMembers } from "./copies.js";
import { button, show, start } from "./dialogs.js";
import { addStoreButtons } from "./disks.js";
import { address, advice, card, h, more, notice, quiet, row, table } from "./dom.js";
import { audit, drill, findingLine, findingView, resume } from "./findings.js";
import { bytes, count, date, destinationState, friendName } from "./format.js";
import { icon } from "./icons.js";
import { changePassword, signInForm } from "./login.js";
import { recoveryCard, showPhrase } from "./phrase.js";
import { loadSettings } from "./saving.js";
import { access, later, live, overview } from "./state.js";
import { storeLink } from "./stores.js";

/** The node has no notification channel. */
let isSilent = false;

/** @type {() => Child[]} */
function nextSteps() {
  if (!access.isSignedIn) return [];
  const { friends, status } = overview;
  const link = (/** @type {string} */ view, /** @type {string} */ label) => h("a.button", { href: address(view) }, label);
  return [
    access.isPhraseUnchecked && findingLine("attention", "Your copy of the recovery phrase has not been checked.",
      "Without it, a lost machine cannot be recovered.", button("Show the phrase", showPhrase)),
    !access.hasPassword && findingLine("note", "The web UI has no password yet.",
      "With one, you stay signed in, and need no link from the terminal.", button("Set a password", changePassword)),
    !friends.length && !status.owner?.stores && !status.strangers?.copies && findingLine("note", "No other machine stores your data yet.", null, link("friends", "Invite a friend"), addStoreButtons()),
    status.owner?.quorum === 1 && friends.length > 1 && status.owner.chunksInPieces === 0 &&
      findingLine("note", `The network has ${friends.length} other members, but you keep only one replica of your data.`, null, link("settings", "Raise it in Settings")),
    status.owner && !status.owner.sets.length && findingLine("note", "No backups are scheduled.", null, link("backups/edit", "Choose folders")),
    isSilent && Boolean(status.owner?.sets.length) && findingLine("note", "Nobody is told when a backup fails.", null, link("settings", "Add a notification")),
  ].filter(Boolean);
}

/** @type {() => Child} */
function summary() {
  const { headline, status: { owner, findings } } = overview;
  // Green would promise something about a set that has no backup yet.
  const tone = overview.tone === "good" && owner && (!owner.snapshots || owner.sets.some((set) => !set.snapshots)) ? "note" : overview.tone;
  const steps = nextSteps();
  const told = findings.filter((one) => one.severity > 0 && !(steps.length && one.name === "nothing_backed_up"));
  const pause = button("Pause for 2 hours", () => start("pause", { seconds: 7200 }, "background work is paused"));
  /** @type {(label: string, lines: Child[]) => Child} */
  const list = (label, lines) => lines.length > 0 && h("section.card", { "aria-label": label }, h("ul.list.findings", {}, lines));
  return [
    h(`section.hero.${tone}`, {}, icon(tone), h("div", {}, h("h1", { tabindex: -1 }, headline),
      access.isSignedIn && owner && owner.snapshots > 0 && row(audit(), drill(), owner.hold?.until ? resume() : pause))),
    // Mere notes must not push the table out of sight.
    list("Findings", told.filter((one) => one.severity > 1).map(findingView)), copiesCard(),
    list("Notes", [...told.filter((one) => one.severity === 1).map(findingView), ...steps]),
  ];
}

/** @type {() => Child} */
function figures() {
  const { friends, status: { owner, holder } } = overview;
  /** @type {(view: string, title: string, figure: string, text: string) => HTMLElement} */
  const tile = (view, title, figure, text) => h("a.card.tile", { href: address(view) }, h("span.quiet", {}, title), h("b", {}, figure), h("span.quiet", {}, text));
  const offline = friends.filter((friend) => friend.silentSeconds !== undefined).length;
  // The tables above say all that there is to say of stores alone.
  if (!usesMembers() && owner?.copies) return null;
  return h("div.tiles", {},
    owner && tile("backups", "Your backups", bytes(owner.sealedBytes), `${count(owner.snapshots, "snapshot")}, ${count(owner.sets.length, "set")}`),
    usesMembers() && tile("friends", "Members", String(friends.length), offline ? `${offline} offline` : friends.length ? "none reported offline" : "none yet"),
    usesMembers() && holder && tile("friends", "Stored for members", bytes(holder.storedBytes), `room for ${bytes(holder.freeBytes)} more`),
    holder?.bucket && tile("friends", "Bucket reads this month", bytes(holder.bucket.auditedBytes + holder.bucket.scrubbedBytes),
      `audits and scrubs of ${holder.bucket.address}${holder.bucket.limitBytes ? `; limit ${bytes(holder.bucket.limitBytes)}` : ""}`));
}

/** @type {(store: OwnStore) => string} */
function storeState({ state, destination, problem, isCurrent, isReadOnly, currentAt, mayUnplug, staleSince, rehearsalFailedAt, isAhead, hasNoSnapshot }) {
  if (destination?.cause) return `${destinationState(destination)}: ${destination.cause}`;
  if (problem) return "Needs attention";
  if (isReadOnly) return "Only read";
  if (isAhead) return "Has backups that this machine does not know";
  const stale = rehearsalFailedAt ? "failed its rehearsal" : staleSince && (staleSince > overview.now ? "last backup at an unknown time" : `no backup since ${date(staleSince)}`);
  const age = isCurrent ? stale || (hasNoSnapshot ? "no snapshot yet" : "up to date") : currentAt ? `as of ${date(currentAt)}` : "no whole copy yet";
  if (state === "unplugged" || state === "ejected") return `${state === "ejected" ? "Ejected" : "Unplugged"}; ${age}`;
  if (!isCurrent) return "Catching up";
  return `${stale ? `Caught up, but ${stale}` : hasNoSnapshot ? "No snapshot yet" : "Up to date"}${mayUnplug ? "; can be unmounted" : ""}`;
}

/** @type {() => Child} */
function ownStores() {
  const stores = overview.status.owner?.stores;
  return stores && card("Your disks and buckets", table(["Store", "Place", "Size", "Free", "State", ""], stores.map((store) => [
    h("span.whole", {}, store.name), store.place, bytes(store.sealedBytes), store.space ? bytes(store.space.freeBytes) : "not known", storeState(store),
    access.isSignedIn && storeLink(store)])));
}

/** @type {(lost: string) => Promise<Child>} */
async function forecast(lost) {
  /** @type {IfLost} */
  const report = await get("if-lost", { lost });
  const backups = report.backups.map(({ name, createdAt, isIndexLost, lostFiles, lostBytes, blockedFiles, paths }) => findingLine(
    lostFiles || isIndexLost ? "loss" : blockedFiles ? "attention" : "good",
    [h("b", {}, name), lostFiles ? `: ${count(lostFiles, "file")} (${bytes(lostBytes)}) could not be restored.` : ": no files would be lost."],
    [blockedFiles ? `${count(blockedFiles, "file")} could not be restored until there is a broker again. ` : null,
      isIndexLost && "The recovery phrase would not find this snapshot. ", `Snapshot of ${date(createdAt)}.`,
      paths.length > 0 && more(paths.length < lostFiles ? `The first ${paths.length} files` : "The files", h("pre", {}, paths.join("\n")))]));
  return [
    report.offlineHolders.length > 0 && notice("attention", `Also counted as lost, because they are offline: ${report.offlineHolders.join(", ")}.`),
    report.backups.some((backup) => backup.blockedFiles) && notice("attention",
      `Without the broker host, this machine has no lasting link to ${report.unreachableHolders?.join(", ")}. `, advice(report.remedy ?? "")),
    h("ul.list.findings", {}, backups, report.logs.map((log) => findingLine("loss", `Events of the log ${log} would be lost.`, null)),
      report.keys.map((key) => findingLine("loss", `${key.person} could not obtain the key to ${key.vault}.`, null))),
    report.losesMachine && quiet("Changes made since these snapshots would be lost too."),
  ];
}

/** @type {() => Child} */
function whatIf() {
  const { friends, status: { owner } } = overview;
  if (!access.isSignedIn || !owner?.snapshots) return null;
  const site = owner.recoverability?.site;
  /** @type {(label: string, lost: string) => HTMLElement} */
  const ask = (label, lost) => button(label, () => show(`If ${label} were lost`, later(() => forecast(lost))));
  return card("What if one were lost?", [
    quiet("See which files could still be restored without…"),
    row(ask("this machine", "this-machine"), (site || owner.stores) && ask("this site", "this-site"),
      owner.stores?.map(({ name }) => ask(name, name)), friends.map((friend) => ask(friendName(friend), friend.name ?? friend.node)),
      overview.status.strangers?.copies && ask("All strangers", "strangers")),
    !site && !owner.stores && h("p.help", {}, "To ask about a whole site, give its machines the same site name under ", h("a", { href: address("settings") }, "Settings"), "."),
  ]);
}

/** @type {LoadingView} */
export async function overviewView() {
  isSilent = access.isSignedIn && (await loadSettings().catch(() => null))?.channels.length === 0;
  return [live(() => [summary(), workCard(), ownStores(), figures(), recoveryCard(), whatIf()]), access.isSignedIn ? recentEvents() : card("Sign in", signInForm())];
}
