"""Being written."""


def story(internet):
    yield from ()
