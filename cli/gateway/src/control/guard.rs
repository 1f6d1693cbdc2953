//! Keeps other web pages from driving the ensemble. Loopback alone does not, because a browser is on loopback, too.

use hyper::StatusCode;
use hyper::header::{AUTHORIZATION, HOST, HeaderMap, ORIGIN};
use hyper::http::uri::Authority;

use super::Refusal;

/// Refuses a name that is not loopback's: a foreign site can point its own name at this machine. Any port passes, so that
/// a forwarded port works.
pub(super) fn check_host(headers: &HeaderMap) -> Result<(), Refusal> {
    let host = headers
        .get(HOST)
        .and_then(|it| Authority::try_from(it.as_bytes()).ok());
    let name = host.as_ref().map(|host| host.host().to_ascii_lowercase());
    match name.as_deref() {
        Some("127.0.0.1" | "localhost" | "[::1]") => Ok(()),
        _ => Err(Refusal::new(
            StatusCode::FORBIDDEN,
            "this server answers only to the names 127.0.0.1 and localhost",
        )),
    }
}

/// Refuses a request from another site's page. Programs send no `Origin`.
pub(super) fn check_origin(headers: &HeaderMap) -> Result<(), Refusal> {
    let host = headers.get(HOST).map(hyper::header::HeaderValue::as_bytes);
    match headers.get(ORIGIN) {
        Some(origin) if origin.as_bytes().strip_prefix(b"http://") != host => Err(Refusal::new(
            StatusCode::FORBIDDEN,
            "only this server's own page may control the ensemble",
        )),
        _ => Ok(()),
    }
}

/// The token in a request's `Authorization`.
pub(super) fn bearer(headers: &HeaderMap) -> Option<&str> {
    let (scheme, token) = headers.get(AUTHORIZATION)?.to_str().ok()?.split_once(' ')?;
    scheme.eq_ignore_ascii_case("bearer").then(|| token.trim())
}

pub(super) fn check_token(given: Option<&str>, token: &str) -> Result<(), Refusal> {
    // Every byte is compared, so that the time of the answer does not tell how many were right.
    let is_right = given.is_some_and(|given| {
        let difference = given
            .bytes()
            .zip(token.bytes())
            .fold(0, |sum, (a, b)| sum | (a ^ b));
        given.len() == token.len() && difference == 0
    });
    is_right.then_some(()).ok_or_else(|| {
        Refusal::new(
            StatusCode::UNAUTHORIZED,
            "send the token that `quorumscope serve` printed, as `Authorization: Bearer TOKEN`",
        )
    })
}
