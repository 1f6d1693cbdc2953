//! A line between two parts of the laboratory that the reader can drag, or move with the arrow keys.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::browser::storage::Store;
use crate::browser::zoom::window_rect;
use crate::svg::maths;
use crate::svg::number::num;

/// How far an arrow key moves a divider, in percent of the laboratory.
const STEP: f64 = 2.0;

/// What a divider sizes.
#[derive(Clone, Copy, PartialEq)]
pub(crate) struct Split {
    /// What `data-divider` calls it. The style sheet reads the size from `--dragged-HANDLE`.
    handle: &'static str,
    label: &'static str,
    /// The selector of the part that it sizes.
    part: &'static str,
    /// Whether that part lies above the divider. Otherwise it lies to its right.
    is_above: bool,
    /// The least and the most of the laboratory that the part may take, in percent.
    range: (f64, f64),
}

impl Split {
    pub(crate) const RING: Self = Self {
        handle: "ring",
        label: "Height of the logs",
        part: ".lower",
        is_above: true,
        range: (20.0, 75.0),
    };
    pub(crate) const DATA: Self = Self {
        handle: "data",
        label: "Width of the logs and the data",
        part: ".room-data",
        is_above: false,
        range: (20.0, 60.0),
    };
    pub(crate) const PANELS: Self = Self {
        handle: "panels",
        label: "Width of the panels",
        part: ".room-panels",
        is_above: false,
        range: (16.0, 50.0),
    };

    /// The size of an element across the divider, in the pixels of the pointer.
    fn extent(self, element: &Element) -> f64 {
        let place = window_rect(element);
        if self.is_above {
            place.height()
        } else {
            place.width()
        }
    }

    /// The part's share of the laboratory, in percent.
    fn share(self, page: &Element) -> Option<f64> {
        let part = page.query_selector(self.part).ok()??;
        let whole = self.extent(page);
        (whole > 0.0).then(|| 100.0 * self.extent(&part) / whole)
    }

    /// Where the pointer is, in percent of the laboratory and in the direction in which the part grows.
    fn reach(self, page: &Element, event: &PointerEvent) -> f64 {
        let pixels = if self.is_above {
            event.client_y()
        } else {
            -event.client_x()
        };
        100.0 * f64::from(pixels) / self.extent(page)
    }

    fn store(self, share: Option<f64>) {
        let text = share.map(|share| num(share).to_string());
        // Without storage, the size lasts until the page closes.
        let _ = Store::preferences().set(self.handle, &text.unwrap_or_default());
    }

    fn restore(self, page: &HtmlElement) {
        let share = Store::preferences()
            .get(self.handle)
            .and_then(|text| text.parse::<f64>().ok());
        if share.is_some_and(f64::is_finite) {
            self.resize(page, share);
        }
    }

    /// Gives the part a share, or with `None` its usual size. A share keeps its meaning when the window changes.
    fn resize(self, page: &HtmlElement, share: Option<f64>) {
        let unit = if self.is_above { "cqh" } else { "cqw" };
        let size = share.map(|share| maths::clamp(share, self.range.0, self.range.1));
        let size = size.map(|size| format!("{}{unit}", num(size)));
        // A custom property takes any value, and an empty one removes it.
        let _ = page.style().set_property(
            &format!("--dragged-{}", self.handle),
            &size.unwrap_or_default(),
        );
    }
}

#[derive(Properties, PartialEq)]
pub(crate) struct Props {
    pub(crate) split: Split,
    /// Whether the size is kept in the browser's storage.
    pub(crate) stores: bool,
}

/// A double click or Enter gives the part its usual size again.
#[function_component]
pub(crate) fn Divider(&Props { split, stores }: &Props) -> Html {
    let node = use_node_ref();
    let shown = use_state_eq(|| split.range.0 as u32);
    // While it is dragged: the part's share less the pointer's reach.
    let grip = use_mut_ref(|| None::<f64>);
    let page = {
        let node = node.clone();
        move || {
            node.cast::<Element>()?
                .closest(".qs")
                .ok()??
                .dyn_into::<HtmlElement>()
                .ok()
        }
    };
    let measure = {
        let (page, shown) = (page.clone(), shown.setter());
        Callback::from(move |()| {
            if let Some(share) = page().and_then(|page| split.share(&page)) {
                shown.set(maths::clamp(share, split.range.0, split.range.1).round() as u32);
            }
        })
    };
    use_effect_with(stores, {
        let (page, measure) = (page.clone(), measure.clone());
        move |stores| {
            if let Some(page) = page().filter(|_| *stores) {
                split.restore(&page);
            }
            measure.emit(());
        }
    });
    let resize = {
        let (page, measure) = (page.clone(), measure.clone());
        Callback::from(move |share: Option<f64>| {
            if let Some(page) = page() {
                split.resize(&page, share);
                if stores {
                    split.store(share);
                }
                measure.emit(());
            }
        })
    };
    let onpointerdown = {
        let (page, grip) = (page.clone(), grip.clone());
        move |event: PointerEvent| {
            let page = page().filter(|_| event.button() == 0);
            *grip.borrow_mut() =
                page.and_then(|page| Some(split.share(&page)? - split.reach(&page, &event)));
            // Without the capture, a drag ends where the pointer leaves the divider.
            let _ = event
                .target_unchecked_into::<Element>()
                .set_pointer_capture(event.pointer_id());
        }
    };
    let onpointermove = {
        let (page, grip, resize) = (page.clone(), grip.clone(), resize.clone());
        move |event: PointerEvent| {
            if let Some((offset, page)) = grip.borrow().zip(page()) {
                resize.emit(Some(offset + split.reach(&page, &event)));
            }
        }
    };
    let release = Callback::from(move |_: PointerEvent| *grip.borrow_mut() = None);
    let onkeydown = {
        let resize = resize.clone();
        move |event: KeyboardEvent| {
            let moved = |step: f64| Some(split.share(&page()?.into())? + step);
            resize.emit(match (event.key().as_str(), split.is_above) {
                ("ArrowDown", true) | ("ArrowLeft", false) => moved(STEP),
                ("ArrowUp", true) | ("ArrowRight", false) => moved(-STEP),
                ("Home", _) => Some(split.range.0),
                ("End", _) => Some(split.range.1),
                ("Enter", _) => None,
                _ => return,
            });
            event.prevent_default();
        }
    };
    html! {
        <div class="divider" ref={node} role="separator" tabindex="0" data-divider={split.handle} aria-label={split.label}
            title="Drag to resize. Double-click to reset." aria-orientation={if split.is_above { "horizontal" } else { "vertical" }}
            aria-valuemin={num(split.range.0).to_string()} aria-valuemax={num(split.range.1).to_string()} aria-valuenow={shown.to_string()}
            {onpointerdown} {onpointermove} onpointerup={release.clone()} onpointercancel={release} {onkeydown}
            onfocus={measure.reform(|_| ())} ondblclick={resize.reform(|_| None)}></div>
    }
}
