//! What the commands about outside programs do to a world.

use crate::client::{Input, Timer};
use crate::ids::ClientId;
use crate::script::ProgramAction;
use crate::sim::health::leader_of;
use crate::sim::{Impossible, World};
use crate::spec::Ability;

pub(super) fn execute(
    world: &mut World,
    id: ClientId,
    action: &ProgramAction,
) -> Result<(), Impossible> {
    world.check_ability(Ability::Znodes, "a program")?;
    match action {
        ProgramAction::Connect(server, handshake) => world.connect_program(id, *server, *handshake),
        ProgramAction::Request(request) => world.send_for_program(id, request.clone().into()),
        ProgramAction::Ping => world.send_for_program(id, Input::Timer(Timer::Ping)),
        ProgramAction::Close => world.send_for_program(id, Input::Close),
        ProgramAction::Disconnect => world.disconnect_program(id),
        ProgramAction::Exit => world.forget_program(id),
        ProgramAction::Expire => {
            world.expire_program(id, leader_of(world).ok_or(Impossible::NoLeader)?)
        }
        ProgramAction::LoseReply { verb, prefix }
        | ProgramAction::LoseReplyOrInMulti { verb, prefix } => {
            let in_multi = matches!(action, ProgramAction::LoseReplyOrInMulti { .. });
            world.lose_reply(id, *verb, prefix.as_deref().unwrap_or_default(), in_multi);
            Ok(())
        }
    }
}
