//! The rules of remote procedure call that can be switched off.

use crate::rules::rules;

rules! {
    /// Without it, one lost message fails the call.
    send_call_again SEND_CALL_AGAIN
        "a caller repeats its message until it gets an answer or gives up",
        "Birrell and Nelson";
    /// Without it, a deposit is made twice.
    recognise_duplicates RECOGNISE_DUPLICATES
        "a server remembers each caller's last call, also while it runs, and does not run a copy of it",
        "Birrell and Nelson";
    /// Without it, a server that has lost its memory runs a repeated call again.
    restart_breaks_bindings RESTART_BREAKS_BINDINGS
        "a server has a new export number after each restart, and refuses calls with an old one",
        "Birrell and Nelson";
    /// Without it, the first call of a restarted client passes for a copy of an old call.
    new_life_new_identity NEW_LIFE_NEW_IDENTITY
        "a call names the life of its caller, because a restarted caller counts from 1 again",
        "Birrell and Nelson";
    /// Without it, a late result answers the next call.
    match_results MATCH_RESULTS
        "a caller accepts only the result that carries the number of its open call",
        "Birrell and Nelson";
    /// Without it, a very late copy of a call runs again.
    refuse_forgotten_calls REFUSE_FORGOTTEN_CALLS
        "a server refuses an unknown caller's call unless it is newer than every call that the server has forgotten",
        "docs/systems/rpc.md";
}
