// Signing in, and the password.
import { keepKey, post } from "./api.js";
import { act, ask, toast } from "./dialogs.js";
import { h, more, problemBox, quiet } from "./dom.js";
import { form, input } from "./forms.js";
import { mark } from "./icons.js";
import { access, loadAccess, redraw } from "./state.js";

/**
 * A page without navigation.
 * @type {(title: string, ...content: Child[]) => HTMLElement}
 */
export function gate(title, ...content) {
  document.title = `${title} – Quloud`;
  return h("main.gate", {}, mark(), h("div.card", {}, h("h1", { tabindex: -1 }, title), content));
}

/** @type {(proof: { code: string } | { password: string }) => Promise<void>} */
export async function signIn(proof) {
  /** @type {{ key: string }} */
  const { key } = await post("session", proof);
  keepKey(key);
}

/** @type {(problem?: Problem) => Child} */
export function signInForm(problem) {
  const link = ["Run ", h("code", {}, "sudo quloud page"), " on the node's machine, and open the link that it prints."];
  if (!access.hasPassword) return [problem && problemBox(problem), quiet("This node has no password yet. ", link)];
  const field = input("Password", "password", { type: "password", required: true, autofocus: true, autocomplete: "current-password" });
  return [
    problem && problemBox(problem),
    form(field, "Sign in", async (answers) => {
      await signIn({ password: answers.exact("password") });
      dispatchEvent(new Event("restart"));
    }),
    more("Forgot the password?", quiet(link, " Then set a new one under Settings.")),
  ];
}

/** @type {() => Promise<void>} */
export async function signInAgain() {
  const field = input("Password", "password", { type: "password", required: true, autocomplete: "current-password" });
  await ask("Your session has ended", field, "Sign in", (answers) => signIn({ password: answers.exact("password") }));
  await loadAccess();
}

/** @type {() => Child} */
export function passwordFields() {
  const props = { type: "password", required: true, minlength: 10, autocomplete: "new-password" };
  return [input("New password", "new", props, "At least 10 characters."), input("Repeat the password", "again", props)];
}

/** @type {(answers: import("./forms.js").Answers) => Promise<void>} */
export async function setPassword(answers) {
  if (answers.exact("new") !== answers.exact("again")) throw new Error("the two passwords differ");
  /** @type {{ key: string }} */
  const { key } = await act("password", { newPassword: answers.exact("new") });
  keepKey(key);
  await loadAccess();
}

/** @type {() => Promise<void>} */
export async function changePassword() {
  const fields = [quiet("All other browsers will be signed out."), passwordFields()];
  await ask(access.hasPassword ? "Change the password" : "Set a password", fields, "Save", setPassword);
  toast("The password is set");
  redraw();
}
