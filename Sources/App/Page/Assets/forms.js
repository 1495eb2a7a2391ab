// Fields and forms. Every control has a label, and a form shows its error beside what was typed.
import { problemOf } from "./api.js";
import { fill, h, problemBox, row } from "./dom.js";

/** The user has backed out, which needs no message. */
export class Cancelled extends Error {}

let serial = 0;

/** @type {(label: string, control: HTMLElement, help?: Child) => HTMLElement} */
function labelled(label, control, help) {
  control.id = `field-${++serial}`;
  if (help) control.setAttribute("aria-describedby", `help-${serial}`);
  return h("div.field", {}, h("label", { for: control.id }, label), control, help ? h("p.help", { id: `help-${serial}` }, help) : null);
}

/** @type {(label: string, name: string, props?: Props, help?: Child) => HTMLElement} */
export function input(label, name, props = {}, help = null) {
  return labelled(label, h("input", { name, autocomplete: "off", spellcheck: "false", autocapitalize: "off", ...props }), help);
}

/** @type {(label: string, name: string, value: string, props?: Props, help?: Child) => HTMLElement} */
export function textArea(label, name, value, props = {}, help = null) {
  const control = h("textarea", { name, rows: 3, autocomplete: "off", spellcheck: "false", autocapitalize: "off", ...props });
  control.textContent = value;
  return labelled(label, control, help);
}

/** @type {(label: string, name: string, options: string[][], value?: string, help?: Child) => HTMLElement} */
export function select(label, name, options, value = "", help = null) {
  const choices = options.map(([key, text]) => h("option", { value: key, selected: key === value }, text ?? key));
  return labelled(label, h("select", { name }, choices), help);
}

/**
 * A check box, or with `type: "radio"` one of several choices.
 * @type {(label: string, name: string, props?: Props, help?: Child) => HTMLElement}
 */
export function option(label, name, props = {}, help = null) {
  const text = h("span", {}, h("span.title", {}, label), help ? h("span.help", {}, help) : null);
  return h("label.option", {}, h("input", { type: "checkbox", name, ...props }), text);
}

/** @type {(legend: string, name: string, options: string[][], value?: string) => HTMLElement} */
export function choice(legend, name, options, value = options[0][0]) {
  const radios = options.map(([key, label, help]) => option(label, name, { type: "radio", value: key, checked: key === value, required: true }, help));
  return group(legend, radios);
}

/** @type {(legend: string, ...children: Child[]) => HTMLElement} */
export function group(legend, ...children) {
  return h("fieldset", {}, h("legend", {}, legend), children);
}

/**
 * Fields that count only while the control `name` has one of `values`.
 * @type {(name: string, values: string[], ...children: Child[]) => HTMLElement}
 */
export function onlyIf(name, values, ...children) {
  return h("fieldset.plain", { "data-if": name, "data-values": values.join() }, children);
}

export class Answers extends FormData {
  /** @param {string} name */
  text(name) {
    return this.exact(name).trim();
  }

  /**
   * A bare number would count as bytes, which nobody means.
   * @param {string} name
   */
  size(name) {
    const text = this.text(name);
    if (/^[\d.,\s]*[1-9][\d.,\s]*$/.test(text)) throw new Error(`the size ${text} needs a unit, such as ${text} MB or ${text} GB`);
    return text;
  }

  /** @param {string} name */
  exact(name) {
    return String(this.get(name) ?? "");
  }

  /** @param {string} name */
  list(name) {
    return this.getAll(name).map(String);
  }
}

/** @type {(element: HTMLElement) => Answers} */
export function answersOf(element) {
  return new Answers(element.closest("form") ?? undefined);
}

/** @type {(fields: Child, label: string, submit: (answers: Answers) => unknown, ...others: Child[]) => HTMLElement} */
export function form(fields, label, submit, ...others) {
  const [error, send] = [h("div.error"), h("button.primary", {}, label)];
  const element = h("form", {}, fields, error, row(send, others));
  const reveal = () => {
    for (const part of element.querySelectorAll("fieldset")) {
      const { if: name, values = "" } = part.dataset;
      if (name) part.hidden = part.disabled = !values.split(",").includes(answersOf(element).exact(name));
    }
  };
  reveal();
  element.addEventListener("change", reveal);
  element.addEventListener("submit", async (event) => {
    event.preventDefault();
    if (send.ariaBusy) return;
    fill(error);
    send.ariaBusy = "true";
    try {
      await submit(answersOf(element));
    } catch (reason) {
      if (!(reason instanceof Cancelled)) fill(error, problemBox(problemOf(reason)));
      error.scrollIntoView({ block: "nearest" });
    }
    send.ariaBusy = null;
  });
  return element;
}
