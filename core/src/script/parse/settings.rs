//! Which settings of a header only get a warning, and which leave no cluster to run.

use crate::check::TimingGap;
use crate::script::ast::command::{ClientAction, Command};
use crate::script::ast::setting::Setting;
use crate::script::ast::{Header, Located, Step};
use crate::sim::{Settings, SettingsError};
use crate::spec::Ability;
use crate::time::Duration;
use crate::{raft, zab};

/// Every reason why a cluster with these settings is unlikely to work. Such a cluster still runs, so that a lecture can show
/// what goes wrong. The error is a reason why its servers cannot even be built.
pub(crate) fn settings_warnings(settings: &Settings) -> Result<Vec<SettingsError>, SettingsError> {
    use SettingsError::{AnswersTooLate, Raft, VotesTooLate, Zab};
    use raft::SettingsError::{HeartbeatTooLong, LeaseWithoutCheckQuorum, UnboundedDrift};
    use zab::SettingsError::FinalizeWaitBeyondInitLimit;

    // `validate` stops at the first fault, so each fault is corrected in a copy to reveal the next.
    let mut corrected = settings.clone();
    let mut warnings = Vec::new();
    while let Err(error) = corrected.validate() {
        match error {
            _ if warnings.contains(&error) => return Err(error),
            Raft(HeartbeatTooLong { .. }) => corrected.raft.heartbeat = Duration::from_micros(1),
            Raft(LeaseWithoutCheckQuorum) => corrected.raft.check_quorum = true,
            Raft(UnboundedDrift { .. }) => corrected.raft.max_drift_ppm = 0,
            Zab(FinalizeWaitBeyondInitLimit { .. }) => corrected.zab.finalize_wait = Duration::ZERO,
            VotesTooLate { .. } | AnswersTooLate { .. } => {
                corrected.link.latency.0 = Duration::ZERO;
                corrected.storage = Duration::ZERO;
            }
            _ => return Err(error),
        }
        warnings.push(error);
    }
    warnings.extend(settings.master_lease_fault());
    warnings.extend(
        settings
            .fixed_election_timeout()
            .map(SettingsError::SameTimeout),
    );
    Ok(warnings)
}

/// The last setting of the header that contributes to a fault; `None` if the number of servers alone causes it.
pub(super) fn cause(header: &Header, has_fault: impl Fn(&Settings) -> bool) -> Option<Setting> {
    let mut shorter = header.clone();
    loop {
        let last = shorter.settings.pop()?;
        if !has_fault(&shorter.world().ok()?) {
            return Some(last);
        }
    }
}

/// How the settings put the promises to a script's clients at risk, with the setting that does it. A script without steps
/// may get clients later, but is warned only of its timers: slow and lossy links are chosen to see their harm.
pub(super) fn timing_warning(
    header: &Header,
    steps: &[Located<Step>],
) -> Option<(Option<Setting>, TimingGap)> {
    // The reader of a recording has not chosen its settings.
    if !header.protocol.has(Ability::Znodes) || header.behaviour.is_some() {
        return None;
    }
    let asked = shortest_timeout(steps);
    let gap = |settings: &Settings| match asked {
        Some(asked) => TimingGap::of(settings, asked.max(settings.session_timeout)),
        None if steps.is_empty() => TimingGap::of_timers(settings),
        None => None,
    };
    let found = gap(&header.world().ok()?)?;
    Some((cause(header, |settings| gap(settings).is_some()), found))
}

/// The shortest session timeout with which a script starts a client. It is zero for a client that names no timeout.
fn shortest_timeout(steps: &[Located<Step>]) -> Option<Duration> {
    let mut started = Vec::new();
    let timeouts = steps.iter().filter_map(|step| {
        let Step::Command {
            command: Command::Client { client, action },
            ..
        } = &step.value
        else {
            return None;
        };
        let is_new = !started.contains(client);
        started.extend(is_new.then_some(*client));
        match action {
            ClientAction::Open { timeout, .. } => Some(timeout.unwrap_or_default()),
            _ => is_new.then_some(Duration::ZERO),
        }
    });
    timeouts.min()
}
