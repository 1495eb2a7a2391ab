// `node.toml`: its keys, how it is read and edited, and which component of a running node each key belongs to.
