//! One run: its pictures, its list of steps or events, and the controls that move through it.

use std::rc::Rc;

use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

use crate::activity::{Activity, clock};
use crate::diagram::Diagram;
use crate::log::Logs;
use crate::ring::Ring;
use crate::run::{Run, Scene, Topic};
use crate::verdict::{topic_names, verdict};

/// How many events the list of the whole run shows.
const ROWS: usize = 7;

#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) run: Rc<Run>,
}

type State = UseStateHandle<Scene>;

#[function_component]
pub(crate) fn Viewer(props: &Props) -> Html {
    let scene = use_state(|| Scene::of_topic(props.run.clone(), 0));
    let list = use_node_ref();
    let tab = use_mut_ref(|| None);
    use_effect_with((list.clone(), (*scene).clone()), move |(list, scene)| {
        reveal_present(list);
        // A tab opens at its headline.
        let shown = Some((scene.topic, scene.is_folded));
        if tab.replace(shown) == shown {
            uncover_present(list);
        }
    });
    let run = &scene.run;
    if run.trace.events.is_empty() {
        return html! { <main class="prose" data-state="run">{ verdict(&scene) }</main> };
    }
    let line = scene.line();
    let rows: Vec<_> = if scene.is_folded {
        scene
            .step_moments()
            .into_iter()
            .zip((0..).map(Some))
            .collect()
    } else {
        scene
            .window(ROWS)
            .into_iter()
            .map(|moment| (moment, scene.step_at(moment)))
            .collect()
    };
    html! {
        <main class={classes!("viewer", (run.trace.servers.len() > 7).then_some("crowded"))} data-state="run" data-line={line.to_string()}>
            { verdict(&scene) }
            <div class="events">
                { tabs(&scene) }
                if let Some(stretch) = scene.topic().and_then(Topic::stretch).filter(|_| scene.is_folded) {
                    <Activity scene={(*scene).clone()} {stretch} seek={seek(&scene, true)} />
                }
                <Diagram scene={(*scene).clone()} seek={seek(&scene, scene.is_folded)} />
                <ol ref={list} class={(!scene.is_folded).then_some("unfolded")}>{ for rows.into_iter().map(|(moment, step)| row(&scene, moment, step)) }</ol>
            </div>
            <div class="servers">
                <Ring ..(*scene).clone() />
                <Logs ..(*scene).clone() />
            </div>
            { controls(&scene) }
            <p class="unseen" role="status">{ format!("Line {}: {}", run.trace.place(line), scene.words(scene.moment).text) }</p>
        </main>
    }
}

/// Scrolls the list to the present row, and leaves the page where it is.
#[expect(clippy::disallowed_methods, reason = "this page has no CSS zoom")]
fn reveal_present(list: &NodeRef) -> Option<()> {
    let list = list.cast::<HtmlElement>()?;
    let row = list
        .query_selector("[aria-current]")
        .ok()??
        .get_bounding_client_rect();
    let room = list.get_bounding_client_rect();
    let way = (row.bottom() - room.bottom()).max(0.0) + (row.top() - room.top()).min(0.0);
    list.scroll_by_with_x_and_y(0.0, way);
    Some(())
}

/// Scrolls the page until the controls, which stick to its lower edge, no longer cover the present row.
#[expect(clippy::disallowed_methods, reason = "this page has no CSS zoom")]
fn uncover_present(list: &NodeRef) -> Option<()> {
    let viewer = list.cast::<HtmlElement>()?.closest("main").ok()??;
    let area = |selector| {
        Some(
            viewer
                .query_selector(selector)
                .ok()??
                .get_bounding_client_rect(),
        )
    };
    let covered = area("li [aria-current]")?.bottom() - area(".controls")?.top();
    web_sys::window()?.scroll_by_with_x_and_y(0.0, covered.max(0.0));
    Some(())
}

fn seek(scene: &State, is_folded: bool) -> Callback<usize> {
    let scene = scene.clone();
    Callback::from(move |moment| {
        let is_folded = is_folded && scene.step_at(moment).is_some();
        scene.set(Scene {
            moment,
            is_folded,
            ..(*scene).clone()
        });
    })
}

fn tabs(scene: &State) -> Html {
    let topics = topic_names(&scene.run).enumerate().map(|(topic, name)| {
        let is_shown = scene.is_folded && scene.topic == topic;
        let scene = scene.clone();
        let onclick = move |_| scene.set(Scene::of_topic(scene.run.clone(), topic));
        html! { <button data-topic={topic.to_string()} aria-pressed={is_shown.to_string()} {onclick}>{ name }</button> }
    });
    let moment = scene.moment;
    html! {
        <div class="topics">
            { for topics }
            <button data-act="unfold" aria-pressed={(!scene.is_folded).to_string()}
                onclick={seek(scene, false).reform(move |_| moment)}>{ "Whole run" }</button>
        </div>
    }
}

fn row(scene: &State, moment: usize, step: Option<usize>) -> Html {
    let words = step.map_or_else(|| scene.words(moment), |step| scene.steps()[step].clone());
    let number = step.map(|step| (step + 1).to_string());
    let time = scene.run.trace.events[moment].time;
    html! {
        <li>
            <button class={step.map(|_| scene.tone(moment))} data-step={number.clone()}
                aria-current={(moment == scene.moment).then_some("step")} onclick={seek(scene, scene.is_folded).reform(move |_| moment)}>
                <span class="number">{ number }</span>
                <span class="grow">{ words.text }</span>
                <code translate="no" class="clock">{ clock(time) }</code>
                <code translate="no">{ format!("line {}", scene.run.trace.place(words.line)) }</code>
            </button>
        </li>
    }
}

fn controls(scene: &State) -> Html {
    let (run, now) = (&scene.run, scene.moment);
    let (unit, stops) = if scene.is_folded {
        ("step", scene.step_moments())
    } else {
        (
            "event",
            vec![now.saturating_sub(1), run.last_moment().min(now + 1)],
        )
    };
    // A disabled button would lose the keyboard's focus at the end of the run.
    let button = |act: &'static str,
                  text: &str,
                  target: Option<usize>,
                  is_folded,
                  key: Option<&'static str>| {
        html! {
            <button data-act={act} data-repeats={act} aria-disabled={target.is_none().to_string()} aria-keyshortcuts={key}
                onclick={target.map(|target| seek(scene, is_folded).reform(move |_| target))}>{ text }</button>
        }
    };
    let next = |moments: &[usize]| moments.iter().copied().find(|moment| *moment > now);
    let previous = stops.iter().copied().rfind(|moment| *moment < now);
    let number = |event: &Event| {
        event
            .target_unchecked_into::<HtmlInputElement>()
            .value_as_number() as usize
    };
    let oninput = seek(scene, false).reform(move |event: InputEvent| number(&event));
    let whole = run.clone();
    let onchange = seek(scene, false).reform(move |event: Event| whole.moment_of(number(&event)));
    let line = run.trace.events[now].line;
    html! {
        <div class={classes!("controls", scene.is_folded.then_some("brief"))}>
            { button("previous", &format!("← Previous {unit}"), previous, scene.is_folded, Some("ArrowLeft")) }
            { button("next", &format!("Next {unit} →"), next(&stops), scene.is_folded, Some("ArrowRight")) }
            <input type="range" aria-label="Place in the run" aria-valuetext={format!("line {line}")}
                max={run.last_moment().to_string()} value={now.to_string()} {oninput} />
            <label>
                { if run.trace.origin(line).is_some() { "Merged line " } else { "Line " } }<input type="number" min="1" data-act="line" value={line.to_string()} {onchange} />
                { format!(" of {}", run.trace.lines) }
            </label>
            { button("election", "Next election", next(&run.elections), false, None) }
            { button("crash", "Next crash", next(&run.crashes), false, None) }
        </div>
    }
}
