// The recovery phrase: showing it, printing it, and checking the copy.
import { post } from "./api.js";
import { qrCode } from "./charts.js";
import { act, ask, button, toast } from "./dialogs.js";
import { h, notice } from "./dom.js";
import { day } from "./format.js";
import { input } from "./forms.js";
import { loadAccess, redraw } from "./state.js";

const WARNING = "Anyone who has these words can read all your backups. Without them, a lost machine cannot be recovered.";

/** @type {(phrase: Phrase) => HTMLElement} */
function wordList({ words }) {
  return h("ol.words", { translate: "no" }, words.map((word) => h("li", {}, word)));
}

/** @type {(phrase: Phrase) => void} */
function printSheet(phrase) {
  const sheet = h("article.sheet", {},
    h("h1", {}, "Quloud recovery sheet"), qrCode(phrase.qr, "The phrase as a QR code"),
    h("p", {}, "For the backups of ", h("b", {}, phrase.host), `, as of ${day(Date.now())}.`),
    h("p", {}, "The QR code contains the same words, and is just as secret."),
    h("p", {}, `${WARNING} Keep this sheet in a safe place, away from the machine.`), wordList(phrase),
    phrase.steps.length > 0 && [h("h2", {}, "To recover in a browser"), h("ol", {}, phrase.steps.map((step) => h("li", {}, step)))],
    h("h2", {}, "To recover with commands"), h("pre", {}, phrase.commands));
  document.querySelector(".sheet")?.remove();
  document.body.append(sheet);
  // Some browsers return from print() before they have laid the page out.
  addEventListener("afterprint", () => sheet.remove(), { once: true });
  print();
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
