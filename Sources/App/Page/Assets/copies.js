// The table of sets by destinations: how recent each copy is, when it was proved, and what a fire would leave.
import { address, badge, card, h, quiet } from "./dom.js";
import { ago, bytes, count, date } from "./format.js";
import { icon } from "./icons.js";
import { access, overview } from "./state.js";

export const MEMBERS = "@members";

/** @type {Record<string, [Tone, string]>} */
const DOUBTS = {
  unreachable: ["attention", "Out of reach now"], unasked: ["note", "Not checked yet"], incomplete: ["attention", "Lacks some files"],
  rehearsal_failed: ["loss", "Failed its rehearsal"], leases_expired: ["attention", "May have expired"], same_disk: ["attention", "On the same disk as the files"],
};
/** @type {Record<string, string>} */
const TROUBLES = { unresponsive: "Not responding", full: "Full", read_only: "Read-only", emptied: "Emptied", refused: "Refuses access" };

/**
 * A network that nobody has joined yet is no destination for an owner with stores.
 * @type {() => boolean}
 */
export function usesMembers() {
  return !overview.status.owner?.isAlone || overview.friends.length > 0;
}

/** @type {(destination: string) => string} */
export function destinationName(destination) {
  return destination === MEMBERS ? "Members" : destination;
}

/** @type {(destination: string) => OwnStore | undefined} */
function storeNamed(destination) {
  return overview.status.owner?.stores?.find((store) => store.name === destination);
}

/** @type {(store: OwnStore | undefined) => boolean} */
function isAway(store) {
  return store?.state === "unplugged" || store?.state === "ejected";
}

/** @type {(text: string) => string} */
function capital(text) {
  return text[0].toUpperCase() + text.slice(1);
}

/**
 * What kind of place a destination is, or what is wrong with it.
 * @type {(destination: string) => Child}
 */
function destinationNote(destination) {
  const store = storeNamed(destination);
  if (!store) {
    const offline = overview.friends.filter((friend) => friend.silentSeconds !== undefined).length;
    if (offline) return badge("attention", `${offline} of ${overview.friends.length} offline`);
    return overview.friends.length ? count(overview.friends.length, "machine") : overview.status.strangers?.copies ? "strangers" : "none yet";
  }
  const trouble = TROUBLES[store.destination?.state ?? ""];
  if (trouble) return badge("attention", trouble);
  const kind = store.place.startsWith("/") ? "disk" : /^s3:/i.test(store.place) ? "bucket" : "remote";
  return [kind, store.isOffSite ? "off site" : isAway(store) && store.state].filter(Boolean).join(", ");
}

/** @type {(copy: Copy) => string} */
function proofText({ provedAt, provedShare, lastProofAt }) {
  if (provedAt !== undefined) return `Proved ${ago(provedAt, overview.now)}`;
  if (provedShare === undefined) return "Proofs not counted yet";
  if (lastProofAt === undefined) return "Not proved yet";
  const percent = Math.floor(provedShare * 100);
  return `${percent || "Under 1"}\u00a0% proved as of ${ago(lastProofAt, overview.now)}`;
}

/** @type {(tone: Tone | "none", title: Child, ...lines: Child[]) => HTMLElement} */
function cell(tone, title, ...lines) {
  return h(`div.copy.${tone}`, {}, h("b", {}, tone !== "none" && icon(tone), title), lines.map((line) => line && h("span", {}, line)));
}

/** @type {(time: number) => HTMLElement} */
function age(time) {
  return h("span", { title: `Snapshot of ${date(time)}` }, capital(ago(time, overview.now)));
}

/** @type {(copy: Copy, set: SetState) => HTMLElement} */
function copyCell(copy, set) {
  const { state, snapshotAt, doubt, lackingBytes } = copy;
  const lack = lackingBytes !== undefined && `lacks ${bytes(lackingBytes)}`;
  if (state === "excluded") return cell("none", "Does not go here");
  if (state === "unchecked") return cell("attention", "Not checked");
  if (snapshotAt === undefined) return set.snapshots ? cell(set.isRunning ? "note" : "attention", "No whole copy", lack && capital(lack)) : cell("note", "No backup yet");
  const [doubtTone, doubtText] = DOUBTS[doubt ?? ""] ?? [];
  // A disk that is away, or a backup that is still running, is behind by design.
  const isExpected = state === "behind" && (set.isRunning || isAway(storeNamed(copy.destination)));
  const tone = state === "current" ? (set.isSuspended ? "note" : "good") : isExpected ? "note" : "attention";
  const remark = state === "overdue" ? "The next backup is late" : state === "behind" && ["Behind", lack].filter(Boolean).join("; ");
  return cell(doubtTone && (doubtTone !== "note" || tone === "good") ? doubtTone : tone, age(snapshotAt), doubtText ?? remark, proofText(copy));
}

/** @type {(copies: SetCopies, set: SetState) => HTMLElement} */
function fireCell({ offSiteAt, destinations }, set) {
  if (!set.snapshots) return cell("none", "Nothing yet");
  if (offSiteAt === undefined) return cell("attention", destinations.some((copy) => copy.state === "unchecked") ? "Not known" : "Would be lost", "No usable copy off site");
  const sources = destinations.filter((copy) => copy.survivesSiteLoss && copy.snapshotAt === offSiteAt);
  const isSound = !set.isSuspended && sources.some((copy) => copy.state === "current" && !copy.doubt);
  const names = sources.map((copy) => destinationName(copy.destination)).join(", ");
  return cell(isSound ? "good" : "note", "Survives", `As of ${ago(offSiteAt, overview.now)}`, `From ${names || "former or several destinations"}`);
}

/** @type {(destination: string) => Child} */
function destinationLink(destination) {
  if (destination === MEMBERS) return h("a", { href: address("friends") }, "Members");
  return access.isSignedIn ? h("a", { href: address("settings/store", { name: destination }) }, destination) : destination;
}

/** @type {(copies: SetCopies, set: SetState) => HTMLElement} */
function setRow(copies, set) {
  const state = set.isRunning ? badge("note", "Running") : set.problem ? badge("attention", "Failed") : set.isSuspended && badge("note", "Suspended");
  /** @type {(label: Child, content: Child) => HTMLElement} */
  const labelled = (label, content) => h("td", {}, h("div.where", {}, label), content);
  return h("tr", {},
    h("th", { scope: "row" }, h("a", { href: address("backups/set", { name: set.name }) }, set.name), set.bytes !== undefined && h("span.help", {}, bytes(set.bytes)), state),
    copies.destinations.map((copy) =>
      labelled([destinationLink(copy.destination), h("span.help", {}, destinationNote(copy.destination))], copyCell(copy, set))),
    labelled("After a fire", fireCell(copies, set)));
}

/**
 * All sets, or only the named one.
 * @type {(only?: string) => Child}
 */
export function copiesCard(only) {
  const { copies = [], sets = [], recoverability } = overview.status.owner ?? {};
  const shown = copies.filter((one) => only === undefined || one.set === only);
  if (!shown[0]?.destinations.length) return null;
  const heads = shown[0].destinations.map(({ destination }) =>
    h("th", { scope: "col" }, destinationLink(destination), h("span.help", {}, destinationNote(destination))));
  const rows = shown.map((one) => sets.filter((set) => set.name === one.set).map((set) => setRow(one, set)));
  const trustsMembers = !recoverability?.site && shown.some((one) => one.destinations.some((copy) => copy.destination === MEMBERS && copy.survivesSiteLoss));
  return card(only === undefined ? "Where your backups are" : "Copies", [
    h("div.sideways", {}, h(only === undefined ? "table.copies" : "table.copies.single", {},
      h("thead", {}, h("tr", {}, h("th", { scope: "col" }, "Set"), heads, h("th", { scope: "col" }, "After a fire", h("span.help", {}, "at this site")))), h("tbody", {}, rows))),
    h("div.help", {}, quiet("A cell has the age of the newest whole snapshot there. “Proved” means that an audit found it intact.",
      trustsMembers && " Members count as off site unless they have this machine's site name.")),
  ]);
}
