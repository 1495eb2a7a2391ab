"""The household and office documents that the benchmarks search, and the questions about them."""

import contextlib
import dataclasses
import datetime
import itertools
import random
import sqlite3
import tomllib
from collections.abc import Iterable, Iterator
from pathlib import Path

# As in Schema+Texts.swift and Keywords.swift.
TOKENIZER = "porter unicode61 remove_diacritics 2"
STOP_WORDS = """
    a about am an and any are as at be been but by can could did do does for from had has have he her his how i if
    in into is it its me my of on or our s she should so t than that the their them there these they this those to
    us was we were what when where which who whom whose why will with would you your"""


@dataclasses.dataclass(frozen=True)
class Question:
    question: str
    # The one document that answers it, and others on its topic that do not.
    answer: str
    misses: list[str]

    @property
    def shares_keyword(self) -> bool:
        return bool(stems(self.question) & stems(self.answer) - stems(STOP_WORDS))


def stems(text: str) -> set[str]:
    with contextlib.closing(sqlite3.connect(":memory:")) as database:
        database.execute(f"CREATE VIRTUAL TABLE words USING fts5 (text, tokenize = '{TOKENIZER}')")
        database.execute("CREATE VIRTUAL TABLE terms USING fts5vocab (words, row)")
        database.execute("INSERT INTO words VALUES (?)", [text])
        return {term for term, in database.execute("SELECT term FROM terms")}


def questions() -> list[Question]:
    data = tomllib.loads(Path(__file__).with_name("search_questions.toml").read_text(encoding="utf-8"))
    return [Question(**entry) for entry in data["questions"]]


def generated() -> Iterator[str]:
    """An endless series of documents, the same in every run."""
    data = tomllib.loads(Path(__file__).with_name("search_templates.toml").read_text(encoding="utf-8"))
    draw = random.Random("quloud search")
    for template in itertools.cycle(data["templates"]):
        day = datetime.date(2024, 1, 1) + datetime.timedelta(days=draw.randrange(1400))
        yield template.format(
            date=f"{day.day} {day:%B %Y}", amount=draw.randint(20, 900), small=draw.randint(2, 12),
            number=draw.randint(10_000, 99_999),
            **{name: draw.choice(words) for name, words in data["choices"].items()})


def documents(count: int) -> list[str]:
    """Every answer and near miss, filled up to `count` and shuffled, so that any part is a fair sample."""
    texts = [text for one in questions() for text in [one.answer, *one.misses]]
    others = generated()
    while len(texts) < count:
        if (text := next(others)) not in texts:
            texts.append(text)
    random.Random("quloud search").shuffle(texts)
    return texts


def write(folder: str, texts: Iterable[str]) -> None:
    """The files' names say nothing about what is in them."""
    Path(folder).mkdir(parents=True)
    for number, text in enumerate(texts):
        Path(folder, f"{number:04}.txt").write_text(text + "\n", encoding="utf-8")
