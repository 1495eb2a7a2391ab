// Taking part in rooms: surveys whose answers stay encrypted.
import { get, post } from "./api.js";
import { ask, button, copyable, show, toast } from "./dialogs.js";
import { address, badge, card, facts, h, heading, notice, quiet, row, table } from "./dom.js";
import { count, date } from "./format.js";
import { answersOf, form, group, input, option, select } from "./forms.js";
import { later, overview, redraw } from "./state.js";

/** @type {(room: Room) => Promise<void>} */
async function join({ room, name, title, host, organiserWords, profile, attributes, filter }) {
  /** @type {Profile[]} */
  const profiles = await get("profiles");
  const old = profiles.find((one) => one.profile === profile);
  const value = (/** @type {Attribute[] | undefined} */ known, /** @type {string} */ key) => known?.find((one) => one.name === key)?.values[0];
  await ask(`Join ${title || name}`, [
    quiet(`Organised by ${host}, whose card has the words ${organiserWords.join(" ")}.`),
    attributes.length > 0 && group("Private: the organiser gets these only encrypted", attributes.map((one) =>
      select(one.name, `private ${one.name}`, [["", "Choose…"], ...one.values.map((text) => [text])], value(old?.attributes, one.name)))),
    filter.length > 0 && group("Public: the organiser sees these", filter.map((one) =>
      input(one.name, `public ${one.name}`, { required: true, value: value(old?.publicAttributes, one.name) }, `The room is for: ${one.values.join(", ")}.`))),
  ], "Join", async (answers) => {
    /** @type {(kind: string, wanted: Attribute[], known?: Attribute[]) => Attribute[]} */
    const changed = (kind, wanted, known) => wanted.map((one) => ({ name: one.name, values: [answers.text(`${kind} ${one.name}`)] }))
      .filter((one) => one.values[0] && one.values[0] !== value(known, one.name));
    const change = { attributes: changed("private", attributes, old?.attributes), publicAttributes: changed("public", filter, old?.publicAttributes) };
    if (change.attributes.length + change.publicAttributes.length) await post("profiles/set", { profile, ...change });
    await post(`rooms/${room}/join`);
  });
  toast("you have joined; answer once the room is open");
  redraw();
}

/** @type {(room: Room) => Child} */
function nextStep(room) {
  const { state, roles, name } = room;
  const has = (/** @type {string} */ role) => roles.includes(role);
  /** @type {(label: string, action: string, text: string) => HTMLElement} */
  const change = (label, action, text) =>
    button(label, () => ask(`${label}?`, h("p", {}, text), label, () => post(`rooms/${room.room}/${action}`)).then(redraw), { "aria-label": `${label}: ${name}` });
  /** @type {(label: string, view: string) => HTMLElement} */
  const link = (label, view) => h("a.button", { href: address(view, { room: room.room }), "aria-label": `${label}: ${name}` }, label);
  if (state === "draft") return has("asked to tally") && change("Agree to count", "tally", "Your node will hold a part of the key to the totals, and has to be online for the count.");
  if (state === "enrolling" && has("organiser")) return change("Open the room", "open", "Nobody can join afterwards, and those who have can answer.");
  if (state === "enrolling") return has("joined") ? badge("good", "Joined") : button("Join", () => join(room), { "aria-label": `Join: ${name}` });
  if (state === "open" && has("organiser")) return change("Close the room", "close", "Nobody can answer afterwards, and the talliers count.");
  if (state === "open") return has("answered") ? badge("good", "Answered") : (has("joined") || has("matched")) && link("Answer", "sharing/answer");
  return (has("organiser") ? state !== "cancelled" : state === "counted" && has("answered")) && link("Results", "sharing/result");
}

/** @type {() => HTMLElement} */
export function roomsCard() {
  const { waiting, machine } = overview.status;
  if (waiting || machine.isBrokerAway) return card("Rooms", quiet("Rooms cannot be listed while the machine that started the network is out of reach."));
  return card("Rooms", later(async () => {
    /** @type {{ rooms: Room[], silent: string[] }} */
    const { rooms, silent } = await get("rooms");
    return [
      silent.length > 0 && quiet(`Rooms may be missing: ${silent.join(", ")} did not answer.`),
      rooms.length ? table(["Room", "Organiser", "State", ""], rooms.toReversed().map((room) => [
        room.title || room.name, room.host, room.state + (room.state === "open" && room.answerUntil ? ` until ${date(room.answerUntil)}` : ""), nextStep(room)]))
        : quiet("When a friend starts a survey with encrypted answers, it appears here."),
    ];
  }));
}

/** @type {(room: string, sheet: Questionnaire) => HTMLElement} */
function questionnaire(room, { questions = [], answers: draft }) {
  const fields = questions.map(({ text, kind, options }, place) => h("section.card", {}, kind === "text"
    ? input(text, `q${place}`, { value: draft[place]?.text })
    : group(text, options.map((label, index) => option(label, `q${place}`, {
      type: kind === "single" ? "radio" : "checkbox", value: index, required: kind === "single", checked: draft[place]?.choices.includes(index) })))));
  /** @type {(answers: import("./forms.js").Answers) => (Answer | null)[]} */
  const read = (answers) => questions.map(({ kind }, place) => {
    if (kind === "text") return { choices: [], text: answers.text(`q${place}`) };
    return kind === "single" && !answers.has(`q${place}`) ? null : { choices: answers.list(`q${place}`).map(Number), text: "" };
  });
  /** @type {HTMLElement} */
  const element = form(fields, "Send my answers", async (answers) => {
    /** @type {Outcome<Questionnaire>} */
    const { report } = await ask("Send your answers?", h("p", {}, "They cannot be changed afterwards."), "Send", () => post(`rooms/${room}/send`, { answers: read(answers) }));
    await show("Your answers were sent", quiet("With this receipt, anyone can check that they are in the count."), copyable(report.receipt ?? ""));
    location.hash = address("sharing");
  }, button("Save a draft", () => post(`rooms/${room}/draft`, { answers: read(answersOf(element)) }).then(() => toast("the draft is saved on this node"))));
  return element;
}

/** @type {LoadingView} */
export async function answerView(query) {
  const room = encodeURIComponent(query.get("room") ?? "");
  /** @type {Outcome<Questionnaire>} */
  const considered = await post(`rooms/${room}/consider`);
  const box = h("div.stack", {}, notice("note", h("p.lines", {}, considered.text.trim())));
  const consent = row(button("Take part", async () => {
    /** @type {Outcome<Questionnaire>} */
    const { report } = await post(`rooms/${room}/match`);
    consent.replaceWith(questionnaire(room, report));
  }, { class: "primary" }), h("a.button", { href: address("sharing") }, "Not now"));
  box.append(consent);
  return [heading("Answer a room", null), box];
}

/** @type {LoadingView} */
export async function resultView(query) {
  /** @type {RoomResult} */
  const result = await get(`rooms/${encodeURIComponent(query.get("room") ?? "")}/result`);
  return [
    heading(result.title || result.name, "Your node has verified every proof of this count."),
    h("section.card", {}, facts([["Joined", result.joined], ["Met the criteria", result.matched], ["Answered", result.answers], ["Transcript", h("code", { title: result.transcript }, result.transcript.slice(0, 16))]])),
    result.unreadable.length > 0 && notice("attention", `Not counted, because they cannot be read: the answers of ${result.unreadable.join(", ")}.`),
    result.questions.map(({ text, options, texts }) => card(text, [
      options.map(({ option: label, count: votes }) => h("div.bar", {}, h("span", {}, label),
        votes === undefined ? quiet("sealed") : [h("progress", { max: Math.max(1, result.answers), value: votes, "aria-label": label }), h("span", {}, count(votes, "answer"))])),
      texts ? table(["From", "Answer"], texts.map((one) => [one.respondent, one.text])) : !options.length && quiet("Only the organiser can read these answers."),
    ])),
  ];
}
