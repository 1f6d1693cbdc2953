//! The words above the picture of a step.

use quorumscope_core::history::{Cue, StepRole};
use quorumscope_core::ids::Endpoint;
use quorumscope_core::view::{Part, Sentence, Urgency, sentence, state_of};

use super::Lecture;
use crate::state::clients_scene::Scene;
use crate::state::model::Model;

impl Lecture {
    /// The sentences that take the place of the laboratory's headline, and whether they tell of harm. `None` if the
    /// lecturer has taken over, or the step only sets the scene. `scene` is the clients' picture, if that is shown.
    pub(crate) fn headline(
        &self,
        model: &Model,
        scene: Option<&Scene>,
    ) -> Option<(Vec<Sentence>, bool)> {
        let step = self
            .steps
            .get(self.place)
            .filter(|_| self.is_followed(model))?;
        let own = |step: &Cue| (step.sentences(), step.role == StepRole::Harm);
        if self.is_playing(model) {
            // A step that plays hides its outcome. An author's last words have announced it.
            let previous = &self.steps[self.place.saturating_sub(1)];
            let Some(action) = step.action.as_ref().filter(|_| !previous.is_written()) else {
                return Some(own(previous)).filter(|(sentences, _)| !sentences.is_empty());
            };
            let action = Sentence::of_system(Urgency::Calm, Part::of_text(&sentence(action)));
            Some((vec![action], false))
        } else if step.is_written() || step.role == StepRole::Harm {
            Some(own(step))
        } else {
            let sets_scene = step.has_news && step.text.is_empty();
            (!sets_scene).then(|| (self.told(step, model, scene), false))
        }
    }

    /// The words of a step from the story. The lesson of the clients' picture precedes them, and the state follows them.
    fn told(&self, step: &Cue, model: &Model, scene: Option<&Scene>) -> Vec<Sentence> {
        let state = match scene {
            Some(scene) => scene.view.state.clone(),
            None => state_of(model.player().world()),
        };
        let next = self.steps.get(self.place + 1);
        let mut lines = match scene {
            // A lesson sums a whole action up.
            Some(scene) if next.is_none_or(|next| next.action.is_some()) => {
                scene.trail.lesson(&scene.view, scene.cluster.protocol)
            }
            _ => Vec::new(),
        };
        let subjects = &step.about.endpoints;
        let is_repeated = if step.has_news {
            // The lesson tells what a server has done to the clients, and better than that server's row.
            !lines.is_empty() && matches!(subjects[..], [Endpoint::Server(_)])
        } else {
            let first = state.first().filter(|first| first.urgency < Urgency::Calm);
            let parts = first.into_iter().flat_map(|first| &first.parts);
            (parts.flat_map(|part| part.about().endpoints)).any(|named| subjects.contains(&named))
        };
        lines.extend(step.sentences().into_iter().skip(usize::from(is_repeated)));
        lines.extend(state);
        lines
    }
}
