"""Being written."""


def story(internet):
    yield from ()


def previous_trustee(internet):
    yield from ()
