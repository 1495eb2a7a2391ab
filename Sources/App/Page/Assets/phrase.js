// The recovery phrase and its sheet, and the rehearsals that show whether it would bring the backups back.
import { get, post } from "./api.js";
import { qrCode } from "./charts.js";
import { act, ask, button, start, toast } from "./dialogs.js";
import { badge, card, h, notice, quiet, row, table } from "./dom.js";
import { date, day } from "./format.js";
import { input, textArea } from "./forms.js";
import { access, loadAccess, overview, redraw } from "./state.js";

const WARNING = "Anyone who has these words can read all your backups. Without them, a lost machine cannot be recovered.";

/** @type {(phrase: { words: string[] }) => HTMLElement} */
function wordList({ words }) {
  return h("ol.words", { translate: "no" }, words.map((word) => h("li", {}, word)));
}

/** @type {(recovery: { steps: string[], commands: string }, ...content: Child[]) => void} */
function printPage({ steps, commands }, ...content) {
  const sheet = h("article.sheet", {}, h("h1", {}, "Quloud recovery sheet"), content,
    steps.length > 0 && [h("h2", {}, "To recover in a browser"), h("ol", {}, steps.map((step) => h("li", {}, step)))],
    h("h2", {}, "To recover with commands"), h("pre", {}, commands));
  document.querySelector(".sheet")?.remove();
  document.body.append(sheet);
  // Some browsers return from print() before they have laid the page out.
  addEventListener("afterprint", () => sheet.remove(), { once: true });
  print();
}

/** @type {(phrase: Phrase) => void} */
function printSheet(phrase) {
  printPage(phrase, qrCode(phrase.qr, "The phrase as a QR code"),
    h("p", {}, "For the backups of ", h("b", {}, phrase.host), `, as of ${day(Date.now())}.`),
    h("p", {}, "The QR code contains the same words, and is just as secret."),
    h("p", {}, `${WARNING} Keep this sheet in a safe place, away from the machine.`), wordList(phrase));
}

/** @type {() => Promise<void>} */
async function printBlankSheet() {
  /** @type {BlankSheet} */
  const sheet = await get("sheet");
  /** @type {(title: string, lines: SheetLine[]) => Child} */
  const section = (title, lines) => lines.length > 0 && [h("h2", {}, title),
    h("ol", {}, lines.map(({ text, blank }) => h("li", {}, text, blank && h("p", {}, `${blank} ${"_".repeat(40)}`))))];
  printPage(sheet,
    h("p", {}, "For the backups of ", h("b", {}, sheet.host), sheet.sets.length > 0 && ` (${sheet.sets.join(", ")})`, `, as of ${day(Date.now())}.`),
    h("p", {}, "Write the recovery phrase below. Anyone who has it can read all your backups, so keep this sheet in a safe place, away from the machine."),
    wordList({ words: Array.from({ length: 24 }, () => "_".repeat(12)) }),
    section("Where the backups are", sheet.places), section("Whom to ask", sheet.contacts));
}

/** @type {(phrase: Phrase) => Child} */
export function phraseView(phrase) {
  return [notice("attention", WARNING), wordList(phrase)];
}

/** @type {(phrase: Phrase) => HTMLElement} */
export function printButton(phrase) {
  return button("Print the sheet", () => printSheet(phrase));
}

/**
 * Fields for three of the words, and their check.
 * @type {(phrase: Phrase) => { fields: Child, check: (answers: import("./forms.js").Answers) => void }}
 */
export function phraseCheck({ words }) {
  const third = words.length / 3;
  const numbers = [0, 1, 2].map((part) => part * third + Math.floor(Math.random() * third) + 1);
  return {
    fields: h("div.columns.narrow", {}, numbers.map((number) => input(`Word ${number}`, `word${number}`, { required: true }))),
    check(answers) {
      const wrong = numbers.find((number) => answers.text(`word${number}`).toLowerCase() !== words[number - 1]);
      if (wrong) throw new Error(`that is not word ${wrong}; look at the phrase again, and correct your copy`);
    },
  };
}

/** @type {() => Promise<void>} */
export async function showPhrase() {
  /** @type {Phrase} */
  const phrase = await act("phrase");
  await ask("Your recovery phrase", [phraseView(phrase), h("div", {}, printButton(phrase))], "Check my copy", () => {});
  const { fields, check } = phraseCheck(phrase);
  await ask("Check your copy", [h("p", {}, "Enter these words from your paper."), fields], "Check", check);
  await post("phrase/checked");
  await loadAccess();
  toast("Those words are correct");
  redraw();
}

/** @type {() => Promise<void>} */
async function rehearse() {
  const fields = [
    h("p", {}, "The node recovers from each disk and bucket, and from the members, as a new machine would. This changes nothing, and backups go on."),
    textArea("Recovery phrase (optional)", "phrase", "", {}, "Type the 24 words from your paper to check that, too."),
  ];
  await ask("Rehearse a recovery", fields, "Rehearse", async (answers) => {
    const phrase = answers.text("phrase");
    if (phrase) await post("phrase/verify", { phrase });
    await loadAccess();
    await start("rehearse", {}, `${phrase ? "the phrase is correct, and " : ""}the rehearsal has started`);
  });
}

/** @type {Record<Rehearsal["state"], [Tone, string]>} */
const REHEARSALS = {
  passed: ["good", "Passed"], untried: ["note", "Not yet"], expired: ["note", "Too long ago"],
  failed: ["attention", "Failed"], unfinished: ["attention", "Could not run"],
};

/** @type {() => Child} */
export function recoveryCard() {
  const { rehearsals, phraseCheckedAt } = overview.status.owner ?? {};
  return rehearsals && card("If this machine were lost", [
    table(["Recovery from", "Rehearsal", "Last passed"], rehearsals.map(({ destination, state, isRunning, passedAt, form }) => [
      destination === "@holders" ? "The members together" : destination,
      isRunning ? badge("note", "Running") : badge(...REHEARSALS[state]),
      passedAt ? `${date(passedAt)}, ${form} form` : "never"])),
    quiet("A rehearsal reads only a sample of your files' data. “Audit now” checks the rest for damage."),
    quiet(phraseCheckedAt ? `Your paper copy of the phrase was checked on ${day(phraseCheckedAt)}.` : "No rehearsal has checked your paper copy of the phrase yet."),
    access.isSignedIn && row(button("Rehearse a recovery", rehearse), button("Print the recovery sheet", printBlankSheet)),
  ]);
}
