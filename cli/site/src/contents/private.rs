//! Applies a folder's exclusions to its pages, and tells the author what they keep private.

use super::{Contents, LIST, entry};
use crate::exclusions::Exclusions;
use crate::links;

impl Contents {
    /// Marks the private pages while all chapters are still in `left_out`. Only its name in the `list` publishes one.
    pub(super) fn exclude(&mut self, mut exclusions: Exclusions, list: Option<&str>) {
        for source in self.left_out.iter_mut().chain(&mut self.introduction) {
            source.exclusion = exclusions.of_page(&source.path, &source.text);
        }
        let entries = || list.unwrap_or_default().lines().map(entry);
        if let Some(first) = &self.introduction
            && let Some(why) = &first.exclusion
            && !entries().any(|entry| entry == first.path)
        {
            self.remarks.push(first.without_page(why));
            self.introduction = None;
        }
        // An author who names each page has chosen them without the help of the exclusions.
        if list.is_some() && !entries().any(|entry| entry.ends_with('/')) {
            let unclear = exclusions.unclear.drain(..);
            self.remarks.extend(unclear.map(|what| {
                format!("{what}. The build goes on, because {LIST} names each page. Check the files that they link to")
            }));
        }
        self.exclusions = exclusions;
    }

    /// Warns of each private page that the list publishes, and of each private file that a page refers to.
    pub(super) fn name_private_files(&mut self) {
        let pages = self.chapters.iter().chain(&self.introduction);
        for source in pages.filter(|source| !source.is_built_in) {
            if let Some(why) = &source.exclusion {
                let what = format!(
                    "warning: this page is published although {why}, because {LIST} names it"
                );
                self.remarks.push(source.message(0, &what));
            }
            for (at, path, why) in links::private_files(&source.text, self) {
                let what = format!("warning: `{path}` is not published, because {why}");
                self.remarks.push(source.message(at, &what));
            }
        }
    }

    /// What keeps the site from being built, because it might publish something private.
    pub(crate) fn possible_leaks(&self) -> Vec<String> {
        let mut leaks = self.exclusions.unclear.clone();
        if !leaks.is_empty() {
            leaks.push(format!(
                "The site is not built, because it might publish private files. Correct these settings, or name each public page in {}.",
                self.folder.join(LIST).display()
            ));
        }
        for source in self.chapters.iter().filter(|source| !source.is_built_in) {
            for (at, script) in links::scripts(&source.text) {
                leaks.extend(self.exclusions.of_file(&script).map(|why| {
                    let what = format!(
                        "the script `{script}` would be published with this figure, although {why}"
                    );
                    source.message(at, &what)
                }));
            }
        }
        leaks
    }
}
