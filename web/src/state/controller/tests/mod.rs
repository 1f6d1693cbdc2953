//! Tests of the page without a browser. `page` drives the controller, and `markup` reads what the components draw of it.
//!
//! A test that needs layout, focus, a component's own state or a browser's interface belongs in `tests/browser`.

mod markup;
mod page;
mod sheets;
