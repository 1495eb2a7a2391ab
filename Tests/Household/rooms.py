"""Surveys among seven members. Later tests build on what earlier ones left."""

import csv
import io
import json

import circle
import workers
from circle import crash, expect_unknown, insist, report, together
from machine import Machine
from story import eventually, expect, variant
from workers import refused

QUESTION, OPTION = "Would you lend your quincunx?", "zarzuela"
HEATING = f"""
name = "heating"
profile = "household"
min_answers = 6
[filter]
region = ["north", "east"]
[attributes]
age = ["young", "old"]
heating = ["gas", "oil", "heat pump"]
[criteria]
heating = ["gas", "oil"]
[questions.lend]
text = "{QUESTION}"
options = ["yes", "no", "{OPTION}"]
[questions.obstacles]
text = "What holds you back?"
options = ["cost", "noise", "time"]
multiple = true
"""
OPTIONS = {"lend": ["yes", "no", OPTION], "obstacles": ["cost", "noise", "time"]}
ANSWERS = {
    "hub": {"lend": ["yes"], "obstacles": ["cost"]}, "ada": {"lend": ["no"], "obstacles": ["cost", "noise", "time"]},
    "ben": {"lend": ["yes"], "obstacles": ["cost", "time"]}, "mia": {"lend": ["yes"], "obstacles": ["cost"]},
    "carl": {"lend": ["no"], "obstacles": ["cost", "noise"]}, "dora": {"lend": ["yes"], "obstacles": ["cost"]},
}
TOTALS = {question: {option: sum(option in given[question] for given in ANSWERS.values()) for option in options}
          for question, options in OPTIONS.items()}
REMARKS = """
name = "remarks"
answers = "sealed"
pin = true
min_answers = 2
[questions.remark]
text = "Is there anything else?"
"""
HOSTILE = {"carl": '=HYPERLINK("x");@SUM(1)\n-2+xylograph', "dora": "\x1b[2J\x1b]0;ocarina\x07\x9b31m\rforged\u202e"}
# Written into a profile under a key that no room asks for.
PRIVATE = "marzipan-allergy"


def story(internet):
    rooms = Rooms(internet)
    yield from (getattr(rooms, name) for name in vars(Rooms) if not name.startswith("_"))


def totals(result):
    return {one["id"]: {option["option"]: option["count"] for option in one["options"]} for one in result["questions"]}


def write_answers(machine, answers):
    machine.write("~/answers.toml", "".join(f"{key} = {json.dumps(value)}\n" for key, value in answers.items()))


class Rooms:
    """ada hosts, ben and mia tally, and finn does not fit. Only hub and ben are holders.

    There are no links, so the broker's trace has all traffic. Each public method is a test, and they run in this order.
    """

    def __init__(self, internet):
        self.hub = circle.found(internet, is_traced=True)
        self.hub.sudo("quloud config set links.enabled false")
        circle.start([self.hub])
        members = [Machine(self.hub.home, name) for name in ("ada", "ben", "mia", "carl", "dora", "finn")]
        self.ada, self.ben, self.mia, self.carl, self.dora, self.finn = members
        for member in members:
            workers.join(self.hub, member, "" if member is self.ben else "--no-holder")
            member.sudo("quloud config set links.enabled false")
        circle.start(members)

    def _everybody(self, *without):
        members = self.hub, self.ada, self.ben, self.mia, self.carl, self.dora, self.finn
        return [member for member in members if member not in without]

    def _room(self, machine):
        return report(machine, "quloud room show heating")

    def _crash_and_expect(self, **fields):
        """Kills the host, a tallier and a respondent. The host's room then has these fields."""
        crash(*(member for member in (self.ada, self.mia, self.carl) if member.node))
        room = self._room(self.ada)
        expect(fields.items() <= room.items(), f"the room has {fields}: {room}")

    def a_room_waits_for_its_talliers(self):
        self.ada.write("~/heating.toml", HEATING)
        insist(self.ada, "quloud room create heating.toml --talliers ben mia")
        self._crash_and_expect(state="draft")
        insist(self.mia, "quloud room tally heating")
        self._crash_and_expect(state="draft", waitingFor=["ben"])
        insist(self.carl, "quloud room tally heating", 1).says("NotCandidate")
        expect(report(self.ben, "quloud room tally heating")["state"] == "enrolling", "the last tallier starts it")
        crash(self.ben)

    def a_wrong_public_attribute_is_refused(self):
        insist(self.finn, "quloud profile set household age=old 'heating=heat pump' --public region=south")
        insist(self.finn, "quloud room join heating", 1).says("NotCandidate")
        expect(self._room(self.ada)["joined"] == [], "nobody has joined")

    def members_join_without_an_engine(self):
        self.finn.sudo("quloud profile set household --public region=east")
        for number, member in enumerate(self._everybody(self.finn)):
            heating = ("gas", "oil")[number % 2]
            insist(member, f"quloud profile set household age=young heating={heating} --public region=north")
        self.carl.sudo(f"quloud profile set household health={PRIVATE}")
        together(lambda member: insist(member, "quloud room join heating"), self._everybody())
        self._crash_and_expect(state="enrolling", joined=sorted([*ANSWERS, "finn"]))
        expect("nothing can be restored" not in self.dora.sudo("quloud status", None).text, "a room is no backup")

    def criteria_stay_hidden_until_the_room_opens(self):
        expect(self._room(self.carl).get("criteria") is None, "a respondent does not know the criteria")
        insist(self.carl, "quloud room answer heating --template", 1).says("WrongState")
        insist(self.ada, "quloud room open heating")
        self._crash_and_expect(state="open", matched=[])
        expect(self._room(self.carl)["criteria"] == [{"name": "heating", "values": ["gas", "oil"]}], "it knows them")

    @variant
    def a_tallier_and_the_host_come_back_from_their_words(self):
        self.mia = circle.replace(self.hub, self.mia)
        self.ada = circle.replace(self.hub, self.ada)
        for member in self.mia, self.ada:
            member.sudo("quloud config set links.enabled false")
        circle.start([self.mia, self.ada])
        room = self._room(self.ada)
        expect(room["state"] == "open" and len(room["joined"]) == 7, f"the host has its room: {room}")
        expect(self._room(self.mia)["roles"] == ["tallier", "joined"], "the tallier has both its roles")

    def one_who_does_not_fit_gets_no_questions(self):
        outcome = insist(self.finn, "quloud room answer heating --template", 1)
        outcome.says("NotMatched")
        expect(QUESTION not in outcome.text and self._room(self.ada)["matched"] == [], "neither side learns anything")

    def a_dialogue_is_interrupted_and_resumed_from_its_draft(self):
        self._room(self.carl)
        dialogue = self.carl.begin("quloud room answer heating")
        dialogue.answer(r"(?s)heating is gas or oil.*Take part\? \[y/N\] ", "y").answer("one number: ", "7")
        dialogue.answer("(?s)not one of the numbers.*one number: ", "2").shows("for none: ")
        # A Ctrl-C in the very moment of the prompt can go unnoticed.
        eventually("Ctrl-C ends the dialogue", lambda: dialogue.interrupt().process.poll() is not None)
        dialogue.ends(130)
        self._crash_and_expect(matched=["carl"], answered=[])
        self._room(self.carl)
        dialogue = self.carl.begin("quloud room answer heating --receipt carl.receipt")
        dialogue.answer(r"Take part\? \[y/N\] ", "y").answer(r"one number \[no\]: ", "").answer("for none: ", "2, 1")
        dialogue.answer(r"(?s)cost, noise.*Send them\? \[y/N\] ", "y").ends().says("signed a receipt")
        self._crash_and_expect(answered=["carl"])

    def answers_are_final_and_too_few_are_not_counted(self):
        write_answers(self.carl, ANSWERS["hub"])
        insist(self.carl, "quloud room answer heating answers.toml", 1).says("AlreadyAnswered")
        insist(self.ada, "quloud room close heating", 3).says("TooFewAnswers")

    def the_log_of_a_running_room_cannot_be_trimmed(self):
        log = "room-" + self._room(self.ada)["room"][:32]
        self.ada.sudo(f"quloud log trim {log} --before 1s", 2).says("not over yet")

    def the_others_answer_from_files(self):
        def answer(member):
            write_answers(member, ANSWERS[member.name])
            insist(member, "quloud room answer heating answers.toml")
        together(answer, self._everybody(self.carl, self.finn))
        expect(len(self._room(self.ada)["answered"]) == 6, "the host has six ballots")

    def the_count_waits_for_a_tallier_that_was_killed(self):
        self.mia.kill()
        try:
            refused(self.ada, "quloud room close heating", "TallierAway", 3)
            self._crash_and_expect(state="closed")
        finally:
            self.mia.start()
        result = report(self.ada, "quloud room result heating")
        expect(totals(result) == TOTALS and TOTALS["lend"][OPTION] == 0, f"the totals are {TOTALS}: {result}")
        expect((result["joined"], result["matched"], result["answers"]) == (7, 6, 6), f"six of seven count: {result}")
        self._crash_and_expect(state="counted")

    def a_respondent_gets_the_same_result_and_proof(self):
        insist(self.ada, "quloud room result heating --proof heating.proof").says(r"cost +6 +100")
        result = report(self.carl, "quloud room result heating --proof heating.proof")
        expect(totals(result) == TOTALS and result["receiptsChecked"] == 1, f"carl's ballot is counted: {result}")
        expect(self.ada.path("~/heating.proof").read_text() == self.carl.path("~/heating.proof").read_text(),
               "both have the same proof")

    def the_proof_is_verified_without_node_and_network(self):
        anybody = Machine(self.hub.home, "anybody")
        anybody.namespaces.shell("ip link set eth0 down")
        lines = self.carl.path("~/heating.proof").read_text().splitlines(keepends=True)
        # The last ballot comes before the closing, two partial decryptions and the count.
        files = {"heating.proof": "".join(lines), "short.proof": "".join(lines[:-5] + lines[-4:]),
                 "carl.receipt": self.carl.path("~/carl.receipt").read_text(),
                 **{f"{member.name}.card": member.sudo("quloud contact").output for member in (self.ada, self.ben)}}
        for name, text in files.items():
            anybody.write(f"~/{name}", text)
        anybody.sudo("chown -R ada ~")
        verify = "setpriv --reuid=1000 --regid=1000 --clear-groups env HOME=/home/ada quloud room verify"
        result = anybody.json(f"{verify} heating.proof --receipt carl.receipt --organiser ada.card")[0]
        expect(totals(result) == TOTALS and result["receiptsChecked"] == 1, f"the proof has the totals: {result}")
        refused(anybody, f"{verify} heating.proof --organiser ben.card", "SignatureInvalid")
        refused(anybody, f"{verify} short.proof", "BallotMissing")

    def a_room_with_a_pin_says_how_to_install_the_engine(self):
        self.ada.write("~/remarks.toml", REMARKS)
        self.ada.sudo("quloud room create remarks.toml", 3).says("(?s)EngineMissing.*quloud bfv setup")
        circle.give_engine(self.ada)
        insist(self.ada, "quloud room create remarks.toml")
        insist(self.dora, "quloud room join remarks", 3).says("(?s)EngineMissing.*quloud bfv setup")

    def keys_are_made_for_the_pin_challenge(self):
        for member in self.carl, self.dora:
            circle.give_engine(member)
            expect(report(member, "quloud bfv check")["keys"] == [], f"{member.name} has no keys")
            insist(member, "quloud room join remarks")
            expect([key["use"] for key in report(member, "quloud bfv check")["keys"]] == ["pin"], "it has a PIN key")

    def hostile_free_text_stays_text(self):
        insist(self.ada, "quloud room open remarks")
        for member in self.carl, self.dora:
            write_answers(member, {"remark": HOSTILE[member.name]})
            insist(member, "quloud room answer remarks answers.toml").says("ada will read each answer")
        insist(self.ada, "quloud room close remarks")
        texts = report(self.ada, "quloud room result remarks")["questions"][0]["texts"]
        expect({one["respondent"]: one["text"] for one in texts} == HOSTILE, f"JSON has the texts as written: {texts}")
        shown = self.ada.begin("quloud room result remarks").ends().output
        self.ada.sudo("quloud room result remarks --csv > remarks.csv")
        sheet = self.ada.path("~/remarks.csv").read_bytes().decode()
        for text in shown, sheet:
            expect("xylograph" in text and "ocarina" in text and not set(text) & set("\x1b\x07\x9b\r\u202e"),
                   f"both texts are there, without control characters: {text!r}")
        for delimiter in ",;":
            cells = [cell for row in csv.reader(io.StringIO(sheet), delimiter=delimiter) for cell in row]
            expect(not any(cell.lstrip().startswith(tuple("=+-@")) for cell in cells), f"no cell is a formula: {cells}")
        expect("ocarina" not in insist(self.carl, "quloud room result remarks").text, "carl cannot read dora's answer")

    def planted_words_are_nowhere_else(self):
        expect(b"MSG_PAYLOAD" in self.hub.path(circle.TRACE).read_bytes(), "the broker has logged its messages")
        # hub's files include the trace, so this covers the questions on their way to those who matched.
        expect_unknown([QUESTION, OPTION], [self.finn, self.hub])
        expect_unknown([PRIVATE], self._everybody(self.carl))
        expect_unknown(["xylograph"], self._everybody(self.ada, self.carl))
        expect_unknown(["ocarina"], self._everybody(self.ada, self.dora))
