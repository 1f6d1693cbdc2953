//! A `JupyterLab` server on loopback, with a Python kernel.

use super::kept::Kept;
use super::tools;
use std::path::Path;
use std::process::Command;
use tempfile::TempDir;

/// Jupyter logs its address to the standard error, but [`Kept`] reads only the standard output.
const PROGRAM: &str =
    "import sys; sys.stderr = sys.stdout; from jupyterlab.labapp import main; main()";

const OPTIONS: [&str; 7] = [
    "--ip=127.0.0.1",
    "--port=0",
    "--no-browser",
    "--allow-root",
    // These three keep the server from contacting the internet.
    "--LabApp.news_url=None",
    "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate",
    "--LabApp.extension_manager=readonly",
];

/// The server stops when this is dropped, or when the test program ends. Its kernels then exit by themselves.
pub struct JupyterLab {
    address: String,
    token: String,
    _server: Kept,
}

impl JupyterLab {
    /// Serves the notebooks of a folder, without the user's own settings.
    #[track_caller]
    pub fn start(notebooks: &Path) -> Self {
        let home = TempDir::new().expect("the system has a folder for temporary files");
        let packages = tools::packages("jupyterlab");
        let mut command = Command::new(tools::python("jupyterlab"));
        command
            .args(["-u", "-c", PROGRAM])
            .args(OPTIONS)
            .env("PYTHONPATH", &packages)
            .env("JUPYTERLAB_DIR", packages.join("share/jupyter/lab"))
            .current_dir(notebooks);
        for variable in ["JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR", "IPYTHONDIR"] {
            command.env(variable, home.path());
        }
        let find = |line: &str| {
            let (address, token) = line[line.find("http://127.0.0.1:")?..].split_once("?token=")?;
            Some((address.to_owned(), token.trim().to_owned()))
        };
        let (server, (address, token)) = Kept::start_and_hear(&mut command, home, find)
            .expect("JupyterLab prints its address before it ends");
        Self {
            address,
            token,
            _server: server,
        }
    }

    /// The address that opens a notebook in the editor.
    pub fn address_of(&self, notebook: &str) -> String {
        format!("{}/tree/{notebook}?token={}", self.address, self.token)
    }
}
