//! What the tasks of the workspace share with the package that makes the page.

pub mod processor;
pub mod shell;
pub mod site;
pub mod tools;
