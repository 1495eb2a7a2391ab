// What others may read: shares, the keys of vaults, and answers from attested jobs.
import { workCard } from "./activity.js";
import { get, problemOf } from "./api.js";
import { act, ask, button, copyable, show, showOutcome } from "./dialogs.js";
import { address, card, fill, h, heading, more, notice, problemBox, prose, quiet, row, table } from "./dom.js";
import { findingLine, vetoButton } from "./findings.js";
import { bytes, count, date, day, relative } from "./format.js";
import { group, input, option, textArea } from "./forms.js";
import { openShare } from "./restoring.js";
import { roomsCard } from "./rooms.js";
import { later, live, overview, redraw } from "./state.js";

/** @type {(title: string, outcome: Outcome) => Promise<void>} */
function conclude(title, outcome) {
  redraw();
  return showOutcome(title, outcome);
}

/** @type {() => Promise<Child>} */
async function shares() {
  /** @type {Share[]} */
  const all = await get("shares");
  if (!all.length) return quiet("Nothing is shared. To give someone files from a backup, select them under Restore and choose Share.");
  const end = async (/** @type {string} */ share) =>
    conclude("Share ended", await ask("End this share?", h("p", {}, "Its code stops working."), "End the share", () => act("shares/end", { share })));
  return table(["For", "Files", "Created", ""], all.map((one) => [
    one.recipient || "anyone with the code", `${count(one.files, "file")}, ${bytes(one.bytes)}`, date(one.madeAt),
    button("End", () => end(one.id), { "aria-label": `End the share of ${date(one.madeAt)}` })]));
}

/** @type {(vault: Vault) => Promise<void>} */
async function trust({ name, trustees, needed }) {
  const names = new Set([...overview.friends.flatMap((friend) => friend.name ?? []), ...trustees]);
  await conclude("Trustees", await ask(`Trustees of ${name}`, [
    quiet("Each holds a part of the key. Enough of them together can read the vault, and give its key to those whom you entitle."),
    group("Members", [...names].map((one) => option(one, "trustee", { value: one, checked: trustees.includes(one) }))),
    input("How many are needed", "needed", { type: "number", min: 1, value: needed || undefined, placeholder: "More than half" }),
  ], "Save", (answers) => act("vaults/trust", { vault: name, trustees: answers.list("trustee"), needed: Number(answers.text("needed")) || undefined })));
}

/** @type {(vault: string) => Promise<void>} */
async function entitle(vault) {
  await conclude("Entitled", await ask(`Entitle someone to ${vault}`, [
    textArea("Their contact card", "card", "", { required: true }),
    input("Days in which you can veto a request", "delay", { type: "number", min: 0, max: 365, value: 7, required: true }),
    input("Valid until (optional)", "until", { type: "date" }),
  ], "Entitle", (answers) => act("vaults/entitle", {
    vault, card: answers.text("card"), delaySeconds: Number(answers.text("delay")) * 86_400,
    until: answers.text("until") ? new Date(`${answers.text("until")}T23:59:59`).getTime() : undefined,
  })));
}

/** @type {(vault: Vault) => HTMLElement} */
function vaultView(vault) {
  const { name, needed, trustees, readers } = vault;
  const end = async (/** @type {string} */ id, /** @type {string} */ person) => conclude("Entitlement ended",
    await ask(`End the entitlement of ${person}?`, h("p", {}, "The trustees will refuse them the key."), "End it", () => act("vaults/end-entitlement", { vault: name, person: id })));
  return h("li.stack", {},
    h("header", {}, h("div", {}, h("h3", {}, name), quiet(needed ? `${needed} of ${trustees.join(", ")} can release the key.` : "Only you have the key.")),
      row(button("Trustees…", () => trust(vault), { "aria-label": `Trustees of ${name}` }), needed > 0 && button("Entitle…", () => entitle(name), { "aria-label": `Entitle someone to ${name}` }))),
    readers.length > 0 && table(["Entitled", "Time to veto", "Until", ""], readers.map(({ id, person, delaySeconds, until, isJobsOnly }) => [
      person + (isJobsOnly ? " (jobs only)" : ""), delaySeconds < 86_400 ? count(Math.round(delaySeconds / 60), "minute") : count(Math.round(delaySeconds / 86_400), "day"),
      until ? day(until) : "no end", button("End", () => end(id, person), { "aria-label": `End the entitlement of ${person}` })])));
}

/** @type {() => Promise<Child>} */
async function vaults() {
  /** @type {Vault[]} */
  const all = await get("vaults");
  const doubt = h("div.stack");
  if (all.some((vault) => vault.readers.length)) askTrustees(doubt);
  return all.length ? [doubt, h("ul.list", {}, all.map(vaultView))] : quiet("A vault is a group of backups with keys of its own. The first backup creates one.");
}

/**
 * The node asks its trustees only now and then by itself.
 * @type {(box: HTMLElement) => Promise<void>}
 */
async function askTrustees(box) {
  await get("requests").catch((error) => fill(box, notice("attention", "New requests for keys may be missing. ", prose(problemOf(error).message))));
}

/** @type {() => Child} */
function keyRequests() {
  const open = overview.status.owner?.keyRequests.filter((request) => request.isOpen) ?? [];
  return open.length > 0 && card("Requests for keys", h("ul.list.findings", {}, open.map(({ id, person, vault, readyAt }) => findingLine(
    "attention", `${person} has asked for the key to ${vault}.`,
    readyAt && `They can get it ${readyAt > overview.now ? relative(readyAt, overview.now) : "now"}.`, vetoButton(id)))));
}

/** @type {(report: AttestedJobs) => Child} */
function jobList(report) {
  return [
    report.silent.length > 0 && notice("attention", `The list may be incomplete: ${report.silent.join(", ")} did not answer.`),
    report.jobs.length
      ? table(["When", "Vault", "Asked by", "Worker", "State"], report.jobs.toReversed().map((job) => [date(job.at), job.vault, job.requester, job.worker, job.state]))
      : quiet("No jobs on your vaults are recorded here."),
  ];
}

/** @type {() => Promise<void>} */
async function verifyProof() {
  /** @type {Outcome} */
  const { text, problem } = await ask("Verify a job's proof", [
    input("Proof file", "proof", { type: "file", required: true }),
    textArea("The vault owner's contact card (optional)", "card", "", { rows: 2 }, "Without it, compare the owner's words yourself: anybody can make a policy."),
  ], "Verify", async (answers) => {
    const file = /** @type {File} */ (answers.get("proof"));
    return act("proofs/verify", { proof: await file.text(), card: answers.text("card") || undefined });
  });
  await show("Job proof", problem ? problemBox(problem) : notice("good", "The proof is valid."), h("pre", {}, text));
}

/**
 * Jobs need trustees, so without any only a stranger's proof is of interest.
 * @type {() => Promise<Child>}
 */
async function jobsCard() {
  /** @type {[Vault[], AttestedJobs]} */
  const [all, report] = await Promise.all([get("vaults"), get("attested-jobs", { collect: "false" })]);
  const verify = button("Verify a proof", verifyProof);
  if (!report.jobs.length && !all.some((vault) => vault.needed > 0)) return more("Attested jobs", row(verify));
  return card("Attested jobs", jobList(report), button("Ask the trustees", () => show("Attested jobs", later(async () => jobList(await get("attested-jobs", { collect: "true" }))))), verify);
}

/** @type {() => Promise<void>} */
async function showCard() {
  /** @type {{ card: string, words: string[] }} */
  const contact = await get("card");
  await show("Your contact card", quiet("Anyone who has it can share files with you, or entitle you to a vault. It is no secret."),
    copyable(contact.card), h("p", {}, "Compare these words by phone: ", h("b", {}, contact.words.join(" "))));
}

/** @type {View} */
export function sharingView() {
  if (!overview.status.owner) return [heading("Sharing", "This node only stores for others, so it has nothing to share.")];
  const create = () => ask("New vault", input("Name", "vault", { required: true }, "Choose it for a backup set afterwards, under Redundancy."),
    "Create", (answers) => act("vaults/create", { vault: answers.text("vault") })).then(redraw);
  return [
    heading("Sharing", "What others may read or ask.", button("My contact card", showCard)),
    live(() => [keyRequests(), workCard((title) => title.startsWith("Share"))]),
    card("Shares", later(shares), button("Open a share", openShare), h("a.button", { href: address("restore") }, "Share files")),
    card("Vaults", later(vaults), button("New vault", create)),
    roomsCard(),
    later(jobsCard),
  ];
}
