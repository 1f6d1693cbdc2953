//! The rules of the content delivery network that can be switched off.

use crate::rules::rules;

rules! {
    /// Without it, old content stays for ever.
    expire_copies EXPIRE_COPIES
        "a cache serves a copy only while its age is below the time to live",
        "HTTP caching";
    /// Without it, two tiers serve content that is up to two TTLs old.
    pass_age_on PASS_AGE_ON
        "a cache tells the next cache how old its copy is",
        "HTTP, Age header";
    /// Without it, every expiry floods the origin.
    collapse_misses COLLAPSE_MISSES
        "requests that miss the same page share one fetch",
        "Fastly, Request collapsing";
    /// Without it, the origin's load grows with the number of edges.
    ask_parent ASK_PARENT
        "an edge fetches from the parent, and from the origin only if the parent is silent",
        "Nygren et al., The Akamai Network";
    /// Without it, one client sees the page of another.
    share_nothing_private SHARE_NOTHING_PRIVATE
        "a cache gives a private answer only to its owner, and keeps no copy",
        "Fastly, Request collapsing";
    /// Without it, the mapper sends clients to a dead edge.
    map_to_live_edges MAP_TO_LIVE_EDGES
        "the mapper names the nearest edge that it has heard from lately",
        "Nygren et al., The Akamai Network";
    /// Without it, a client keeps asking a dead edge.
    mappings_expire MAPPINGS_EXPIRE
        "a client asks the mapper again when its mapping has expired",
        "Nygren et al., The Akamai Network";
}
