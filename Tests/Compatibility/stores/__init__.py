"""The story "stores": what is new in release 0.4.0. Each feature's module stores its data, and later uses it."""
