// On a route such as `?route=chubby`, shows that route's position and its links "Back" and "Next".

// A classic script shares its top-level names with all other scripts of the page.
(() => {
  const route = new URLSearchParams(location.search).get("route");
  const variants = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("[data-route]")]);

  if (variants.some((variant) => variant.dataset.route === route)) {
    for (const variant of variants) variant.hidden = variant.dataset.route !== route;
  }
})();
