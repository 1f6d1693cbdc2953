//! A page with a cluster in it, and how to read what the cluster does.
//!
//! Tests act by mouse, keys and touch, and let simulated time pass only by [`Page::advance`], so
//! that they do not depend on how fast the machine is.

use quorumscope_tests::browser::{Browser, Site};
use serde_json::{Value, json};
use std::ops::Deref;
use std::sync::{PoisonError, RwLock, RwLockReadGuard, RwLockWriteGuard};

/// Where the element is, in JavaScript.
const ELEMENT: &str = "$('quorum-scope')";

/// How long a healthy cluster may take to elect a leader, in simulated milliseconds.
const ELECTION: f64 = 5_000.0;

/// Held by every page, and alone by the one that measures.
static MACHINE: RwLock<()> = RwLock::new(());

/// The site's page in a browser of its own. Fields are dropped in this order.
pub(crate) struct Page {
    browser: Browser,
    site: Site,
    _shared: Option<RwLockReadGuard<'static, ()>>,
    _alone: Option<RwLockWriteGuard<'static, ()>>,
}

impl Deref for Page {
    type Target = Browser;

    fn deref(&self) -> &Browser {
        &self.browser
    }
}

impl Page {
    /// A browser that has not opened anything yet.
    #[track_caller]
    pub(crate) fn blank() -> Self {
        // A test that failed leaves nothing behind that could hurt the next.
        let shared = MACHINE.read().unwrap_or_else(PoisonError::into_inner);
        Self::with(Some(shared), None)
    }

    /// The same while no other page is open, so that what is measured is its own.
    #[track_caller]
    pub(crate) fn alone() -> Self {
        let alone = MACHINE.write().unwrap_or_else(PoisonError::into_inner);
        Self::with(None, Some(alone))
    }

    #[track_caller]
    fn with(
        shared: Option<RwLockReadGuard<'static, ()>>,
        alone: Option<RwLockWriteGuard<'static, ()>>,
    ) -> Self {
        let site = Site::dist();
        Self {
            browser: Browser::start(&site),
            site,
            _shared: shared,
            _alone: alone,
        }
    }

    /// Opens a path of the site and waits for its servers.
    #[track_caller]
    pub(crate) fn at(path: &str) -> Self {
        let page = Self::blank();
        page.open(path);
        page.ready();
        page
    }

    /// The default cluster, standing still at its beginning.
    #[track_caller]
    pub(crate) fn still() -> Self {
        Self::at("laboratory.html?paused&seed=1")
    }

    /// Returns a paused page whose default cluster has elected a leader, and the name of that leader.
    #[track_caller]
    pub(crate) fn led() -> (Self, String) {
        let page = Self::still();
        let leader = page.elect();
        (page, leader)
    }

    /// Waits until the first element has its servers.
    #[track_caller]
    pub(crate) fn ready(&self) {
        self.see("quorum-scope[data-ready] >>> [data-server]");
    }

    /// Where the site is.
    pub(crate) fn address(&self) -> &str {
        self.site.address()
    }

    /// Refuses the files whose names end so, until it is told `None`.
    pub(crate) fn refuse(&self, end: Option<&'static str>) {
        self.site.refuse(end);
    }

    /// A second browser at the same site, as a friend has it.
    #[track_caller]
    pub(crate) fn friend(&self) -> Browser {
        Browser::start(&self.site)
    }

    /// The cluster as the page tells it to scripts.
    #[track_caller]
    pub(crate) fn view(&self) -> Value {
        view(self)
    }

    /// What a JavaScript expression gives, with the element as `cluster`.
    #[track_caller]
    pub(crate) fn ask(&self, expression: &str) -> Value {
        self.execute(
            &format!("const cluster = {ELEMENT}; return ({expression});"),
            &[],
        )
    }

    /// Lets simulated milliseconds pass.
    #[track_caller]
    pub(crate) fn advance(&self, ms: u32) {
        self.ask(&format!("await cluster.advance({ms})"));
    }

    /// Runs a line that is not what the test is about.
    #[track_caller]
    pub(crate) fn run(&self, line: &str) {
        self.ask(&format!("cluster.run({})", json!(line)));
    }

    /// Lets time pass until all that are up follow one leader; says who.
    #[track_caller]
    pub(crate) fn elect(&self) -> String {
        // Asked one by one, the steps before anybody leads would take most of a test's time.
        let until_one_leads = "
            const [cluster, end] = [$('quorum-scope'), arguments[0]];
            do await cluster.advance(20);
            while (cluster.time < end && !cluster.view().servers.some(server => server.role === 'leader'));
            return cluster.view();
        ";
        let end = time(&self.view()) + ELECTION;
        loop {
            let view = self.execute(until_one_leads, &[json!(end)]);
            if let Some(leader) = leader(&view) {
                return leader;
            }
            assert!(time(&view) < end, "nobody was elected within {ELECTION} ms");
        }
    }

    /// Shows a panel by its tab.
    #[track_caller]
    pub(crate) fn show(&self, panel: &str) {
        self.click(&self.named("[role=tab]", panel));
    }

    /// Clicks a server, and then "Look inside" beside it.
    #[track_caller]
    pub(crate) fn look_inside(&self, server: &str) {
        self.click(&format!("[data-server={server}]"));
        self.click(&format!(
            ".near-acts[aria-label$={server}] [data-act=inside]"
        ));
        self.see(&format!(".inspector[data-target={server}]"));
    }

    /// Clicks a button by what it says.
    #[track_caller]
    pub(crate) fn push(&self, name: &str) {
        self.click(&self.named("button", name));
    }

    /// Opens a popover by its class, and clicks one of its buttons.
    #[track_caller]
    pub(crate) fn pick(&self, popover: &str, name: &str) {
        self.click(&format!(".{popover} > summary"));
        self.click(&self.named(&format!(".{popover} button"), name));
    }

    /// Opens an example from the gallery.
    #[track_caller]
    pub(crate) fn open_example(&self, name: &str) {
        self.click(".scenario button");
        self.click(&self.named(".topics label", "Examples"));
        self.see(".entries:not(:has([data-scenario]))");
        self.click(&format!("[data-example={name:?}]"));
    }

    /// Puts Raft beside Zab.
    #[track_caller]
    pub(crate) fn compare_protocols(&self) {
        self.click(".more-menu > summary");
        self.click("[data-protocol=both]");
    }

    /// Waits until an element contains a text.
    #[track_caller]
    pub(crate) fn reads(&self, selector: &str, text: &str) {
        self.wait_until(&format!("$({selector:?})?.textContent.includes({text:?})"));
    }

    /// Opens the menu of an element, with all that it offers.
    #[track_caller]
    pub(crate) fn open_menu(&self, selector: &str) {
        self.context_click(selector);
        self.see(".menu .fold");
        self.execute("for (const fold of $$('.menu .fold')) fold.click()", &[]);
        self.wait_until("$$('.menu .fold[aria-expanded=false]').length === 0");
    }

    /// Opens what is folded away under this name.
    #[track_caller]
    pub(crate) fn unfold(&self, name: &str) {
        self.click(&self.named("summary", name));
    }

    /// A selector of the element whose text or label is `name`, among those of `selector`.
    #[track_caller]
    pub(crate) fn named(&self, selector: &str, name: &str) -> String {
        let script = "
            const [selector, name] = arguments;
            const all = [...$$(selector)];
            // A menu writes the command beside the name.
            const names = element => [element.textContent, element.firstElementChild?.textContent, element.getAttribute('aria-label')];
            const found = all.find(element => names(element).some(one => one?.trim() === name));
            const path = element => element.parentElement
                ? path(element.parentElement) + ' > :nth-child('
                    + (1 + [...element.parentElement.children].indexOf(element)) + ')'
                : element.getRootNode().host ? path(element.getRootNode().host) + ' >>> .scope' : ':root';
            return found ? path(found) : null;
        ";
        let arguments = [json!(selector), json!(name)];
        let mut found = Value::Null;
        // What was just done may not be drawn yet.
        for _ in 0..100 {
            found = self.execute(script, &arguments);
            if found.is_string() {
                break;
            }
            self.next_frame();
        }
        let path = found.as_str();
        path.unwrap_or_else(|| panic!("no {selector} is named {name}"))
            .to_owned()
    }

    /// Chooses from a list.
    #[track_caller]
    pub(crate) fn choose(&self, list: &str, value: &str) {
        self.see(list);
        self.execute(
            "const list = $(arguments[0]);
             list.value = arguments[1];
             list.dispatchEvent(new Event('change', { bubbles: true }));",
            &[list.into(), value.into()],
        );
        self.next_frame();
    }

    /// Waits until what was done is drawn.
    #[track_caller]
    pub(crate) fn next_frame(&self) {
        self.eval("await afterFrames(2)");
    }

    /// Opens the console, if it is closed.
    #[track_caller]
    pub(crate) fn open_console(&self) {
        if self.eval("$('input[aria-label=Command]') === null") == json!(true) {
            self.push("Console");
        }
    }

    /// Runs a line as it is typed into the console.
    #[track_caller]
    pub(crate) fn type_line(&self, line: &str) {
        self.open_console();
        self.click("input[aria-label=Command]");
        self.write(line);
        self.press("Enter");
        self.next_frame();
    }
}

/// The cluster as a page tells it to scripts.
#[track_caller]
pub(crate) fn view(browser: &Browser) -> Value {
    browser.eval(&format!("{ELEMENT}.view()"))
}

/// What is known of a server.
#[track_caller]
pub(crate) fn server<'a>(view: &'a Value, id: &str) -> &'a Value {
    one(view, "servers", "id", id)
}

/// What is known of a znode, if it exists.
pub(crate) fn znode<'a>(view: &'a Value, path: &str) -> Option<&'a Value> {
    let znodes = view["znodes"].as_array()?;
    znodes.iter().find(|znode| znode["path"] == path)
}

/// The one of a list of the view that has this name.
#[track_caller]
pub(crate) fn one<'a>(view: &'a Value, list: &str, key: &str, name: &str) -> &'a Value {
    let mut all = view[list].as_array().into_iter().flatten();
    all.find(|one| one[key] == name)
        .unwrap_or_else(|| panic!("there is no {name} among the {list}"))
}

/// The leader, if all servers that are up agree on it and on its term.
pub(crate) fn leader(view: &Value) -> Option<String> {
    let servers = view["servers"].as_array()?;
    let up = || servers.iter().filter(|server| server["up"] == true);
    let leader = up().find(|server| server["role"] == "leader")?;
    let followed = up().all(|server| {
        server["term"] == leader["term"]
            && (server["id"] == leader["id"] || server["leader"] == leader["id"])
    });
    followed.then(|| leader["id"].as_str().unwrap_or_default().to_owned())
}

/// A simulated time of the view, in milliseconds.
#[track_caller]
pub(crate) fn time(view: &Value) -> f64 {
    view["time"].as_f64().expect("the view has a time")
}
