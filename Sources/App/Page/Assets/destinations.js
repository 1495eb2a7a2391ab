// The part of a set's form that chooses its destinations, and says how much would go to each.
import { post, problemOf } from "./api.js";
import { destinationName, MEMBERS, usesMembers } from "./copies.js";
import { badge, fill, h, problemBox, quiet } from "./dom.js";
import { bytes, count, duration } from "./format.js";
import { option } from "./forms.js";
import { overview } from "./state.js";

/** @type {(place: PlaceForecast, isComplete: boolean) => Child} */
function amounts({ name, newBytes, historyBytes, freeBytes, fits, seconds }, isComplete) {
  const total = newBytes + historyBytes;
  const parts = [
    total ? `${isComplete ? "About" : "At least"} ${bytes(total)}` : isComplete ? "Nothing new" : "Size not known",
    total > 0 && name === MEMBERS && " with all replicas", historyBytes > 0 && `, of which ${bytes(historyBytes)} for earlier snapshots`,
    freeBytes === undefined ? "; free space not known" : `; ${bytes(freeBytes)} free`,
    total > 0 && (seconds === undefined ? "; time not known" : seconds < 60 ? "; takes under a minute" : `; takes about ${duration(seconds)}`), ".",
    fits === false && name === MEMBERS && total <= (freeBytes ?? 0) && " Each replica needs a different member.",
  ];
  return [h("span.help", {}, parts), fits === undefined ? badge("note", "Not known") : fits ? badge("good", "Fits") : badge("attention", "Does not fit")];
}

/**
 * `chosen` returns the set's `to`, which is empty for everywhere, and `isTouched` whether the user has clicked any.
 * `forecast` asks again only if the change differs.
 * @type {(to: string[]) => { element: HTMLElement, chosen: () => string[], isTouched: () => boolean, hasMembers: () => boolean, forecast: (change: object | null) => Promise<void> }}
 */
export function destinationFields(to) {
  const stores = (overview.status.owner?.stores ?? []).filter((store) => !store.isReadOnly).map((store) => store.name);
  const names = [...new Set([...stores, ...(usesMembers() ? [MEMBERS] : []), ...to])];
  const everywhere = option("Everywhere", "everywhere", { checked: !to.length }, "Also to disks, buckets and friends that you add later.");
  const places = names.map((name) => {
    const [label, figures] = [option(destinationName(name), "to", { value: name, checked: !to.length || to.includes(name) }), h("div.figures")];
    return { name, figures, box: /** @type {HTMLInputElement} */ (label.firstChild), item: h("li", {}, label, figures) };
  });
  const all = /** @type {HTMLInputElement} */ (everywhere.firstChild);
  const summary = h("div", { role: "status" });
  const element = h("div.stack", {}, everywhere, h("ul.list.places", {}, places.map((place) => place.item)), summary);
  let isTouched = false;
  element.addEventListener("change", ({ target }) => {
    isTouched = true;
    if (target !== all) all.checked = false;
    else if (all.checked) for (const { box } of places) box.checked = true;
  });
  const ticked = () => places.filter(({ box }) => box.checked).map(({ name }) => name);
  const chosen = () => {
    if (!all.checked && !ticked().length) throw new Error("choose at least one destination");
    // The order of the file stays, so that an unchanged choice is no change.
    return all.checked ? [] : [...new Set([...to.filter((name) => ticked().includes(name)), ...ticked()])];
  };
  let asked = "";
  /** @type {(change: object | null) => Promise<void>} */
  const forecast = async (change) => {
    const mine = JSON.stringify(change);
    if (mine === asked) return;
    asked = mine;
    for (const { figures } of places) fill(figures);
    fill(summary, quiet(change ? "Counting the files…" : "Add a folder to see how much will go where."));
    if (!change) return;
    try {
      /** @type {SetForecast} */
      const { files, bytes: size, isComplete, destinations } = await post("sets/forecast", change);
      if (mine !== asked) return;
      for (const { name, figures } of places) {
        fill(figures, amounts(destinations.find((one) => one.name === name) ?? { name, newBytes: 0, historyBytes: 0 }, isComplete && destinations.some((one) => one.name === name)));
      }
      fill(summary, quiet(`The set has ${isComplete ? "" : "at least "}${count(files, "file")} (${bytes(size)}). Compression and duplicates may make it take less.`));
    } catch (error) {
      if (mine === asked) fill(summary, problemBox(problemOf(error)));
    }
  };
  return { element, chosen, isTouched: () => isTouched, hasMembers: () => ticked().includes(MEMBERS), forecast };
}
