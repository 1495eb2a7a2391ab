// Delegated repair: a member audits and repairs an owner's chunks while the owner is away, under a repair token.
