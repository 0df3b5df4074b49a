//! Deliberately broken rules, which show that the model check can fail. Only test builds can turn one on.

/// A broken rule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mutation {
    /// Strict cells take the later value.
    LatestWins,
    /// A stamp is not raised above the cell's.
    RawClock,
    /// A deletion is an ordinary edit.
    EditRevives,
    /// A session survives a sign-out that it has not seen.
    LooseSession,
    /// A read mark is one ID, not one per site.
    ReadById,
    /// A position has no hash.
    NumberOnly,
    /// What a packet leaves out is not checked.
    TrustLeftOut,
    /// A packet is applied across a gap.
    AnyOrder,
    /// Chat facts do not wait for control facts.
    OneLane,
    /// The sender ignores zones.
    NoZone,
    /// Rows from before a fill go ahead of it.
    NoSince,
    /// Dropped facts are not requested again.
    NoHoles,
    /// What changed nothing is passed on.
    AlwaysOn,
    /// Digests are not compared.
    NoDigest,
    /// A digest is compared although the scope has changed since.
    StaleDigest,
    /// A message that was sent at two sites stays twice.
    NoFold,
    /// Both such messages are hidden.
    FoldDeletes,
    /// A branch may write anything.
    TrustBranch,
    /// A floor has no time, so every lower ID has expired.
    FloorById,
    /// A reply to an expired message, or a quote of one, leaves a hole.
    ExpiredIsMissing,
    /// Facts below the floor are merged.
    ExpiredReturns,
    /// Digests are exchanged during a purge.
    DigestWhilePurging,
    /// A purge does not wait for the rest of the control lane.
    PurgeEarly,
    /// A received version that is not shown is not preserved.
    DropEvidence,
    /// Of concurrent policies or holds, the later one applies.
    LatestRetentionWins,
    /// Any reading of the clock is plausible.
    TrustClock,
    /// A scope outside the zone is erased before a holder has confirmed it.
    EvictUnconfirmed,
    /// Coverage follows a conversation's present row and members.
    PresentShape,
    /// A peer's clock is a witness although it is not verified, and a joining site verifies its own first date.
    AnyWitness,
    /// What a floor removes within this site's own period is not preserved.
    ObeyFloor,
    /// Only texts, votes, presses, reactions, joins and leaves are preserved.
    OnlyTexts,
    /// Evidence stays at its site, and a drill does not compare it.
    LocalEvidence,
}

#[cfg(feature = "test-support")]
thread_local! {
    /// The rule that is broken on this thread.
    pub static BROKEN: std::cell::Cell<Option<Mutation>> = const { std::cell::Cell::new(None) };
}

impl Mutation {
    #[cfg(feature = "test-support")]
    pub(crate) fn is_on(self) -> bool {
        BROKEN.get() == Some(self)
    }

    #[cfg(not(feature = "test-support"))]
    pub(crate) const fn is_on(self) -> bool {
        false
    }
}
