// The other machines: invitations, quotas, and how well each keeps your data.
import { workCard } from "./activity.js";
import { get, pause } from "./api.js";
import { ageBar, dayStrip, legends, qrCode } from "./charts.js";
import { act, ask, button, copyable, show, showOutcome, start, toast } from "./dialogs.js";
import { address, badge, card, facts, fill, h, heading, more, notice, prose, quiet, row, table } from "./dom.js";
import { hasNetwork, isShown } from "./features.js";
import { ago, bytes, date, destinationState, friendName } from "./format.js";
import { choice, input, option, select } from "./forms.js";
import { emptyState, icon } from "./icons.js";
import { applied, loadSettings, save } from "./saving.js";
import { access, live, loadOverview, overview, redraw } from "./state.js";
import { strangersCard } from "./strangers.js";

const DAY = 86_400;

/** @type {() => Promise<Members>} */
function loadMembers() {
  return get("members");
}

/**
 * `replaced` is a member whose machine was lost, and `proposed` a quota for a new one.
 * @type {(replaced?: Friend, proposed?: number) => Promise<void>}
 */
async function invite(replaced, proposed) {
  /** @type {Invitation} */
  const { report, qr, warnings } = await ask(replaced ? `Replace the machine of ${replaced.name}` : "Invite a friend", [
    replaced ? h("p", {}, "When the new machine joins, the old one is locked out, and your replicas on it are replaced.")
      : input("Name", "name", { required: true, placeholder: "garden" }, "What you will call their machine."),
    proposed !== undefined && input("Space on this machine", "size", { value: bytes(proposed).replace("\u00a0", " ") },
      "Their quota. If you leave it empty, they may fill all the space that you offer."),
    choice("How will you pass the code on?", "kind", [
      ["spoken", "By phone or in person", "A short code, valid for ten minutes and one attempt."],
      ["ticket", "In a message", "A long code, valid for a week. Anyone who has it can join."]]),
  ], "Invite", (answers) =>
    act("members/invite", { name: replaced?.name ?? answers.text("name"), isTicket: answers.text("kind") === "ticket", replaces: Boolean(replaced),
      size: proposed === undefined ? undefined : answers.size("size") || undefined }));
  const state = h("div", { role: "status" }, quiet(`Waiting for ${report.name}. The code is valid until ${date(report.expiresAt)}.`));
  const closed = show(`Invitation for ${report.name}`,
    h("p", {}, `In the web UI of the other machine, choose “${replaced ? "Recover a lost machine" : "Join a friend"}” and enter:`),
    copyable(`${report.address} ${report.code}`), qrCode(qr, "The invitation as a QR code"),
    report.otherAddresses && quiet(`If the address does not work, try ${report.otherAddresses.join(" or ")}.`),
    warnings.map((warning) => notice("attention", h("p", {}, prose(warning)), h("p", {}, h("a", { href: address("settings") }, "Open the network settings")))), state);
  while (state.isConnected) {
    await pause(1000);
    const members = await loadMembers().catch(() => null);
    if (!members || members.invited?.some((one) => one.name === report.name)) continue;
    const hasJoined = members.friends.some((one) => one.name === report.name && one.node !== replaced?.node);
    fill(state, hasJoined ? notice("good", `${report.name} has joined.`) : notice("attention", "The code has expired, or was mistyped. Invite again."));
    break;
  }
  await closed;
  await loadOverview();
  redraw();
}

/** @type {(friend: Friend, name: string) => Promise<void>} */
async function setQuota(friend, name) {
  const present = friend.grantBytes === undefined ? "" : bytes(friend.grantBytes).replace("\u00a0", " ");
  await ask(`Quota for ${name}`, [
    input("Space on this machine", "size", { value: present, placeholder: "Default" },
      `Such as 200 GB. Leave it empty for the default from Settings. ${name} uses ${bytes(friend.keptHereBytes ?? 0)}.`),
    option("Ask them to move what exceeds it within two weeks", "shrink", {}, "With a quota of 0, this drains all their data from this machine."),
  ], "Save", (answers) => {
    const size = answers.size("size") || undefined;
    // What is shown is rounded, and may be the default.
    if (size === present && !answers.has("shrink")) return undefined;
    return act("members/quota", { name, size, withinSeconds: size && answers.has("shrink") ? 14 * DAY : undefined });
  });
  toast("the quota is set");
  await loadOverview();
}

/** @type {(name: string) => Promise<void>} */
async function rename(name) {
  await ask(`Rename ${name}`, input("New name", "name", { value: name, required: true }), "Rename", (answers) => act("members/rename", { name, newName: answers.text("name") }));
  await loadOverview();
}

/** @type {(name: string) => Promise<void>} */
function remove(name) {
  return ask(`Remove ${name}?`, [
    h("p", {}, `Your data is first moved off that machine. Then ${name} is locked out, and cannot reach their own backups here any more.`),
    option("Remove even if it has the only replica of some of my data", "force"),
  ], "Remove", (answers) => start("members/remove", { name, force: answers.has("force") }, `removing ${name}`));
}

/** @type {(name: string) => Promise<void>} */
async function declareLost(name) {
  const text = "Your replicas on it stop counting, and are replaced on other machines. If it comes back, they count again.";
  await showOutcome("Declared lost", await ask(`Declare ${name} lost?`, h("p", {}, text), "Declare lost", () => act("members/lost", { name })));
  await loadOverview();
}

/** @type {Record<string, string>} */
const obstacles = {
  untried: "No direct link has been needed yet. The next backup tries to make one.",
  unanswered: "Their machine is off, stores nothing for others, runs an older version, or has direct links turned off.",
  unreachable: "The two routers allow no direct link. Forwarding TCP port 4223 on either of them fixes that.",
};

/** @type {(friend: Friend, isHost: boolean) => HTMLElement} */
function friendCard(friend, isHost) {
  const { now, status } = overview;
  const [title, { name }] = [friendName(friend), friend];
  const link = status.machine.links?.peers.find((peer) => peer.node === friend.node);
  const destination = status.owner?.holders.find((holder) => holder.node === friend.node)?.destination;
  /** @type {(label: string, work: () => unknown, style?: string) => HTMLElement} */
  const action = (label, work, style) => button(label, work, { "aria-label": `${label}: ${title}`, class: style });
  return h("section.card", { "aria-label": title },
    h("header", {}, h("h2", {}, title, " ", friend.silentSeconds !== undefined && badge("attention", "Offline"), " ",
      link && friend.silentSeconds === undefined && badge("note", link.path === "direct" ? `Direct${link.isLocal ? " (LAN)" : ""}` : "Relayed")),
    access.isSignedIn && name && status.holder && action("Quota", () => setQuota(friend, name))),
    destination && destination.state !== "ready" &&
      quiet(destinationState(destination), destination.cause ? `: ${destination.cause}` : ""),
    link?.obstacle && friend.silentSeconds === undefined && more("Why relayed?", quiet(
      "Your data passes through the broker host, still encrypted. That is slower, and works only while the host is on. ", obstacles[link.obstacle])),
    facts([
      ["Stores for you", bytes(friend.keepsForUsBytes ?? 0)],
      friend.keptHereBytes !== undefined && ["You store for them", bytes(friend.keptHereBytes) + (friend.grantBytes === undefined ? "" : ` of ${bytes(friend.grantBytes)}`)],
      ["Last seen", friend.lastSeen ? ago(friend.lastSeen, now) : "not yet"],
    ]),
    h("div.columns", {}, h("div", {}, h("h3.label", {}, "Availability"), dayStrip(friend.days)), h("div", {}, h("h3.label", {}, "Age of proofs"), ageBar(friend.proofAges))),
    access.isSignedIn && more(`Manage ${title}`, row(
      isHost && name && [action("Rename", () => rename(name)), action("Replace machine", () => invite(friend))],
      status.owner && action("Declare lost", () => declareLost(name ?? friend.node)),
      isHost && name && action("Remove", () => remove(name), "danger"))));
}

/** @type {() => Child} */
function ownStorage() {
  const { holder } = overview.status;
  if (!holder || !hasNetwork()) return null;
  const drain = async () => {
    const days = input("Days that they have", "days", { type: "number", min: 0, max: 366, value: 14, required: true });
    await showOutcome("Draining", await ask("Drain this machine?", [h("p", {}, "Other members are asked to move their data elsewhere. Nothing is deleted before they have."), days],
      "Drain", (answers) => act("drain", { withinSeconds: Number(answers.text("days")) * DAY })));
    await loadOverview();
  };
  return card("Stored on this machine", [
    h("progress", { max: Math.max(1, holder.capacityBytes), value: holder.storedBytes, "aria-label": "Space used" }),
    quiet(`${bytes(holder.storedBytes)} of ${bytes(holder.capacityBytes)}; there is room for ${bytes(holder.freeBytes)} more.`),
    holder.leavesAt && notice("attention", `Other members were asked to move their data away by ${date(holder.leavesAt)}.`),
  ], access.isSignedIn && (holder.leavesAt ? button("Stop draining", () => start("drain", {}, "this machine stays")) : overview.friends.length > 0 && button("Drain…", drain)));
}

/** @type {(token: RepairToken) => string} */
function validity({ state, expiresAt }) {
  return { active: `Valid until ${date(expiresAt)}`, expired: `Expired on ${date(expiresAt)}`, revoked: "Revoked", declined: "Declined" }[state];
}

/** @type {(token: GivenToken) => string} */
function coverage({ state, hasLeft, isCurrent, pieces, olderHolders, unconfirmed }) {
  if (state !== "active") return unconfirmed.length ? `Revocation not confirmed by ${unconfirmed.join(", ")}` : "Nothing";
  if (hasLeft) return "Nothing: no longer a member";
  return [
    isCurrent ? "All backups" : "Not the newest backup",
    pieces > 0 && `${pieces} erasure-coded pieces cannot be repaired`,
    olderHolders.length > 0 && `older releases take no part: ${olderHolders.join(", ")}`,
  ].filter(Boolean).join("; ");
}

/** @type {() => Child} */
function repairTokens() {
  const { now, status } = overview;
  const { given = [], held = [] } = status.owner?.repairTokens ?? {};
  return [
    given.length > 0 && card("Who repairs while you are away", table(["Delegate", "Repair token", "Covers"],
      given.map((token) => [token.name, validity(token), coverage(token)]))),
    held.length > 0 && card("Repairs for others", table(["Owner", "Repair token", "Last seen", "Replicas restored", "Chunks not repaired"],
      held.map((token) => [token.name, validity(token), ago(token.ownerSeenAt, now), `${token.restored}`, `${token.unrepaired}`]))),
  ];
}

/** @type {() => Child} */
function cluster() {
  const hosts = overview.status.machine.hub?.hosts ?? [];
  const states = { online: "Online", behind: "Catching up", offline: "Offline", unknown: "Not checked yet" };
  return hosts.length > 1 && card("Broker cluster", table(["Machine", "Role", "State"], hosts.map(({ name, state }, index) => [
    name, index ? "Co-host" : "Host", badge(state === "online" ? "good" : state === "unknown" ? "note" : "attention", states[state])])));
}

/** @type {(members: Members) => Child} */
function invitations({ invited = [] }) {
  return invited.length > 0 && card("Open invitations", table(["For", "Valid until", ""], invited.map(({ name, expiresAt }) => [
    name, date(expiresAt),
    // Under a member's name, this route would remove the member.
    !overview.friends.some((friend) => friend.name === name) && button("Withdraw", () => act("members/remove", { name }).then(() => pause(500)).then(redraw), { "aria-label": `Withdraw the invitation for ${name}` })])));
}

/**
 * The default of three would ask a first friend for more than one machine can give.
 * @type {() => Child}
 */
function replicasField() {
  const current = String(overview.status.owner?.quorum ?? 3);
  const counts = [["1", "1 replica: there is one other machine"], ["2", "2 replicas: there are two"], ["3", "3 replicas: there are three or more"]];
  return select("Replicas of your data", "replicas", Number(current) > 3 ? [...counts, [current, `${current} replicas`]] : counts, current === "3" ? "1" : current,
    "Your own disks and buckets come on top. Raise this under Settings as members join.");
}

/** @type {() => Promise<void>} */
async function startNetwork() {
  const settings = await loadSettings();
  await ask("Start a network", [h("p", {}, "This opens a port for the machines that you invite. They get replicas of your existing backups."),
    input("Port", "port", { type: "number", min: 1, max: 65535, value: 4222, required: true }), replicasField()],
  "Start", (answers) => save("settings", { values: { "broker.listen": [`0.0.0.0:${answers.text("port")}`], "owner.quorum": [answers.text("replicas")] } }, settings));
  redraw();
}

/** @type {() => Promise<void>} */
async function joinNetwork() {
  const isAlone = overview.status.owner?.isAlone;
  await ask("Join a friend", [h("p", {}, "This machine keeps its backups and its recovery phrase. The other members get replicas of those backups."),
    input("Invitation", "invitation", { required: true, placeholder: "hub.example:4222 7-river-ladder" }, "The address and the code. Your friend gets them under Members, with Invite. The link of an open network works too."),
    isAlone && replicasField()],
  "Join", async (answers) => {
    if (isAlone) await save("settings", { values: { "owner.quorum": [answers.text("replicas")] } }, await loadSettings());
    await act("members/join", { invitation: answers.text("invitation") });
  });
  await applied();
  redraw();
}

/** @type {LoadingView} */
export async function friendsView() {
  // A node on a broker that is run by hand has no list of members.
  const members = access.isSignedIn ? await loadMembers().catch(() => null) : null;
  const isHost = Boolean(members && !members.isHere);
  const lead = members?.isHere ? "Only the machine that started the network can invite and remove members." : "The machines that store your backups, and whose backups you store.";
  return [
    heading("Members", lead, access.isSignedIn && overview.friends.length > 0 && !isShown("sharing") && h("a.button", { href: address("sharing") }, "Open Sharing"),
      access.isSignedIn && (isHost ? !members?.friends.length : overview.status.owner?.isAlone) && button("Join a friend", joinNetwork),
      access.isSignedIn && !members && overview.status.owner?.isAlone && button("Start a network", startNetwork, { class: "primary" }), isHost && button([icon("add"), "Invite"], () => invite(undefined, members?.proposedQuotaBytes), { class: "primary" })),
    members && invitations(members),
    live(() => [
      workCard((title) => title.startsWith("Removal")),
      overview.friends.length ? [overview.friends.map((friend) => friendCard(friend, isHost)), legends()]
        : !overview.status.strangers?.isStranger && emptyState("friends", "No other members yet", "Members keep replicas of your backups off site. Invite a friend's NAS, or a second one of your own."),
      cluster(),
      repairTokens(),
      ownStorage(),
    ]),
    access.isSignedIn && await strangersCard(members),
  ];
}
