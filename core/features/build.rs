//! Cargo applies the manifest's build dependencies only to a package that has a build script.

fn main() {}
