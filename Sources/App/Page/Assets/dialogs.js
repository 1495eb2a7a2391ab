// Buttons that act, dialogs, and the messages that say what came of them.
import { ApiError, post, problemOf } from "./api.js";
import { fill, h, problemBox, prose, row } from "./dom.js";
import { Cancelled, form, input } from "./forms.js";
import { loadOverview } from "./state.js";

/** @typedef {import("./forms.js").Answers} Answers */

/** Milliseconds after which a wait is shown. A shorter one would only flicker. */
const SLOW = 700;

export const toasts = h("div.toasts", { role: "status", "aria-live": "polite" });

/** @type {(text: string) => void} */
export function toast(text) {
  const line = h("p", {}, prose(text));
  fill(toasts, line);
  setTimeout(() => line.remove(), 6000);
}

/** @type {(title: string, content: (close: () => void) => Child) => Promise<void>} */
function modal(title, content) {
  const element = /** @type {HTMLDialogElement} */ (h("dialog", { "aria-label": title }));
  fill(element, h("h2", {}, title), content(() => element.close()));
  document.body.append(element);
  element.showModal();
  return new Promise((resolve) => element.addEventListener("close", () => resolve(element.remove())));
}

/**
 * Shows something until it is closed.
 * @type {(title: string, ...content: Child[]) => Promise<void>}
 */
export function show(title, ...content) {
  return modal(title, (close) => h("div.stack", {}, content, row(h("button", { onclick: close }, "Close"))));
}

/**
 * Asks for input, and stays open until `submit` succeeds. Throws `Cancelled` if the user closes it.
 * @type {<Result>(title: string, fields: Child, label: string, submit: (answers: Answers) => Result | Promise<Result>, dismissal?: string) => Promise<Result>}
 */
export function ask(title, fields, label, submit, dismissal = "Cancel") {
  return new Promise((resolve, reject) => {
    const closed = modal(title, (close) =>
      form(fields, label, async (answers) => {
        resolve(await submit(answers));
        close();
      }, h("button", { type: "button", onclick: close }, dismissal)));
    closed.then(() => reject(new Cancelled()));
  });
}

/**
 * Waits for work that changes nothing. If it is slow, a dialog says so; closing that aborts it and throws `Cancelled`.
 * @type {<Result>(title: string, text: string, work: (signal: AbortSignal) => Promise<Result>) => Promise<Result>}
 */
export async function waitFor(title, text, work) {
  const control = new AbortController();
  /** @type {(() => void) | undefined} */
  let dismiss;
  const timer = setTimeout(async () => {
    await modal(title, (close) => {
      dismiss = close;
      return h("div.stack", {}, h("progress", { "aria-label": title }), h("p", {}, text), row(h("button", { onclick: close }, "Cancel")));
    });
    control.abort(new Cancelled());
  }, SLOW);
  try {
    return await work(control.signal);
  } finally {
    clearTimeout(timer);
    dismiss?.();
  }
}

/**
 * A button whose work may take a while, or fail.
 * @type {(label: Child, work: () => unknown, props?: Props) => HTMLElement}
 */
export function button(label, work, props = {}) {
  const element = h("button", { type: "button", ...props }, label);
  element.addEventListener("click", async () => {
    if (element.ariaBusy) return;
    element.ariaBusy = "true";
    const timer = setTimeout(() => element.classList.add("slow"), SLOW);
    try {
      await work();
    } catch (error) {
      if (!(error instanceof Cancelled)) show("That did not work", problemBox(problemOf(error)));
    }
    clearTimeout(timer);
    element.classList.remove("slow");
    element.ariaBusy = null;
  });
  return element;
}

/**
 * Posts an action, and asks for the password if the node wants it for this one.
 * @type {<Result>(route: string, body?: object) => Promise<Result>}
 */
export async function act(route, body = {}) {
  try {
    return await post(route, body);
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== "password_needed") throw error;
  }
  const field = input("Password", "password", { type: "password", required: true, autocomplete: "current-password" });
  // Any other error belongs to the form that the user came from.
  const { sent } = await ask("Confirm with your password", field, "Confirm", async (answers) => {
    const sent = /** @type {Promise<never>} */ (post(route, { ...body, password: answers.exact("password") }));
    await sent.catch((error) => {
      if (error instanceof ApiError && error.code) throw error;
    });
    return { sent };
  });
  return sent;
}

/**
 * Starts work whose progress the overview shows.
 * @type {(route: string, body: object, said: string) => Promise<void>}
 */
export async function start(route, body, said) {
  await act(route, body);
  toast(said);
  await loadOverview();
}

/** @type {(title: string, outcome: Outcome) => Promise<void>} */
export function showOutcome(title, { text, problem }) {
  return show(title, h("p.lines", {}, prose(text.trim())), problem?.message && problemBox(problem));
}

/**
 * A text to pass on.
 * @type {(text: string) => HTMLElement}
 */
export function copyable(text) {
  const code = h("code", {}, text);
  const copy = button("Copy", async () => {
    getSelection()?.selectAllChildren(code);
    // Missing on plain HTTP behind a proxy; the text is selected then.
    if (!navigator.clipboard) return;
    await navigator.clipboard.writeText(text);
    copy.textContent = "Copied";
  });
  return h("div.copyable", {}, code, copy);
}
