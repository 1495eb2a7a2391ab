// Makes the page act, and keeps it up to date. All HTML comes from the node, which has made it harmless.
"use strict";

const place = "quloud.key";
const find = (selector, within = document) => within.querySelector(selector);
// Kept for this address and port alone, unlike a cookie.
const key = () => localStorage.getItem(place);
const headers = () => (key() ? { Authorization: `Bearer ${key()}` } : {});

function tell(text) {
  const line = document.createElement("span");
  line.textContent = text;
  find("#notice").replaceChildren(...(text ? [line] : []));
}

async function ask(address, content) {
  const options = { headers: headers() };
  if (content) {
    Object.assign(options, { method: "POST", body: JSON.stringify(content) });
    options.headers["Content-Type"] = "application/json";
  }
  let answer;
  try {
    answer = await fetch(address, options);
  } catch {
    throw new Error("The node is not responding. Is it running?");
  }
  if (answer.ok) return answer;
  if (answer.status === 401) localStorage.removeItem(place);
  const { error } = await answer.json().catch(() => ({ error: { message: `HTTP status ${answer.status}`, hint: "" } }));
  throw new Error(error.hint ? `${error.message}; ${error.hint}` : error.message);
}

// MARK: Letting in

async function enter(code) {
  const { key: given } = await (await ask("/api/v1/session", { code })).json();
  localStorage.setItem(place, given);
}

function showDoor() {
  const door = find("#door");
  if (!key()) return;
  const leave = document.createElement("button");
  leave.textContent = "Sign out";
  leave.title = "End this browser's session";
  leave.onclick = async () => {
    await ask("/api/v1/leave", {}).catch(() => {});
    localStorage.removeItem(place);
    location.reload();
  };
  door.replaceChildren(leave);
}

// MARK: What is shown

// Puts new parts in the place of old ones that look different. Whoever reads or types in one is not disturbed.
async function refresh() {
  const answer = await fetch("/", { headers: headers() }).catch(() => null);
  if (!answer) return tell("The node is not responding. Is it running?");
  if (answer.status >= 500) return tell("The node is not ready yet.");
  if (find("#notice span")?.textContent.startsWith("The node ")) tell("");
  const next = new DOMParser().parseFromString(await answer.text(), "text/html");
  const [old, fresh] = [find("main"), find("main", next)];
  if (key() && fresh.dataset.visitor === "stranger") {
    // The node was started again, or this browser was away for long.
    localStorage.removeItem(place);
    location.reload();
    return;
  }
  const places = (main) => [...main.children].map((part) => part.id).join();
  if (places(old) !== places(fresh)) {
    for (const part of old.querySelectorAll("[data-keep]")) find(`#${part.id}`, fresh)?.replaceWith(document.adoptNode(part));
    old.replaceWith(document.adoptNode(fresh));
  } else {
    for (const part of [...fresh.children]) {
      const there = document.getElementById(part.id);
      if (there.hasAttribute("data-keep") || there.outerHTML === part.outerHTML) continue;
      const focus = there.contains(document.activeElement) ? document.activeElement.outerHTML : null;
      there.replaceWith(document.adoptNode(part));
      if (focus) [...part.querySelectorAll("button, a, [tabindex]")].find((one) => one.outerHTML === focus)?.focus();
    }
  }
  document.title = next.title;
  find("link[rel=icon]").href = find("link[rel=icon]", next).getAttribute("href");
  const browser = find("#browser[data-from]");
  if (browser) open(browser.dataset.from, browser);
}

let opened = 0;
async function open(address, browser = find("#browser")) {
  const mine = ++opened;
  browser.removeAttribute("data-from");
  browser.setAttribute("aria-busy", "true");
  try {
    const text = await (await ask(address)).text();
    // Holders may be slow: somebody has gone on to something else meanwhile.
    if (mine !== opened) return;
    const typed = document.activeElement.id === "pattern" ? document.activeElement : null;
    browser.replaceChildren(...new DOMParser().parseFromString(text, "text/html").body.childNodes);
    if (typed) goOn(typed, find("#pattern", browser));
    tell("");
  } catch (error) {
    if (mine !== opened) return;
    if (find(".quiet", browser)) browser.replaceChildren();
    tell(error.message);
  }
  browser.removeAttribute("aria-busy");
}

// Whoever typed while the files came goes on typing.
function goOn(typed, field) {
  field.value = typed.value;
  field.focus();
  field.setSelectionRange(typed.selectionStart, typed.selectionEnd);
}

// MARK: What is done

async function act(button, what, content, said) {
  button.disabled = true;
  try {
    await ask(`/api/v1/${what}`, content);
    tell(said);
    await refresh();
  } catch (error) {
    tell(error.message);
  }
  button.disabled = false;
}

const said = {
  backup: "Backup started.", audit: "Audit started.", pause: "Background work paused.",
  resume: "Background work resumed.", veto: "Key request vetoed.",
};

document.addEventListener("click", async (event) => {
  const one = event.target.closest("[data-do], [data-from], [data-download], [data-restore]");
  if (!one || one.matches("form, #browser")) return;
  const { do: what, from, download, restore, snapshot, set, seconds, name, request } = one.dataset;
  if (from) {
    event.preventDefault();
    open(from);
  } else if (what) {
    act(one, what, set ? { set } : request ? { request } : { seconds: Number(seconds) }, said[what]);
  } else if (download) {
    try {
      location.assign((await (await ask("/api/v1/download", { snapshot, path: download })).json()).address);
    } catch (error) {
      tell(error.message);
    }
  } else if (restore) {
    const dialog = find("#restore");
    find("#restore-name").textContent = name;
    dialog.returnValue = "";
    dialog.onclose = () => {
      const target = find("#target").value;
      if (dialog.returnValue === "restore") {
        act(one, "restore", { snapshot, path: restore, target }, `Restoring ${name} to ${target}.`);
      }
    };
    dialog.showModal();
  }
});

document.addEventListener("submit", (event) => {
  const { from } = event.target.dataset;
  if (!from) return;
  event.preventDefault();
  open(`${from}?${new URLSearchParams(new FormData(event.target))}`);
});

document.addEventListener("change", (event) => {
  if (event.target.matches("[data-now]")) event.target.form.requestSubmit();
});

// MARK: Beginning

// Nothing is asked of the node while nobody looks.
let changes, waits;
function watch() {
  changes?.close();
  if (document.hidden) return;
  changes = new EventSource("/changes");
  changes.onmessage = changes.onerror = () => {
    clearTimeout(waits);
    waits = setTimeout(refresh, 100);
  };
}

async function begin() {
  const code = new URLSearchParams(location.hash.slice(1)).get("code");
  if (code) {
    // It was never sent in an address, and does not stay in the history.
    history.replaceState(null, "", location.pathname);
    await enter(code).catch((error) => tell(error.message));
  }
  showDoor();
  if (key()) await refresh();
  watch();
}

addEventListener("hashchange", () => location.hash.startsWith("#code=") && location.reload());
document.addEventListener("visibilitychange", watch);
begin();
