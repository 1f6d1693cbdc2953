//! What each kind of message says, as a sentence.

use quorumscope_core::view::MessageView;

/// The sentence of a message.
pub(crate) fn of(message: &MessageView) -> String {
    let (from, to) = (message.from.to_string(), message.to.to_string());
    message
        .kind
        .sentence(message.positive != Some(false), &from, &to)
}

#[cfg(test)]
mod tests {
    use quorumscope_core::history::Player;
    use quorumscope_core::view::Scope;

    use super::*;

    #[test]
    fn every_message_of_a_run_is_told_with_its_sender_and_receiver() {
        for protocol in ["raft", "zab"] {
            let script = format!("quorumscope 1\nprotocol {protocol}\nclient A open S1\n");
            let mut player = Player::open(&script).unwrap();
            for _ in 0..3_000 {
                for message in player.view(&Scope::default()).messages {
                    let text = of(&message);
                    assert!(text.starts_with(&message.from.to_string()), "{text}");
                    assert!(text.contains(&message.to.to_string()), "{text}");
                }
                player.step();
            }
        }
    }
}
