"""The story "extended": what "wide" leaves out. Each feature's module stores its data, and later uses it."""
